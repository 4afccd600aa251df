// Finds the admission webhooks and APIServices that are down. They belong to the user's workloads, so they are notes.

import type { Note } from "./finding";

// biome-ignore lint/suspicious/noExplicitAny: untyped Kubernetes objects
type Json = any;

/** Returns the object at each API path. An object that cannot be read is undefined. */
export type GetAll = (paths: string[]) => Promise<Json[]>;

const lists = [
  "/apis/apiregistration.k8s.io/v1/apiservices",
  "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
  "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
];

export async function extensionNotes(getAll: GetAll): Promise<Note[]> {
  try {
    const [services, ...configurations] = (await getAll(lists.map((path) => `${path}?resourceVersion=0`))).map(itemsOf);
    return [...(await webhookNotes(getAll, configurations.flat())), ...services.flatMap(apiServiceNotes)];
  } catch (error) {
    const found = `admission webhooks and APIServices were not checked: ${(error as Error).message}`;
    return [{ on: "API", kind: "not-checked", found, fix: "run 'kubeadm-ha status' again with an admin kubeconfig" }];
  }
}

function itemsOf(list: Json): Json[] {
  if (list === undefined) throw new Error("the API server rejected a request");
  return list.items ?? [];
}

function apiServiceNotes({ metadata: { name }, status }: Json): Note[] {
  const available = status?.conditions?.find(({ type }: Json) => type === "Available");
  if (available?.status !== "False") return [];
  const found = `the APIService ${name} is unavailable (${available.reason}), which blocks the deletion of namespaces`;
  return [{ on: "API", kind: "api-service-down", found, fix: "repair its server, or delete the APIService" }];
}

/** A webhook with a URL or an ExternalName Service is not checked, because only the API servers may reach it. */
async function webhookNotes(getAll: GetAll, configurations: Json[]): Promise<Note[]> {
  const webhooks = configurations.flatMap(({ metadata, webhooks = [] }) =>
    webhooks.flatMap(({ name, failurePolicy, clientConfig: { service } }: Json) =>
      service ? { name, failurePolicy, owner: metadata.name, service: `${service.namespace}/${service.name}` } : [],
    ),
  );
  if (webhooks.length === 0) return [];
  const services = [...new Set<string>(webhooks.map(({ service }) => service))];
  const answers = await getAll(services.flatMap(pathsOf));
  const down = services.filter(
    (_, i) => answers[2 * i]?.spec?.type !== "ExternalName" && !hasEndpoint(answers[2 * i + 1]),
  );
  return webhooks
    .filter(({ service }) => down.includes(service))
    .map(({ name, failurePolicy, owner, service }) => ({
      on: "API",
      kind: "webhook-down",
      found:
        `the admission webhook ${name} is down, and ` +
        (failurePolicy === "Ignore" ? "is skipped" : "blocks the requests that it matches"),
      fix: `start the pods of the Service ${service}, or delete the webhook configuration ${owner}`,
    }));
}

function pathsOf(service: string): string[] {
  const [namespace, name] = service.split("/").map(encodeURIComponent);
  const selector = `labelSelector=kubernetes.io/service-name%3D${name}`;
  return [
    `/api/v1/namespaces/${namespace}/services/${name}?resourceVersion=0`,
    `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?resourceVersion=0&${selector}`,
  ];
}

function hasEndpoint(slices: Json): boolean {
  return itemsOf(slices).some(({ endpoints }) =>
    endpoints?.some(({ conditions }: Json) => conditions?.ready !== false),
  );
}
