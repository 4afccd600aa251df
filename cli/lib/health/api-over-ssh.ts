import { quote } from "../../../components/util/shell-words";
import type { Reached } from "../ssh/run-step";
import { onMachine } from "../ssh/ssh";
import { parseObject, readDetails, readState, stored } from "./api";
import { extensionNotes, type GetAll } from "./extensions";
import type { ApiFacts } from "./facts";

/** The timeout in seconds for all requests together, including the SSH connection. */
const limit = 10;

/**
 * Queries the API endpoint from the control-plane nodes over SSH, and uses the first successful result. Behind a
 * bastion host, the endpoint is often reachable only from the cluster's network. Returns undefined if all nodes fail.
 */
export async function queryApiOverSsh(controlPlanes: Reached[]): Promise<Omit<ApiFacts, "endpoint"> | undefined> {
  const attempts = controlPlanes.map(async ({ name, ssh }) => {
    const request = async (paths: string[]): Promise<ReturnType<typeof parseResponses>> =>
      parseResponses((await onMachine(ssh, { text: script(paths), limit })).stdout);
    const [ready, ...rest] = await request(["/readyz", ...stored]);
    if (ready?.status !== 200) throw new Error(`${name} cannot reach the API endpoint`);
    const state = await readState(async () => rest.map(parseObject));
    const getAll: GetAll = async (paths) => {
      const answers = await request(paths);
      return paths.map((_, i) => answers[i] && parseObject(answers[i]));
    };
    const [extensions, details] = await Promise.all([extensionNotes(getAll), readDetails(getAll, state)]);
    return { by: name, milliseconds: Math.round(ready.seconds * 1000), ...state, extensions, ...details };
  });
  return Promise.any(attempts).catch(() => undefined);
}

/**
 * Returns a bash script that requests `paths` from the API with curl, using the credentials in kubeadm's admin.conf. It
 * sets a custom user agent, because the API server pretty-prints JSON for curl's default user agent.
 */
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

/**
 * Parses the output of the curl script above. The first line is a timestamp. Each response body is followed by a line
 * with its HTTP status and duration.
 */
function parseResponses(text: string): { status: number; seconds: number; body: string; date: number }[] {
  const [date, ...lines] = text.split("\n");
  const found: ReturnType<typeof parseResponses> = [];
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
