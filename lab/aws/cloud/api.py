"""Serves the AWS API with moto on loopback, and reports the resources that the lab gives an effect.

After each request that changes them, it prints one line of JSON (`Cloud` in model.ts). It answers the request only after
it has read a line from standard input.
"""

import functools
import itertools
import json
import logging
import sys
import threading
from collections.abc import Iterable
from typing import Any

from moto.core import DEFAULT_ACCOUNT_ID
from moto.ec2 import ec2_backends
from moto.ec2.models import elastic_ip_addresses
from moto.elbv2 import elbv2_backends
from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
from werkzeug.serving import make_server

Json = dict[str, Any]
public_addresses = itertools.cycle(f"198.51.100.{host}" for host in range(1, 255))


def find_nat_address(ec2: Any, subnet: str) -> str | None:
    tables = ec2.describe_route_tables(filters={"association.subnet-id": [subnet]})
    gateways = [route.nat_gateway for table in tables for route in table.routes if route.nat_gateway]
    return gateways[0].address_set[0].get("publicIp") if gateways else None


def describe_instance(ec2: Any, instance: Any) -> Json:
    interface = instance.nics[0]
    # On AWS, an instance has the groups of its interface. moto keeps those from its launch.
    instance.security_groups = list(dict.fromkeys(interface._group_set))
    attached = [each for each in ec2.volumes.values() if each.attachment and each.attachment.instance is instance]
    return {
        "id": instance.id,
        "name": next((tag["value"] for tag in instance.get_tags() if tag["key"] == "Name"), instance.id),
        "running": instance.is_running(),
        "image": ec2.amis[instance.image_id].name,
        "userData": instance.user_data.decode() if instance.user_data else "",
        "address": interface.private_ip_address,
        "elasticAddress": next((each.public_ip for each in ec2.addresses if each.eni is interface), None),
        "natAddress": find_nat_address(ec2, interface.subnet.id),
        "groups": sorted(group.id for group in interface.group_set),
        "volumes": {each.id: each.size for each in attached if each.attachment.device != "/dev/sda1"},
    }


def describe_rule(rule: Any) -> Json:
    return {
        "group": rule.group_id,
        "egress": rule.is_egress,
        "protocol": rule.ip_protocol,
        "ports": f"{rule.from_port}-{rule.to_port}",
        "peer": rule.cidr_ipv4 or rule.source_group.get("GroupId", ""),
    }


def describe_listener(elb: Any, listener: Any) -> Json:
    group = elb.target_groups[listener.default_actions[0].data["TargetGroupArn"]]
    return {
        "port": int(listener.port),
        "targets": {target["Id"]: int(target["Port"]) for target in group.targets.values()},
        "attributes": {key: str(value) for key, value in group.attributes.items()},
        "check": {
            "protocol": group.health_check_protocol,
            "port": str(group.health_check_port),
            "path": group.health_check_path,
            "codes": getattr(group, "matcher", {}).get("HttpCode"),
            "interval": int(group.health_check_interval_seconds),
            "timeout": int(group.health_check_timeout_seconds),
            "healthy": int(group.healthy_threshold_count),
            "unhealthy": int(group.unhealthy_threshold_count),
        },
    }


@functools.cache
def allocate_node(balancer: Any, subnet: Any) -> Json:
    address = subnet.get_available_subnet_ip(balancer)
    return {"address": address, "front": address if balancer.scheme == "internal" else next(public_addresses)}


def describe_balancer(elb: Any, balancer: Any) -> Json:
    return {
        "dnsName": balancer.dns_name,
        "groups": balancer.security_groups,
        "nodes": [allocate_node(balancer, subnet) for subnet in balancer.subnets],
        "listeners": [describe_listener(elb, each) for each in balancer.listeners.values()],
    }


def describe_cloud() -> Json:
    cloud: Json = {"instances": [], "volumes": [], "rules": [], "balancers": []}
    for ec2 in dict.values(ec2_backends[DEFAULT_ACCOUNT_ID]):
        cloud["instances"] += [describe_instance(ec2, each) for each in ec2.all_instances() if each.state != "terminated"]
        cloud["volumes"] += ec2.volumes.keys()
        for group in ec2.describe_security_groups():
            cloud["rules"] += map(describe_rule, group.ingress_rules + group.egress_rules)
    for elb in dict.values(elbv2_backends[DEFAULT_ACCOUNT_ID]):
        cloud["balancers"] += [describe_balancer(elb, each) for each in elb.load_balancers.values()]
    return cloud


class Api:
    def __init__(self) -> None:
        self.moto = DomainDispatcherApplication(create_backend_app)
        self.lock = threading.Lock()
        self.reported = ""

    def __call__(self, environ: Json, start_response: Any) -> Iterable[bytes]:
        with self.lock:
            response = self.moto(environ, start_response)
            self.report()
            return response

    def report(self) -> None:
        cloud = json.dumps(describe_cloud())
        if cloud != self.reported:
            self.reported = cloud
            print(cloud, flush=True)
            sys.stdin.readline()


def main() -> None:
    # moto has no setting for this. Its Elastic IPs are in 127.0.0.0/8, which cannot be routed to an instance.
    elastic_ip_addresses.random_ip = lambda: next(public_addresses)
    logging.getLogger("werkzeug").setLevel(logging.WARNING)
    api = Api()
    server = make_server("127.0.0.1", 5000, api, threaded=True)
    api.report()
    server.serve_forever()


if __name__ == "__main__":
    main()
