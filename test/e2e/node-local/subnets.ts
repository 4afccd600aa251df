// Divides the lab's /24 network into three /26 subnets, which reach each other only through a router.
import type { Lab } from "../../support/cluster/lab";

/** The router has the last address of each subnet. */
const routerIn = (host: number) => (host | 63) - 1;

export async function startRouter(lab: Lab, machine: string, network: string): Promise<void> {
  const addresses = [0, 64, 128].map((first) => `ip address add ${network}${routerIn(first)}/26 dev eth0`);
  // A redirect would let the machines bypass the router.
  const settings = "net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0";
  await lab.on(machine, `${addresses.join("; ")}; sysctl -qw ${settings}`);
}

/** Moves a machine to the subnet of its address, also after a reboot. This computer stays reachable directly. */
export async function moveToSubnet(lab: Lab, machine: string, address: string): Promise<void> {
  const [, network, host] = /^(.*\.)(\d+)$/.exec(address);
  const commands = [
    `address add ${address}/26 dev eth0`,
    `address delete ${address}/24 dev eth0`,
    `route replace ${network}1 dev eth0`,
    `route replace default via ${network}1`,
    `route add ${network}0/24 via ${network}${routerIn(Number(host))}`,
  ];
  const unit = `[Unit]
Before=network.target
[Service]
Type=oneshot
${commands.map((command) => `ExecStart=ip ${command}`).join("\n")}
[Install]
WantedBy=multi-user.target
`;
  const install = "cat >/etc/systemd/system/subnet.service; systemctl enable --quiet --now subnet";
  await lab.on(machine, install, { input: unit });
}
