const [canonical, debian] = ["099720109477", "136693071363"];
const published = [
  [canonical, "ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-ARCH-server-20260101"],
  [canonical, "ubuntu/images/hvm-ssd/ubuntu-jammy-22.04-ARCH-server-20260101"],
  [debian, "debian-13-ARCH-20260101-1"],
  [debian, "debian-12-ARCH-20260101-1"],
];

/** Returns AMIs in moto's format, named as their publishers name them. All of them boot the same container image. */
export function listImages(): object[] {
  return published.flatMap(([owner, name], i) =>
    Object.entries({ x86_64: "amd64", arm64: "arm64" }).map(([architecture, word], j) => ({
      ami_id: `ami-${`${i + 1}${j}`.padStart(17, "0")}`,
      name: name.replace("ARCH", word),
      owner_id: owner,
      architecture,
      public: true,
      root_device_type: "ebs",
      root_device_name: "/dev/sda1",
      virtualization_type: "hvm",
    })),
  );
}

export function findDefaultUser(image: string): string {
  return image.startsWith("debian") ? "admin" : "ubuntu";
}
