/** Quotes a word for a POSIX shell. A word without special characters is returned unchanged. */
export function quote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Prepends `folder` to the path of each file. */
export function prefixPaths(folder: string, files: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
}

/** Moves certificates and keys, which always include their CA, into the folder `pki`. */
export function pkiFiles(pki: Record<string, string>): { "pki/ca.crt": string } {
  return { ...prefixPaths("pki", pki), "pki/ca.crt": pki["ca.crt"] };
}
