import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { gunzipSync } from "node:zlib";
import ssh2, { type Connection } from "ssh2";
import { newSshKey } from "../ssh-key";

/** A machine's entry in a stack configuration. */
export interface YesMachine {
  name: string;
  address: string;
  privateAddress: string;
  port: number;
  hostKey: string;
}

/** A script that Pulumi sent to a fake machine. */
export interface ReceivedStep {
  machine: string;
  /** The script's path, such as `rollout/control-plane.sh`. */
  script: string;
  args: string[];
  /** The script's input files, by name. */
  input: Record<string, string>;
  /** Writes to the script's standard output. */
  print(text: string): void;
}

/**
 * Fake machines for tests of previews. Each is an SSH server on its own loopback address. It accepts any key, and
 * reports success for every command without running the command.
 */
export class YesMachines {
  /** The names of the scripts that Pulumi tried to run on these machines, in order. */
  readonly scripts: string[] = [];
  /** The public keys that clients logged in with, in authorized_keys format. */
  readonly logins = new Set<string>();
  /** How often the read-only check for a takeover ran. It is not in `scripts`. */
  ownerChecks = 0;
  /** The machines that received the script archive, once for each upload. Uploads are not in `scripts`. */
  readonly uploads: string[] = [];
  /** The name of a script that fails. */
  failing?: string;
  /** The standard output of scripts, by name. */
  readonly outputs: Record<string, string> = {};
  /** Receives every script in `scripts`. If it throws an error, the script fails and prints the error's message. */
  onStep?: (step: ReceivedStep) => unknown;
  /** Returns the private host keys of a machine whose keys the Pulumi program creates. */
  readHostKeys?: (machine: string) => string[];
  private readonly servers: Server[] = [];

  /** `key` is the host key of all machines. */
  constructor(private readonly key = newSshKey()) {}

  /** Starts the SSH server of one fake machine. Nothing listens on the machine's private address. */
  async start(name: string, number: number, port = 0): Promise<YesMachine> {
    const address = `127.0.1.${number}`;
    const at = await this.listen(address, port, (socket) => this.answer(name, socket));
    return { name, address, privateAddress: `10.0.0.${number}`, port: at, hostKey: this.key.public };
  }

  /** Starts a bastion on 127.0.0.1. `route` returns the machine at an address, if there is one. */
  async startBastion(route: (address: string) => string | undefined, port = 0) {
    const forward = (client: Connection) => {
      client.on("error", () => client.end()).on("authentication", (ctx) => ctx.accept());
      client.on("tcpip", (accept, reject, { destIP }) => {
        const name = route(destIP);
        if (name === undefined) reject();
        else this.answer(name, accept());
      });
    };
    // ssh2's ChaCha20 has global state, so it cannot encrypt both the inner and the outer connection.
    const algorithms = { cipher: ["aes128-gcm@openssh.com" as const] };
    const server = new ssh2.Server({ hostKeys: [this.key.private], algorithms }, forward);
    const at = await this.listen("127.0.0.1", port, (socket) => server.injectSocket(socket));
    return { host: "127.0.0.1", port: at, hostKey: this.key.public, privateKey: this.key.private };
  }

  private async listen(address: string, port: number, accept: (socket: Socket) => void): Promise<number> {
    // Nagle's algorithm and delayed acknowledgements would hold up every handshake several times for 40 ms.
    const server = createServer({ noDelay: true }, accept);
    this.servers.push(server);
    await new Promise<void>((resolve, reject) => server.once("error", reject).listen(port, address, resolve));
    return (server.address() as AddressInfo).port;
  }

  private answer(name: string, socket: Duplex): void {
    const hostKeys = this.readHostKeys?.(name) ?? [this.key.private];
    new ssh2.Server({ hostKeys }, (client) => this.serve(name, client)).injectSocket(socket as Socket);
  }

  /** Clears the recorded scripts, uploads and logins. */
  forget(): void {
    this.scripts.length = 0;
    this.uploads.length = 0;
    this.logins.clear();
  }

  stop(): void {
    for (const server of this.servers) server.close();
  }

  private serve(machine: string, client: Connection): void {
    client.on("error", () => client.end());
    client.on("authentication", (ctx) => {
      if (ctx.method !== "publickey") return ctx.reject(["publickey"]);
      this.logins.add(`${ctx.key.algo} ${ctx.key.data.toString("base64")}`);
      ctx.accept();
    });
    client.on("session", (accept) => {
      accept().on("exec", (accept, _reject, { command }) => {
        const script = command.split(" # ")[1]?.split(" ")[0] ?? command;
        const isOwnerCheck = script === "recovery/check-owner.sh";
        const isUpload = script === "remote/store-archive.sh";
        if (isOwnerCheck) this.ownerChecks++;
        else if (isUpload) this.uploads.push(machine);
        else this.scripts.push(script);
        const channel = accept();
        const stdin: Buffer[] = [];
        // Read all of stdin before exiting. Otherwise the SSH client reports a failure.
        channel.on("end", async () => {
          let status = script === this.failing ? 1 : 0;
          try {
            const args = / -- (.*) # /.exec(command)?.[1].split(" ") ?? [];
            const print = (text: string) => void channel.write(text);
            if (!isOwnerCheck && !isUpload)
              await this.onStep?.({ machine, script, args, input: readInput(`${Buffer.concat(stdin)}`), print });
          } catch (error) {
            channel.stderr.write(`error: ${(error as Error).message}\n`);
            status = 1;
          }
          if (script in this.outputs) channel.write(this.outputs[script]);
          channel.exit(status);
          channel.end();
        });
        channel.on("data", (data: Buffer) => stdin.push(data));
      });
    });
  }
}

/** Unpacks the input files from the text that `renderStep` returns. The last archive in that text holds them. */
function readInput(stdin: string): Record<string, string> {
  const archive = [...stdin.matchAll(/<<'end_of_files' \| gzip -dc\n([^_]*)end_of_files/g)].at(-1);
  if (archive === undefined) return {};
  const commands = `${gunzipSync(Buffer.from(archive[1], "base64"))}`;
  const word = String.raw`(?:'[^']*'|\\'|[^\s'\\])+`;
  const unquote = (text: string) => text.replaceAll(/'([^']*)'|\\(')/g, "$1$2");
  const files = commands.matchAll(new RegExp(String.raw`printf '%s\\n' (${word}) >"\$dir"/(${word})`, "g"));
  return Object.fromEntries([...files].map(([, text, path]) => [unquote(path).replace("input/", ""), unquote(text)]));
}
