"""What the day is made of: the deployments, and what the agent tells of them."""
import contextlib
import json
import os
import pathlib
import signal
import sys
import urllib.request

from basics import memories, run, wait_until

DIRECTORY = pathlib.Path(os.environ["test_dir"])
DISK = pathlib.Path(os.environ["disk"])
STATE = pathlib.Path(os.environ["MEMORIES_STATE_DIR"])
INBOX = pathlib.Path(os.environ["inbox"])
BACKUPS = DISK / "backups"
BUSY_FILE = DIRECTORY / "busy"
ON_CALL = "on-call@example.org"
PORT = 8080
CLOUD_NODES, CLOUD_NODES_MAX, TARGET_PERCENT = 2, 5, 50
BACKUPS_KEPT = 3


def cloud(what, document=None):
    """Asks the simulator, or tells it something."""
    data = None if document is None else json.dumps(document).encode()
    request = urllib.request.Request(f"{os.environ['cloud_url']}/simulator/{what}", data,
                                     method="PUT" if data else "GET")
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as reply:
        return json.loads(reply.read() or "null")


def cloud_instances():
    return sorted(instance["id"] for instance in cloud("state").get("instance", []))


def cloud_needs(nodes):
    """Sets the load to what so many nodes can do at a little less than the target."""
    cloud("settings", {"cpu_demand": nodes * (TARGET_PERCENT - 1)})


def notices(name):
    """[(id, state, key, text)] of a webhook, in the order of their arrival."""
    path = INBOX / name
    return [tuple(line.split(" ", 3)) for line in path.read_text().split("\n")[:-1]] if path.exists() else []


def open_incidents(name):
    """{key: text}"""
    last = {key: (state, text) for _, state, key, text in notices(name)}
    return {key: text for key, (state, text) in last.items() if state != "over"}


class Node:
    """One on this machine."""

    def __init__(self, deployment, name):
        self.name = name
        self.data = STATE / "local" / deployment.id / "nodes" / name / "data"
        resources = memories("show", deployment.id)["resources"]
        self.namespace = next(one["outputs"]["instance_id"] for one in resources if one.get("node") == name)

    def processes(self, program=""):
        """The ids of those in its network namespace whose commands have this text."""
        found = []
        for pid in run("ip", "netns", "pids", self.namespace).split():
            with contextlib.suppress(OSError):
                if program.encode() in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes():
                    found.append(int(pid))
        return found

    def signal(self, number, program=""):
        for pid in self.processes(program):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def kill(self):
        wait_until(f"{self.name} is dead", lambda: self.signal(signal.SIGKILL) or not self.processes())


class Deployment:
    def __init__(self, name, topology, provider, config):
        config["notify"] = {"webhook": f"{os.environ['inbox_url']}/{name}"}
        path = DIRECTORY / f"{name}.json"
        path.write_text(json.dumps({"topology": topology, "provider": provider, "name": name, "config": config}))
        self.name, self.id = name, memories("deploy", path)["deployment_id"]
        self.status = memories("status", self.id)  # the last one with which it was well

    def nodes(self):
        return [Node(self, member["name"]) for member in self.status["members"]]

    def is_being_healed(self):
        """The agent resumes a deployment when its nodes work again."""
        path = STATE / "agent" / "deployments" / self.id / "health.json"
        return path.exists() and "resumes_left" in path.read_text()

    def is_well(self):
        if self.is_being_healed():
            return False
        status = memories("status", self.id)
        if status["status"] != "running" or "holder" in status or "interrupted" in status:
            return False
        self.status = status
        return memories("show", self.id)["status"] == "running"

    def await_well(self):
        wait_until(f"{self.name} is well", self.is_well)

    def remarks(self):
        """What the agent has written to its events."""
        return [event["detail"]["text"] for event in memories("show", self.id, "--audit")["audit"]
                if event["event"] == "remark"]


def deploy_all():
    """A cluster of real etcds, a standalone with the only copy of its data, and a group of machines in a cloud."""
    healing = {"after": "3m"}
    BACKUPS.mkdir()
    cloud_needs(CLOUD_NODES)
    cluster = Deployment("cluster", "consensus", "local", {
        "isolation": "namespace", "healing": healing, "consensus": {"min_nodes": 3, "quota_mib": 32},
        "backup": {"every": "3h", "keep": BACKUPS_KEPT, "to": str(BACKUPS)}})
    command = [sys.executable, "-S", str(pathlib.Path(__file__).with_name("workload.py")), str(PORT), str(BUSY_FILE)]
    single = Deployment("single", "standalone", "local", {
        "isolation": "namespace", "healing": healing, "hardware": {"cpu": {"vcpus": 1}}, "update": {"watch_s": 0},
        "workload": {"command": command, "ports": [PORT], "health": {"path": "/"}},
        "monitoring": {"alerts": [{"type": "cpu", "threshold": 8, "duration": 5, "notify": [ON_CALL]}]}})
    fleet = Deployment("fleet", "fake", "aws", {
        "region": "us-west-2", "healing": healing, "fake_nodes": CLOUD_NODES, "fake_nodes_max": CLOUD_NODES_MAX,
        "fake_subnet": True,
        "scaling": {"target_cpu_utilization": TARGET_PERCENT, "scale_up_cooldown": 1, "scale_down_cooldown": 2}})
    return cluster, single, fleet


def deploy_swarm():
    """Real Docker Engines with the Memories Server, whose notes are on worker-1, behind a load balancer."""
    return Deployment("swarm", "swarmed", "local", {
        "healing": {"after": "3m"}, "swarm": {"manager_nodes": 1, "worker_nodes": 2}, "server": {"replicas": 2},
        "network": {"load_balancer": True}, "update": {"watch_s": 0}})
