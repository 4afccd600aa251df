import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../place";
import { output, Running } from "../process";

/** S3-compatible storage on this machine: the Versity S3 Gateway over a directory, with one bucket. */
export class S3 {
  readonly bucket = "backups";
  readonly accessKeyId = "robot";
  readonly secretAccessKey = "Correct-Horse-Battery";
  private readonly directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-s3-"));
  private server?: Running;
  private program = "";

  constructor(readonly port: number) {}

  /** Starts the server on all interfaces. */
  async start(): Promise<void> {
    this.program ||= (await output([join(root, "test/support/cluster/versitygw.sh")], { deadline: 600 })).trim();
    mkdirSync(join(this.directory, this.bucket), { recursive: true });
    const login = { ROOT_ACCESS_KEY: this.accessKeyId, ROOT_SECRET_KEY: this.secretAccessKey };
    this.server = new Running([this.program, "--port", `:${this.port}`, "posix", this.directory], {
      deadline: 7200,
      env: { ...process.env, ...login },
    });
  }

  /** Stops the server and keeps the stored objects. */
  async stop(): Promise<void> {
    this.server?.signal("SIGTERM");
    await this.server?.ended.catch(() => {});
  }

  /** Stops the server and deletes the stored objects. */
  async end(): Promise<void> {
    await this.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** The local paths of the backup archives under `path` in the bucket, oldest first. */
  objects(path: string): string[] {
    const folder = join(this.directory, this.bucket, path);
    return readdirSync(folder)
      .filter((name) => name.includes(".tar"))
      .sort((a, b) => (a.slice(a.indexOf("-20")) < b.slice(b.indexOf("-20")) ? -1 : 1))
      .map((name) => join(folder, name));
  }
}
