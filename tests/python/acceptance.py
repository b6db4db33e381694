"""The acceptance test: one topology on each simulated cloud, through the Python package. See acceptance_CLOUD.sh.

Results are compared with what the simulator has. acceptance_coverage.py reads this file, and can follow a result only
within one function: keep configurations literal, and read fields where the call is made.
"""

import json
import os
import time
import unittest
import urllib.request
from datetime import datetime, timezone
from typing import Any, Callable

from memories.deployments import DeploymentManager
from memories.deployments.consensus import ConsensusDeployment
from memories.deployments.standalone import StandaloneDeployment
from memories.deployments.swarmed import SwarmedDeployment

TIMEOUT_S = 300


def simulator(path: str, body: Any = None) -> Any:
    """Reads from the simulator's control interface, or writes `body` to it."""
    request = urllib.request.Request(f"{os.environ['SIMULATOR_URL']}/simulator/{path}")
    if body is not None:
        request.method = "PUT"
        request.data = json.dumps(body).encode()

    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
        return json.loads(response.read() or "null")


def cloud_objects(kind: str) -> Any:
    return simulator("state").get(kind, [])


def rfc3339(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


class CloudTest(unittest.TestCase):
    maxDiff = None

    def assert_becomes(self, read: Callable[[], Any], expected: Any) -> None:
        deadline = time.monotonic() + TIMEOUT_S
        while (actual := read()) != expected and time.monotonic() < deadline:
            time.sleep(0.5)
        self.assertEqual(actual, expected)


class Aws(CloudTest):
    def test_standalone_with_management(self) -> None:
        began = rfc3339(time.time())
        node = StandaloneDeployment(provider="aws", config={
            "region": "us-west-2",
            "zone": "us-west-2b",
            "instance_type": "m5.large",
            "network": {"public_ip": True},
            "storage": {"type": "gp2", "size": 37},
        })
        result = node.deploy()
        identifier = result["deployment_id"]

        [instance] = cloud_objects("instance")
        self.assertRegex(identifier, r"^standalone-aws-\d{8}-\d{6}$")
        self.assertEqual(result["status"], "running")
        self.assertEqual(result["instance_id"], instance["id"])
        self.assertEqual(result["public_ip"], instance["public"])
        self.assertEqual((instance["type"], instance["zone"]), ("m5.large", "us-west-2b"))

        manager = DeploymentManager()
        listed = [(row["id"], row["type"], row["provider"], row["status"]) for row in manager.list_deployments()]
        self.assertEqual(listed, [(identifier, "standalone", "aws", "running")])

        record = manager.get_deployment(identifier)
        self.assertEqual((record["type"], record["provider"], record["status"]), ("standalone", "aws", "running"))
        self.assertLessEqual(began, record["created_at"])
        self.assertLessEqual(record["created_at"], rfc3339(time.time()))
        self.assertIsInstance(record["resources"], list)
        self.assertIn(instance["id"], json.dumps(record["resources"]))

        self.assertEqual(manager.stop_deployment(identifier)["status"], "stopped")
        self.assertEqual([one["state"] for one in cloud_objects("instance")], ["stopped"])

        self.assertEqual(manager.start_deployment(identifier)["status"], "starting")
        manager.wait_for_deployment(identifier, timeout=TIMEOUT_S)
        self.assertEqual([one["state"] for one in cloud_objects("instance")], ["running"])

        self.assertEqual(manager.delete_deployment(identifier)["status"], "deleting")
        self.assert_becomes(manager.list_deployments, [])

    def test_hardware_and_monitoring(self) -> None:
        node = StandaloneDeployment(provider="aws", config={
            "region": "us-west-2",
            "instance_type": "g4dn.2xlarge",
            "hardware": {
                "gpu": {"count": 1, "memory": 16, "type": "nvidia_tesla_t4"},
                "cpu": {"architecture": "x86_64", "vcpus": 8},
                "memory": {"swap": 2, "ram": 32},
                "storage": {
                    "root_volume": {"type": "gp3", "size": 90, "throughput": 130, "iops": 3100},
                    "data_volume": {"type": "gp3", "size": 210, "throughput": 180, "iops": 4200},
                },
            },
            "logging": {"cloudwatch": {"log_group": "/lab", "enabled": True}, "retention_days": 14, "level": "debug"},
            "monitoring": {
                "alerts": [
                    {"type": "memory", "duration": 600, "threshold": 91},
                    {"type": "cpu", "duration": 900, "threshold": 66},
                ],
                "metrics": ["network_traffic", "disk_io", "memory_usage", "cpu_utilization"],
                "enabled": True,
            },
        })
        instance = node.deploy()["instance_id"]
        self.addCleanup(node.delete)

        [volume] = cloud_objects("volume")
        [log_group] = cloud_objects("logGroup")
        alarms = {one["definition"]["MetricName"]: one["definition"]["Threshold"] for one in cloud_objects("alarm")}
        self.assertEqual((volume["size"], volume["throughput"], volume["iops"]), (210, 180, 4200))
        self.assertEqual((log_group["id"], log_group["retention"]), ("/lab", 14))
        self.assertEqual(alarms, {"mem_used_percent": 91, "CPUUtilization": 66})

        # The window has two periods. Each sample lies in the middle of a period; the first and last are outside.
        start = time.time() // 600 * 600 - 3000
        age = time.time() - start
        simulator("metrics", [
            ["AWS/EC2", "CPUUtilization", instance, age + 300, 99],
            ["AWS/EC2", "CPUUtilization", instance, age - 300, 31.5],
            ["AWS/EC2", "CPUUtilization", instance, age - 900, 47],
            ["CWAgent", "mem_used", instance, age - 900, 2_500_000_000],
            ["AWS/EC2", "CPUUtilization", instance, age - 1500, 98],
        ])
        series = node.get_metrics(metric_names=["memory_usage", "cpu_utilization"], period=600,
                                  start_time=rfc3339(start), end_time=rfc3339(start + 1200))
        found = {name: [(point["timestamp"], point["value"], point["unit"]) for point in points]
                 for name, points in series.items()}
        self.assertEqual(found, {
            "cpu_utilization": [(rfc3339(start), 31.5, "Percent"), (rfc3339(start + 600), 47, "Percent")],
            "memory_usage": [(rfc3339(start + 600), 2.5, "GB")],
        })


class Gcp(CloudTest):
    def test_consensus_in_a_custom_network(self) -> None:
        cluster = ConsensusDeployment(provider="gcp", config={
            "node_specs": [
                {"zone": "us-east1-b", "machine_type": "e2-medium", "id": "ash"},
                {"zone": "us-east1-c", "machine_type": "e2-medium", "id": "elm"},
                {"zone": "us-east1-d", "machine_type": "e2-standard-2", "id": "oak"},
            ],
            "consensus": {"quorum_size": 2, "min_nodes": 3, "max_nodes": 7, "algorithm": "raft"},
            "network": {
                "project_id": "memories-tests",
                "region": "us-east1",
                "vpc_name": "forest",
                "subnet_name": "grove",
                "firewall_name": "fence",
                "cidr": "10.8.0.0/16",
                "subnets": {
                    "private": {"cidr": "10.8.20.0/24", "region": "us-east1", "enabled": True},
                    "public": {"cidr": "10.8.10.0/24", "region": "us-east1", "enabled": True},
                },
                "security": {"rules": [
                    {"name": "office", "source_ranges": ["192.0.2.0/24"], "protocol": "tcp", "ports": ["9443"]},
                    {"name": "peers", "source_ranges": ["10.8.0.0/16"], "protocol": "all", "ports": []},
                ]},
            },
        })
        result = cluster.deploy()
        self.addCleanup(cluster.delete)

        self.assertRegex(result["deployment_id"], r"^consensus-gcp-\d{8}-\d{6}$")
        self.assertEqual(result["status"], "running")
        self.assertCountEqual([result["leader_node"], *result["follower_nodes"]], ["ash", "elm", "oak"])

        machines = {one["zone"][-1]: os.path.basename(one["machineType"]) for one in cloud_objects("instances")}
        subnets = [one["ipCidrRange"] for one in cloud_objects("subnetworks")]
        rules = [(one.get("sourceRanges"), one["allowed"]) for one in cloud_objects("firewalls")]
        self.assertEqual(machines, {"b": "e2-medium", "c": "e2-medium", "d": "e2-standard-2"})
        self.assertEqual([one["name"] for one in cloud_objects("networks")], ["forest"])
        self.assertCountEqual(subnets, ["10.8.10.0/24", "10.8.20.0/24"])
        self.assertIn((["192.0.2.0/24"], [{"IPProtocol": "tcp", "ports": ["9443"]}]), rules)

        # A busy machine can cause another election. Raft's log has at least one entry for each member.
        self.assert_becomes(lambda: cluster.get_cluster_status()["leader"] in ("ash", "elm", "oak"), True)
        raft = cluster.get_cluster_status()
        self.assertGreaterEqual(raft["term"], 1)
        self.assertGreaterEqual(raft["applied_index"], 3)
        self.assertGreaterEqual(raft["committed_index"], raft["applied_index"])


class Azure(CloudTest):
    def test_swarm_that_grows(self) -> None:
        swarm = SwarmedDeployment(provider="azure", config={
            "network": {"location": "westeurope", "resource_group": "farm", "vnet_name": "hive", "subnet_name": "comb"},
            "swarm": {"manager_nodes": 1, "worker_nodes": 1, "min_nodes": 1, "max_nodes": 4},
            "scaling": {"scale_down_cooldown": 900, "scale_up_cooldown": 120, "target_cpu_utilization": 55},
            "node_specs": {
                "worker_specs": {"storage_size": 48, "vm_size": "Standard_D2s_v5"},
                "manager_specs": {"storage_size": 40, "vm_size": "Standard_B2ms"},
            },
        })
        result = swarm.deploy()
        self.addCleanup(swarm.delete)

        self.assertRegex(result["deployment_id"], r"^swarmed-azure-\d{8}-\d{6}$")
        self.assertEqual(result["status"], "running")
        self.assertEqual((result["manager_nodes"], result["worker_nodes"]), (["manager-1"], ["worker-1"]))
        [network] = cloud_objects("virtualNetworks")
        self.assertRegex(network["id"], "/resourceGroups/farm/.*/hive$")

        growth = swarm.scale(worker_nodes=2)
        self.assertEqual((growth["status"], growth["worker_count"]), ("scaling", 2))
        names_while_scaling = [one["name"] for one in swarm.get_services()]
        self.assertCountEqual(names_while_scaling, ["memories-api", "memories-db", "memories-worker"])

        DeploymentManager().wait_for_deployment(swarm.id, timeout=TIMEOUT_S)
        self.assert_becomes(
            lambda: {one["name"]: (one["replicas"], one["status"]) for one in swarm.get_services()},
            {"memories-api": (3, "running"), "memories-db": (1, "running"), "memories-worker": (2, "running")},
        )

        machines = [one["properties"] for one in cloud_objects("virtualMachines")]
        sizes = [(one["hardwareProfile"]["vmSize"], one["storageProfile"]["osDisk"]["diskSizeGB"]) for one in machines]
        self.assertCountEqual(sizes, [("Standard_B2ms", 40), ("Standard_D2s_v5", 48), ("Standard_D2s_v5", 48)])


if __name__ == "__main__":
    unittest.main(verbosity=2)
