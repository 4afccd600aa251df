import { expect, test } from "vitest";
import { own } from "../../../support/shell/own";
import { shell } from "../../../support/shell/shell";

test("a joined node accepts only the addresses in its API server certificate", () => {
  const { stdout, stderr } = shell(
    `${own("control-plane/join.sh", "refuse_other_address")}
    PKI=$WORK MANIFESTS=$WORK; cd $WORK
    create() { openssl req -x509 -newkey ed25519 -nodes -subj /CN=$1 -keyout $1.key -out $1.crt "\${@:2}"; }
    create ca
    create apiserver -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:192.0.2.1,IP:2001:db8::1
    for address in 192.0.2.1 2001:db8::1 192.0.2.2; do (refuse_other_address $address) || echo $address; done`,
    {},
  );
  expect(stdout, stderr).toBe("192.0.2.2\n");
});
