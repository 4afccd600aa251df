import { createServer, type Server } from "node:net";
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
  /** The name of a script that fails. */
  failing?: string;
  private readonly servers: Server[] = [];
  private readonly protocol: ssh2.Server;

  /** `key` is the host key of all machines. */
  constructor(private readonly key = newSshKey()) {
    this.protocol = new ssh2.Server({ hostKeys: [key.private] }, (client) => this.serve(client));
  }

  /** Starts the SSH server of one fake machine. Nothing listens on the machine's private address. */
  async start(name: string, number: number, port = 0): Promise<YesMachine> {
    const address = `127.0.1.${number}`;
    // Nagle's algorithm and delayed acknowledgements would hold up every handshake several times for 40 ms.
    const server = createServer({ noDelay: true }, (socket) => this.protocol.injectSocket(socket));
    this.servers.push(server);
    await new Promise<void>((resolve, reject) => server.once("error", reject).listen(port, address, resolve));
    const at = server.address();
    if (at === null || typeof at === "string") throw new Error(`${name} is not listening on a TCP port`);
    return { name, address, privateAddress: `10.0.0.${number}`, port: at.port, hostKey: this.key.public };
  }

  /** Clears the recorded scripts and logins. */
  forget(): void {
    this.scripts.length = 0;
    this.logins.clear();
  }

  stop(): void {
    for (const server of this.servers) server.close();
  }

  private serve(client: Connection): void {
    client.on("error", () => client.end());
    client.on("authentication", (ctx) => {
      if (ctx.method !== "publickey") return ctx.reject(["publickey"]);
      this.logins.add(`${ctx.key.algo} ${ctx.key.data.toString("base64")}`);
      ctx.accept();
    });
    client.on("session", (accept) => {
      accept().on("exec", (accept, _reject, { command }) => {
        const script = command.split(" # ")[1]?.split(" ")[0] ?? command;
        if (script === "recovery/check-owner.sh") this.ownerChecks++;
        else this.scripts.push(script);
        const channel = accept();
        // Read all of stdin before exiting. Otherwise the SSH client reports a failure.
        channel.on("end", () => {
          channel.exit(script === this.failing ? 1 : 0);
          channel.end();
        });
        channel.resume();
      });
    });
  }
}
