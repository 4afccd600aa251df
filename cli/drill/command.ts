import { docs } from "../../components/util/manual";
import type { Declaration } from "../lib/command";
import { clusterFlags, outputFlags } from "../lib/flags";
import { faults } from "./faults";

export const drill = {
  name: "drill",
  isDisruptive: true,
  summary: "inject faults to test failover, and report the effect on API clients and pods",
  description: [
    "Tests failover by injecting faults into a cluster's machines and processes, one at a time. During each " +
      "fault, the drill sends 10 reads and 10 writes per second to the API, and reports failed requests and the " +
      "longest time without a response (the gap). It also reports for how long a pod on a healthy node saw " +
      "failures of DNS and of the 'kubernetes' Service. Each fault ends automatically. The next fault starts " +
      `only when the cluster is healthy again. For the JSON output, see ${docs}/reference/json.md.`,
  ],
  flags: {
    "break-this-cluster": { description: "confirm that the drill may disrupt this cluster (required)" },
    only: { value: "LIST", description: "inject only these faults, separated by commas" },
    seconds: { value: "N", description: "the duration of each fault, from 5 to 600", default: "20" },
    picture: { value: "FILE", description: "write a timeline of the results to FILE, as SVG" },
    ...outputFlags,
    ...clusterFlags,
  },
  lists: { Faults: Object.fromEntries(faults.map(({ name, what }) => [name, what])) },
  examples: ["kubeadm-ha drill --break-this-cluster --only kubelet,leader-killed"],
  exitStatus:
    "0 if all guarantees were met, 1 if a guarantee was not met, 2 on an error or if every fault was skipped.",
} as const satisfies Declaration;
