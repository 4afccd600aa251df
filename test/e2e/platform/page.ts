import { createReadStream, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parse } from "yaml";
import type { Any, Lab } from "../../support/cluster/lab";
import { textOf } from "../../support/docs";
import { root } from "../../support/place";
import { output } from "../../support/process";

/** Without internet access: a folder with the files at the example's URLs, and the archives of its charts. */
const manifests = process.env.PLATFORM_MANIFESTS;

const [render, deploy] = [...textOf("examples/platform/README.md").matchAll(/```sh\n(.*?)```/gs)].map(
  ([, text]) => text,
);

/** Follows examples/platform/README.md in a project folder. */
export class Page {
  private readonly project = mkdtempSync(join(tmpdir(), "platform-"));
  private readonly server = createServer(({ url }, response) =>
    createReadStream(join(manifests, basename(url)))
      .on("error", () => response.writeHead(404).end())
      .pipe(response),
  );
  private tools: string;

  constructor(private readonly lab: Lab) {}

  /** Gets Helm and any substitutes, and renders the charts. Needs no machines. */
  async begin(): Promise<void> {
    this.tools = (await output([join(root, "lab/platform/setup")], { deadline: 3600 })).trim();
    for (const folder of ["stacks", "node_modules"]) mkdirSync(join(this.project, folder));
    symlinkSync(root, join(this.project, "node_modules/kubeadm-ha"));
    const offline = render.replaceAll(/(\S+) --repo \S+ --version (\S+)/g, `"$PLATFORM_MANIFESTS/$1-$2.tgz"`);
    await this.run(manifests ? offline : render).catch((error) => {
      throw new Error(`without internet access, set PLATFORM_MANIFESTS (docs/lab.md): ${error.message}`);
    });
  }

  end(): void {
    this.server.close();
    rmSync(this.project, { recursive: true });
  }

  /** Gives the running machines the images and files that they would download. */
  async provideSubstitutes(): Promise<void> {
    if (!manifests) return;
    const { lab } = this;
    await new Promise<void>((resolve) => this.server.listen(0, lab.gateway, resolve));
    for (const node of lab.machines) {
      await lab.engine("cp", join(this.tools, "images.tar"), `${lab.container(node)}:/var/tmp/images.tar`);
      await lab.on(node, "ctr -n k8s.io images import --local /var/tmp/images.tar", { deadline: 120 });
    }
  }

  /** Pastes the settings with this address range. */
  paste(range: string): void {
    const { addons } = parse(textOf("examples/platform/settings.yaml").replace("192.0.2.200-192.0.2.219", range));
    for (const addon of addons) {
      if (addon.file) addon.file = join(this.project, "stacks", addon.file);
      if (addon.url && manifests)
        addon.url = `http://${this.lab.gateway}:${(this.server.address() as Any).port}/${basename(addon.url)}`;
    }
    this.lab.configure({ cluster: { addons } });
  }

  /** Runs the commands under "Run an application", and returns their output. */
  deploy(): Promise<string> {
    const path = `PATH=$PATH:${this.lab.facts.bundle.path}/bin`;
    return this.run([path, /example=.*/.exec(render)[0], deploy].join("\n"));
  }

  private run(script: string): Promise<string> {
    const own = { HOME: this.project, KUBECONFIG: this.lab.kubeconfig, PATH: `${this.tools}:${process.env.PATH}` };
    const direct = manifests ? { no_proxy: "*" } : {};
    return output(["bash", "-ec", script], {
      cwd: this.project,
      deadline: 600,
      env: { ...process.env, ...own, ...direct },
    });
  }
}
