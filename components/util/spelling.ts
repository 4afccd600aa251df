/** Returns a known name that differs only in case or by one character. */
export function findSimilar(name: string, known: string[]): string | undefined {
  return (
    known.find((other) => other.toLowerCase() === name.toLowerCase()) ?? known.find((other) => isClose(name, other))
  );
}

/** Whether two strings differ by at most one inserted, deleted or changed character. */
function isClose(a: string, b: string): boolean {
  let start = 0;
  while (start < a.length && a[start] === b[start]) start++;
  let end = 0;
  while (end < Math.min(a.length, b.length) - start && a[a.length - 1 - end] === b[b.length - 1 - end]) end++;
  return Math.max(a.length, b.length) - start - end <= 1;
}
