import { spawn } from "node:child_process";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import ssh2, { type Connection } from "ssh2";
import type { SshLogin } from "../../components/remote/ssh-files.js";
import type { Values } from "./pulumi/provider.js";
import { newSshKey } from "./ssh-key.js";

/**
 * An SSH server on loopback that runs commands on the test host. It accepts the user root with one key. Like a default
 * sshd, it accepts only the variables LANG and LC_*, and keeps a channel open until the command's output is closed.
 */
export class Sshd {
  private readonly server: Server;
  private readonly hostKey = newSshKey();
  /** Additional host keys, by key type. */
  readonly otherHostKeys: Record<string, { private: string; public: string }>;
  private readonly userKey = newSshKey();
  private readonly authorized: Buffer[] = [];
  private readonly open = new Set<Connection>();

  /** The connection count, the commands run and the port-forwarding destinations since the server started. */
  connections = 0;
  readonly commands: string[] = [];
  readonly forwarded: string[] = [];

  /** Runs instead of the client's command, like `command=` in authorized_keys. */
  forcedCommand?: string;
  /** Whether new connections are closed at once. */
  refuses = false;

  private constructor(types: string[]) {
    this.otherHostKeys = Object.fromEntries(types.map((type) => [type, newSshKey("", type)]));
    const hostKeys = [this.hostKey, ...Object.values(this.otherHostKeys)].map((key) => key.private);
    this.authorize(this.userKey.public);
    const protocol = new ssh2.Server({ hostKeys }, (client) => {
      this.connections++;
      this.open.add(client);
      client.on("close", () => this.open.delete(client));
      // Some tests drop the connection on purpose, so this is not a server error.
      client.on("error", () => client.end());
      client.on("authentication", (ctx) => {
        const known =
          ctx.method === "publickey" &&
          ctx.username === "root" &&
          this.authorized.some((key) => ctx.key.data.equals(key));
        if (known) ctx.accept();
        else ctx.reject(["publickey"]);
      });
      client.on("session", (accept) => this.session(accept()));
      client.on("tcpip", (accept, reject, { destIP, destPort }) => {
        const socket = connect(destPort, destIP, () => {
          this.forwarded.push(`${destIP}:${destPort}`);
          const channel = accept();
          socket.pipe(channel).pipe(socket);
          channel.on("error", () => socket.destroy());
        });
        socket.once("error", () => reject());
      });
    });
    // Without `noDelay`, Nagle's algorithm and delayed TCP ACKs would add several 40 ms pauses to every SSH handshake.
    this.server = createServer({ noDelay: true }, (socket) =>
      this.refuses ? socket.destroy() : protocol.injectSocket(socket),
    );
  }

  static start(...otherHostKeyTypes: string[]): Promise<Sshd> {
    return Sshd.startOn("127.0.0.1", ...otherHostKeyTypes);
  }

  /** `host` is a loopback address. */
  static async startOn(host: string, ...otherHostKeyTypes: string[]): Promise<Sshd> {
    const sshd = new Sshd(otherHostKeyTypes);
    await new Promise<void>((resolve) => sshd.server.listen(0, host, resolve));
    return sshd;
  }

  /** Accepts one more key, given as a public or a private key. */
  authorize(text: string): void {
    const key = ssh2.utils.parseKey(text);
    if (key instanceof Error) throw key;
    this.authorized.push(key.getPublicSSH());
  }

  async stop(): Promise<void> {
    for (const client of this.open) client.end();
    await new Promise((resolve) => this.server.close(resolve));
  }

  /** Valid connection settings, with a low retry limit so that failures are quick. */
  get connection(): Values {
    return {
      host: this.login.host,
      port: (this.server.address() as AddressInfo).port,
      privateKey: this.userKey.private,
      hostKey: this.hostKey.public,
      dialErrorLimit: 2,
    };
  }

  /** A login without a private key. */
  get login(): SshLogin {
    const { address, port } = this.server.address() as AddressInfo;
    return { host: address, port, user: "root", hostKey: this.hostKey.public };
  }

  /** The number of open connections. */
  get live(): number {
    return this.open.size;
  }

  /** The user's private key, which must never appear in an error. */
  get privateKey(): string {
    return this.userKey.private;
  }

  private session(session: ssh2.Session): void {
    const env: NodeJS.ProcessEnv = { PATH: process.env.PATH };
    session.on("env", (accept, reject, { key, val }) => {
      if (!/^(LANG$|LC_)/.test(key)) return reject?.();
      env[key] = val;
      accept?.();
    });
    session.on("exec", (accept, _reject, { command }) => {
      this.commands.push(command);
      const channel = accept();
      const child = spawn("/bin/sh", ["-c", this.forcedCommand ?? command], { env });
      // A command may exit without reading all of its input.
      child.stdin.on("error", () => {});
      channel.pipe(child.stdin);
      child.stdout.pipe(channel, { end: false });
      child.stderr.pipe(channel.stderr, { end: false });
      child.on("close", (code, signal) => {
        if (signal) channel.exit(signal.replace("SIG", ""));
        else channel.exit(code ?? 0);
        // sshd closes the channel when the command exits, even if the client is still sending stdin.
        channel.end(() => channel.close());
      });
    });
  }
}

/** Returns a loopback port on which nothing listens. */
export async function closedPort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
