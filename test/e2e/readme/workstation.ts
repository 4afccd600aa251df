import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { labEnvironment, root } from "../../support/place";
import { output } from "../../support/process";
import { SshAgent } from "../../support/ssh-agent";

/** A new user's computer: a home directory, a copy of the repository, and a Pulumi CLI that is not logged in. */
export class Workstation {
  readonly home = mkdtempSync(join(tmpdir(), "home-"));
  readonly clone = join(this.home, "kubeadm-ha");
  readonly project = join(this.home, "prod");
  private env: NodeJS.ProcessEnv = {};
  private readonly agent = new SshAgent();

  async begin(kubectlDirectory: string): Promise<void> {
    const { PULUMI_HOME, PULUMI_BACKEND_URL, PULUMI_STACK, KUBEADM_HA_LAB, ...env } = await labEnvironment("lab");
    for (const folder of [".ssh", ".pulumi", "kubeadm-ha"]) mkdirSync(join(this.home, folder));
    symlinkSync(`${PULUMI_HOME}/plugins`, join(this.home, ".pulumi/plugins"));
    const copy = 'git ls-files -z --cached --others --exclude-standard | xargs -0 cp --parents -t "$0"';
    await output(["bash", "-c", copy, this.clone], { cwd: root });
    this.env = {
      npm_config_userconfig: join(homedir(), ".npmrc"),
      npm_config_cache: join(homedir(), ".npm"),
      npm_config_prefer_offline: "true",
      ...env,
      HOME: this.home,
      npm_config_prefix: join(this.home, ".local"),
      PATH: `${this.home}/.local/bin:${env.PATH}:${kubectlDirectory}`,
      PULUMI_HOME: join(this.home, ".pulumi"),
      PULUMI_SKIP_CONFIRMATIONS: "true",
    };
  }

  /** Writes a private file below the home directory. */
  write(path: string, text: string): void {
    writeFileSync(join(this.home, path), text, { mode: 0o600 });
  }

  /** Starts an SSH agent with a key that is in no file. */
  async startAgent(key: string): Promise<void> {
    this.env.SSH_AUTH_SOCK = this.agent.socket;
    await this.agent.start(key);
  }

  /** Runs a command line in a folder. It must succeed. */
  run(line: string, cwd = this.project): Promise<string> {
    return output(["bash", "-ec", line], { cwd, env: this.env, deadline: 900 });
  }

  end(): void {
    this.agent.stop();
  }
}
