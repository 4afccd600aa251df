import { expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

function update(mode: string, installed = "new images/all.tar\n") {
  const machine = new Elsewhere({ ctr: `[[ $* != *" list "* ]] || printf '%s\\n' dns:1 dns:2 pause:1 own:1` });
  machine.write("/var/lib/containerd/kubeadm-ha/old", "dns:1\npause:1\ndeleted:1\n");
  machine.write("/var/lib/containerd/kubeadm-ha/new", "dns:2\npause:1\n");
  machine.write("/var/lib/kubeadm-ha/bundle", installed);
  expect(machine.run(["shell/software/pinned-images"], `pinned_images_update "${mode}"`).status).toBe(0);
  return [...machine.read("calls").matchAll(/label (\S+) io.cri-containerd.pinned(=.*)/g)].map(
    (all) => all[1] + all[2],
  );
}

test("pins the installed bundle's images, and releases those that only a former bundle has", () => {
  expect(update("bundle")).toEqual(["dns:2=pinned", "pause:1=pinned", "dns:1="]);
});

test("releases all images in a different install mode, but none while the bundle is unknown", () => {
  expect(update("")).toEqual(["dns:1=", "dns:2=", "pause:1="]);
  expect(update("bundle", "")).toEqual([]);
});
