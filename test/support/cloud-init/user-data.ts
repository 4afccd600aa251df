import { parse } from "yaml";

/** Returns the host keys of user data, which is either one cloud-config or a multipart message. */
export function readFirstKeys(userData: string): { ecdsa_private: string; ecdsa_public: string } {
  return parse(/^ssh_keys:\n( .*\n)+/m.exec(userData)[0]).ssh_keys;
}
