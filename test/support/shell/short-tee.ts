/** A fake tee with the fault of Rust coreutils 0.8.0, for input that arrives line by line: it copies only one line. */
export const shortTee = { tee: 'for file; do :; done; read -r line || exit 0; echo "$line"; echo "$line" >"$file"' };
