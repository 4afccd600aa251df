import { quote } from "../../components/util/shell-words";
import type { Reached } from "../run-step";
import { onMachine } from "../ssh";
import { stored, tell } from "./api";
import type { ApiFacts } from "./facts";

/** Seconds for all requests together, the way to the machine included. */
const limit = 10;

/**
 * Asks the API by way of the first control plane that reaches it, for whoever does not: behind a bastion, an endpoint
 * is often for the cluster's own network alone. Undefined where none does.
 */
export async function queryApiOverSsh(controlPlanes: Reached[]): Promise<Omit<ApiFacts, "endpoint"> | undefined> {
  const asked = controlPlanes.map(async ({ name, ssh }) => {
    const { stdout } = await onMachine(ssh, { text: script(["/readyz", ...stored]), limit });
    const [ready, ...rest] = answersOf(stdout);
    if (ready?.status !== 200) throw new Error(`${name} does not reach it`);
    const answers = new Map(stored.map((path, i) => [path, rest[i]]));
    const told = await tell(async (path) => answers.get(path) ?? { status: 0, body: "", date: 0 });
    return { by: name, milliseconds: Math.round(ready.seconds * 1000), ...told };
  });
  return Promise.any(asked).catch(() => undefined);
}

/** As the administrator that kubeadm has there. curl by its own name gets JSON for people, on many lines. */
function script(paths: string[]): string {
  return `conf=/etc/kubernetes/admin.conf
umask 077
work=$(mktemp -d -p /run) && trap 'rm -rf "$work"' EXIT || exit
for part in certificate key; do sed -n "s/^ *client-$part-data: //p" $conf | base64 -d >"$work/$part"; done
server=$(sed -n 's/^ *server: //p' $conf)
for path in ${paths.map(quote).join(" ")}; do urls+=("$server$path"); done
date +%s
curl -sS -A kubeadm-ha --noproxy '*' --fail-early --max-time 2 --cacert /etc/kubernetes/pki/ca.crt \\
  --cert "$work/certificate" --key "$work/key" \\
  -w '\\n%{http_code} %{time_total}\\n' "\${urls[@]}"
`;
}

/** What that printed: when it was, then each body before its status and its time. Pure. */
function answersOf(text: string): { status: number; seconds: number; body: string; date: number }[] {
  const [date, ...lines] = text.split("\n");
  const found: ReturnType<typeof answersOf> = [];
  let body: string[] = [];
  for (const line of lines) {
    const [, status, seconds] = /^(\d{3}) (\d+\.\d+)$/.exec(line) ?? [];
    if (status === undefined) body.push(line);
    else {
      found.push({
        status: Number(status),
        seconds: Number(seconds),
        body: body.join("\n"),
        date: Number(date) * 1000,
      });
      body = [];
    }
  }
  return found;
}
