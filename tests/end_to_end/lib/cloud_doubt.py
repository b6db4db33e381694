"""cloud_doubt.py - each request that makes something at a cloud gets no answer, or it is hidden: nothing may stay

usage: cloud_doubt.py CLOUD PROGRAM SIMULATOR HIDDEN_S [ACTION…]

CLOUD is aws, gcp or azure. For each action a deployment is made and deleted at once. The cloud hides what that call
has made, in lists and by its id, for HIDDEN_S seconds, and
    lost      gives no answer: the program goes on by itself
    killed    gives no answer, and the program is killed while it waits for one
    unknown   answers as usual
    partly    gives no answer to launches of several, of which the cloud shows the first ones only
    partkill  the same, and the program is killed and resumed
What is there when everything can be seen again was left behind. They go on side by side: most of the time they wait.
"""
import concurrent.futures
import importlib
import json
import os
import queue
import shutil
import sys
import time

from fork_server import ForkServer
from simulated_cloud import Cloud, balanced_swarm

FAULTS = {"lost": "reset_after", "killed": "hold", "unknown": "invisible"}
LAUNCHES = {"partly": "reset_after", "partkill": "hold"}  # of SWARM
AT_ONCE = 12

name_of_cloud, program, simulator, hidden_s = sys.argv[1:5]
own = importlib.import_module(name_of_cloud + "_cloud")
creating = [*own.CREATING, *own.CREATING_BALANCER]
actions = sys.argv[5:] or [*creating, own.LAUNCHES_SEVERAL]
test_dir = os.environ["test_dir"]

# All of the calls are needed for it.
CONFIG = {"topology": "standalone", "provider": name_of_cloud, "config": {
    "region": own.REGION, "workload": {"command": ["sleep", "infinity"]},
    "network": {"public_ip": False, "subnets": {"private": {"enabled": True, "cidr": "10.0.2.0/24"}},
                "security": {"rules": [
                    {"name": "web", "protocol": "tcp", "ports": ["80"], "source_ranges": ["0.0.0.0/0"]}]}},
    "monitoring": {"metrics": ["cpu_utilization", "memory_usage"],
                   "alerts": [{"type": "cpu", "threshold": 80, "duration": 300, "notify": ["someone@example.com"]}]},
    "logging": {"retention_days": 30, **own.LOGGING}}}

SWARM = {"topology": "swarmed", "provider": name_of_cloud, "config": {
    "region": own.REGION, "swarm": {"manager_nodes": 1, "worker_nodes": 5}}}

BALANCED = {"topology": "swarmed", "provider": name_of_cloud, "config": balanced_swarm(own.REGION, workers=1)}


class Bench:
    """A simulator and a state directory, for one case after the other."""

    def __init__(self, number):
        directory = os.path.join(test_dir, f"bench-{number}")
        os.mkdir(directory)
        self.state = directory + "/state"
        self.cloud = Cloud(simulator, directory)
        self.server = ForkServer(program, directory, self.cloud.environment(MEMORIES_STATE_DIR=self.state))
        self.log = ""  # of the commands of this case

    def close(self):
        self.server.close()
        self.cloud.close()

    def clear(self):
        self.cloud.ask("DELETE", "world")
        shutil.rmtree(self.state, ignore_errors=True)
        self.log = ""

    def finish(self, command):
        command.wait()
        self.log += command.stdout + command.stderr
        return command.returncode

    def deploy(self, action, mode):
        config = SWARM if mode in LAUNCHES else BALANCED if action in own.CREATING_BALANCER else CONFIG
        command = self.server.start(["deploy", "--no-wait", "--name", "doubt", "-"], json.dumps(config))
        while mode in ("killed", "partkill") and not command.wait(0.05):
            if self.cloud.ask("GET", "held") >= (2 if mode == "partkill" else 1):
                command.kill()
        return self.finish(command)

    def run(self, action, mode):
        """How the two commands ended, and what is left."""
        self.clear()
        self.cloud.fault(action=action, kind={**FAULTS, **LAUNCHES}[mode], ms=int(float(hidden_s) * 1000),
                         **({"count": 2, "shown": 3} if mode in LAUNCHES else {}))
        deployed = self.deploy(action, mode)
        called = [call["action"] for call in self.cloud.ask("GET", "calls")]
        assert action in called, f"{action} was not called: {called}\n{self.log}"
        self.cloud.fault()
        if mode == "partkill":
            deployed = self.finish(self.server.start(["resume", "--no-wait", "doubt"]))
        launched = own.launched(self.cloud)
        assert mode not in LAUNCHES or launched == 6, f"{launched} instances\n{self.log}"
        deleted = self.finish(self.server.start(["delete", "doubt"]))
        left = {kind: len(things) for kind, things in self.cloud.ask("GET", "state").items()}
        return deployed, deleted, left


def take_cases(number, waiting):
    """Takes cases until none is left. Returns how many of them went well."""
    bench, well = Bench(number), 0
    try:
        for action, mode in iter(waiting.get, None):
            deployed, deleted, left = bench.run(action, mode)
            is_well = not left and deleted == 0 and (deployed == 0 or mode == "killed")
            told = f"{action:30} {mode:9} deploy {deployed:3}, delete {deleted}, left: {left or 'nothing'}\n"
            print(told if is_well else f"FAILED: {told}{bench.log}\n", end="", flush=True)
            well += is_well
    finally:
        bench.close()
    return well


def main():
    began = time.monotonic()
    cases = [(action, mode) for action in creating if action in actions for mode in FAULTS]
    cases += [(own.LAUNCHES_SEVERAL, mode) for mode in LAUNCHES if own.LAUNCHES_SEVERAL in actions]
    benches = min(AT_ONCE, len(cases))
    waiting = queue.SimpleQueue()
    for case in cases + [None] * benches:
        waiting.put(case)
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        well = sum(pool.map(take_cases, range(benches), [waiting] * benches))
    print(f"{well} of {len(cases)} as they should be, after {time.monotonic() - began:.1f} s")
    sys.exit(well < len(cases))


if __name__ == "__main__":
    main()
