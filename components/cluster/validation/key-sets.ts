import { CertificateMode } from "../../kubeadm/certificate-options";
import { initialKeySet, keySetNames } from "../../kubeadm/key-sets";
import { authorityProblems } from "../../pki/checks";
import { docs } from "../../util/manual";
import { checks, type Problem } from "../../util/problems";
import type { ClusterPlan, Paths } from "./plan";

/** Validates `certificates.keySets`, and checks that each supplied key belongs to a listed set. */
export function keySetProblems({ etcd, options }: Pick<ClusterPlan, "etcd" | "options">, paths: Paths): Problem[] {
  const { certificates, authorities = {}, importedKeys = {} } = options;
  const names = keySetNames(certificates);
  const path = `${paths.options}certificates.keySets`;
  const { problems, check } = checks();
  check([1, 2].includes(names.length), path, `has ${names.length} key sets; expected: one, or two during a rotation`);
  for (const [i, name] of names.entries())
    check(
      /^[a-z0-9][a-z0-9-]{0,39}$/.test(name) && names.indexOf(name) === i,
      `${path}[${i}]`,
      `"${name}" is not a unique key set name; allowed: up to 40 lowercase letters, digits and hyphens`,
    );
  check(
    certificates?.mode !== CertificateMode.Kubeadm || `${names}` === initialKeySet,
    path,
    `[${names.join(", ")}] needs certificates.mode pulumi; ${docs}/certificates.md explains how to change the mode`,
  );
  const ofInitial = {
    authorities: Object.keys(authorities).length > 0,
    "importedKeys.serviceAccount": "serviceAccount" in importedKeys,
    "importedKeys.etcdClient": importedKeys.etcdClient !== undefined && etcd.length > 0,
  };
  for (const [key, isSet] of Object.entries(ofInitial))
    check(
      !isSet || names.includes(initialKeySet),
      key,
      `belongs to the key set "${initialKeySet}", which ${path} does not list; to retire that set, remove this key too`,
    );
  importedKeys.keySets?.forEach(({ name, ...cas }, i, all) => {
    const own = `importedKeys.keySets[${i}]`;
    check(name !== initialKeySet, `${own}.name`, `the CAs of "${name}" belong in authorities; move them there`);
    check(names.includes(name), `${own}.name`, `"${name}" is not in ${path}; list it there, or remove this entry`);
    check(
      all.findIndex((each) => each.name === name) === i,
      `${own}.name`,
      `"${name}" is listed twice; merge the entries`,
    );
    problems.push(...authorityProblems(cas, own));
  });
  return problems;
}
