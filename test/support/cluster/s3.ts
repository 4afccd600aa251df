import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { backupPolicy } from "../../../components/machines/aws/policies";
import { root } from "../place";
import { output, poll, Running } from "../process";

/** S3-compatible storage on this machine: the Versity S3 Gateway over a directory, with one bucket. */
export class S3 {
  readonly bucket = "backups";
  readonly accessKeyId = "robot";
  readonly secretAccessKey = "Correct-Horse-Battery";
  private readonly directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-s3-"));
  private server?: Running;
  private program = "";

  constructor(readonly port: number) {}

  /** Starts the server on `address`, which this machine must already have. */
  async start(address: string, ...flags: string[]): Promise<void> {
    this.program ||= (await output([join(root, "test/support/cluster/versitygw.sh")], { deadline: 600 })).trim();
    mkdirSync(join(this.directory, this.bucket), { recursive: true });
    const login = { ROOT_ACCESS_KEY: this.accessKeyId, ROOT_SECRET_KEY: this.secretAccessKey };
    this.server = new Running([this.program, "--port", `${address}:${this.port}`, ...flags, "posix", this.directory], {
      deadline: 7200,
      env: { ...process.env, ...login },
    });
  }

  /** Starts the server with a private CA, and returns a `copyTo` whose credentials can only upload. */
  async startPrivate(address: string) {
    const files = mkdtempSync(join(tmpdir(), "s3-settings-"));
    const [certificate, key] = [join(files, "ca.crt"), join(files, "key")];
    const request = `req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=s3 -addext subjectAltName=IP:${address}`;
    await output(["openssl", ...request.split(" "), "-out", certificate, "-keyout", key]);
    const user = { access: "uploader", secret: "Only-Uploads-Allowed", role: "user" };
    writeFileSync(join(files, "users.json"), JSON.stringify({ accessAccounts: { uploader: user } }));
    await this.start(address, "--cert", certificate, "--key", key, "--iam-dir", files);
    const endpoint = `https://${address}:${this.port}`;
    const { Statement } = JSON.parse(backupPolicy(this.bucket, true));
    // A bucket policy cannot have the statement for KMS.
    const forS3 = Statement.filter(({ Action }) => Action.every((action) => action.startsWith("s3:")));
    const policy = JSON.stringify({ Statement: forS3.map((each) => ({ ...each, Principal: user.access })) });
    const curl = ["curl", "-sS", "--fail-with-body", "--cacert", certificate, "--aws-sigv4", "aws:amz:us-east-1:s3"];
    const put = [
      "-XPUT",
      "-Hx-amz-content-sha256: UNSIGNED-PAYLOAD",
      "-d",
      policy,
      `${endpoint}/${this.bucket}?policy=`,
    ];
    await poll("the S3 server", 20, () => output([...curl, `-u${this.accessKeyId}:${this.secretAccessKey}`, ...put]));
    const caCertificate = readFileSync(certificate, "utf8");
    return { endpoint, caCertificate, accessKeyId: user.access, secretAccessKey: user.secret, writeOnly: true };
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
    return (existsSync(folder) ? readdirSync(folder) : [])
      .filter((name) => name.includes(".tar"))
      .sort((a, b) => (a.slice(a.indexOf("-20")) < b.slice(b.indexOf("-20")) ? -1 : 1))
      .map((name) => join(folder, name));
  }
}
