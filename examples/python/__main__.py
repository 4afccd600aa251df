"""Creates three control-plane nodes and a load balancer, using the SDK that Pulumi generates for kubeadm-ha."""

import pulumi
import pulumi_kubeadm_ha as kubeadm_ha

config = pulumi.Config()


def machines(key: str) -> list[kubeadm_ha.MachineArgs]:
    return [
        kubeadm_ha.MachineArgs(
            name=machine["name"],
            address=machine["address"],
            ssh={
                "user": config.get("user"),
                "private_key": config.require_secret("sshPrivateKey"),
                "host_key": machine["hostKey"],
            },
        )
        for machine in config.require_object(key)
    ]


cluster = kubeadm_ha.KubeadmCluster(
    pulumi.get_stack(),
    kubernetes_version="1.37.3",
    network_policy=True,
    control_planes=machines("controlPlanes"),
    load_balancers=machines("loadBalancers"),
    install={"mode": kubeadm_ha.InstallMode.PACKAGES, "containerd": kubeadm_ha.ContainerdSource.DOCKER},
)

pulumi.export("endpoint", cluster.endpoint)
pulumi.export("caCertificate", cluster.ca_certificate)
pulumi.export("kubeconfig", cluster.kubeconfig)
