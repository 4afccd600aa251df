import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

function tryUploads(lines, rclone = "", more = "") {
  const settings = `NAME=cp-1 DIRECTORY=/nonexistent MOUNT= COPY_TO=copy:bucket ${more}\n`;
  return shell(`BACKUP_SETTINGS=$INPUT; ${lines}; grep -oE 'copyto|deletefile' $there/uploads`, {
    libraries: ["shell/backup/schedule"],
    input: { settings, "rclone.conf": "[copy]\n" },
    programs: { rclone: `echo "$*" >>$there/uploads; ${rclone}` },
  });
}

test("tries one upload for each destination, and deletes the file", () => {
  const lines = "backup_try_upload; backup_try_upload; echo 'region = x' >>$INPUT/rclone.conf; backup_try_upload";
  expect(tryUploads(lines).stdout).toBe("copyto\ndeletefile\n".repeat(2));
});

test("only uploads with write-only credentials", () => {
  expect(tryUploads("backup_try_upload", "", "WRITE_ONLY=yes").stdout).toBe("copyto\n");
});

test("warns with the cause of a failure, and tries again the next time", () => {
  const { status, stdout } = tryUploads("backup_try_upload; backup_try_upload", "echo AccessDenied >&2; exit 1");
  expect([status, stdout.match(/warning: .*AccessDenied.*backup\.copyTo/g).length]).toEqual([0, 2]);
});
