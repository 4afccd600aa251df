import { expect, test } from "vitest";
import { listContents } from "../../../../cli/bundle/contents";
import { downloadRelease } from "../../../../cli/bundle/download";
import { bundleReleases, standIns } from "../../../support/bundle/releases";
import { kubernetes } from "../../../support/place";

test.each(["amd64", "arm64"])("each release for %s has a checksum file of upstream or a pinned sum", async (arch) => {
  const files = await bundleReleases(standIns(arch));
  const isPublished = (url: string) => files.has(url.replace("https://", ""));
  const unverified = listContents(kubernetes, arch).releases.filter(
    ({ url, checksums, sha256 }) =>
      !isPublished(url) || !(checksums === undefined ? /^[0-9a-f]{64}$/.test(sha256) : isPublished(checksums)),
  );
  expect(unverified).toEqual([]);
});

test("refuses a release without a pinned sum before it downloads the file", async () => {
  const age = listContents(kubernetes, "s390x").releases.find(({ name }) => name === "age");
  const url = age.url.replace("https://", "http://127.0.0.1:1/");
  await expect(downloadRelease({ ...age, url }, "unused")).rejects.toThrow(
    /no checksum for age-\S+-s390x.tar.gz.*architecture/,
  );
});
