"""cloud_refusals.py - has the cloud refuse each call of a deployment's life for good, and looks what comes of it

usage: cloud_refusals.py CLOUD PROGRAM SIMULATOR [SCENARIO[:STEP]…]

The arguments are those of cloud_walk.py. Each step of a life is first taken undisturbed, to learn its calls. Then each
of them in turn is refused, for each reason that the cloud has for it: from its first or from its last occurrence on,
and in an exhaustive run from both.
The command has to end by itself, with the reason, and without asking again and again. `stop` and `delete` have to get
as far as they can. When the refusal is lifted, the deployment has to come back to what worked, or be deleted whole.
"""
import collections
import concurrent.futures
import importlib
import itertools
import json
import os
import shutil
import sys
import time

from fork_server import ForkServer
from simulated_cloud import IS_EXHAUSTIVE, Cloud, balanced_swarm

WALKS_AT_ONCE = 10
HANGS_S = 20 * int(os.environ.get("CK_TIMEOUT_MULTIPLIER", "5"))  # as wait_until in env.sh
NOT_FOUND = 4
DELETED_EVERY = 4  # of so many refusals, one is followed by `delete` in place of the way back
# For each node: the command, its way back, and what it does for the other nodes. A creation tries each zone some times.
REPEATS_MAX, REPEATS_FOR_ROOM_MAX = 3, 40

name_of_cloud, program, simulator = sys.argv[1:4]
own = importlib.import_module(name_of_cloud + "_cloud")

ALERT = {"type": "cpu", "threshold": 80, "duration": 300, "notify": ["someone@example.com"]}
SCENARIOS = {
    "standalone": {"steps": ["deploy", "resize", "stop", "start", "recover", "delete"], "topology": "standalone",
                   "config": {"region": own.REGION, "workload": {"command": ["sleep", "infinity"]},
                              "network": {"static_ips": True},
                              "monitoring": {"metrics": ["cpu_utilization"], "alerts": [ALERT]},
                              "logging": {"retention_days": 30, **own.LOGGING}}},
    # Its nodes are no machines, so nothing waits for them.
    "swarm": {"steps": ["deploy", "scale", "stop", "start", "delete"], "topology": "swarmed",
              "config": {"region": own.REGION, "swarm": {"manager_nodes": 1, "worker_nodes": 2}}},
    "balancer": {"steps": ["deploy", "scale", "delete"], "topology": "swarmed", "config": balanced_swarm(own.REGION)},
}


def is_refused(scenario, step, action):
    """A scenario leaves out the calls that those before it have refused in the same step."""
    if scenario == "balancer":
        return own.is_for_balancer(action)
    if scenario == "standalone" or step == "scale" or IS_EXHAUSTIVE:
        return True
    if "firewalls." in action or action.endswith("SecurityGroupIngress"):  # "standalone" opens no port
        return True
    for_machines = own.NEEDED_TO_STOP | own.NEEDED_TO_DELETE | {own.LAUNCHES_SEVERAL}
    return not own.only_reads(action) and (action in for_machines or "capacity" in own.refusals(action))


class Walk:
    """The refusals of one step, on a simulator and a state directory of its own."""

    def __init__(self, scenario, step):
        self.scenario, self.step = scenario, step
        self.directory = os.path.join(os.environ["test_dir"], f"{scenario}-{step}")
        os.mkdir(self.directory)
        self.cloud = Cloud(simulator, self.directory)
        self.state = self.directory + "/state"
        self.server = ForkServer(program, self.directory, self.cloud.environment(MEMORIES_STATE_DIR=self.state))
        self.no_wait = ["--no-wait"] if SCENARIOS[scenario]["topology"] == "swarmed" else []
        self.files = {}
        for name, more in (("old", {}), ("larger", own.LARGER)):
            self.files[name] = f"{self.directory}/{name}.json"
            with open(self.files[name], "w", encoding="ascii") as file:
                json.dump({"topology": SCENARIOS[scenario]["topology"], "provider": name_of_cloud,
                           "config": {**SCENARIOS[scenario]["config"], **more}}, file)
        self.id = None  # of the deployment that there is
        self.worked = None  # its machines

    # -- The program --

    def attempt(self, *arguments):
        command = self.server.start(arguments)
        if not command.wait(HANGS_S):
            command.kill()
            raise AssertionError(f"hangs: memories {arguments[0]}\n{command.stderr[-600:]}")
        return command

    def run(self, verdict, *arguments):
        ended = self.attempt(*arguments)
        assert not ended.returncode, f"{verdict}: memories {' '.join(arguments)}\n{ended.stderr}"
        return ended.stdout

    def command(self):
        return {"deploy": ["deploy", self.files["old"], "--name", "walk", *self.no_wait],
                "resize": ["update", self.id, self.files["larger"]],
                "scale": ["scale", self.id, "--worker-nodes", "3", *self.no_wait],
                "start": ["start", self.id, *self.no_wait],
                "recover": ["recover", self.id, self.files["old"]]}.get(self.step, [self.step, self.id])

    def machines(self):
        return sorted(own.machines(self.cloud).values())

    # -- Before and after --

    def prepare(self):
        if self.step != "deploy" and not self.id:
            told = self.run("undisturbed", "deploy", self.files["old"], "--json", *self.no_wait)
            self.id, self.worked = json.loads(told)["deployment_id"], self.machines()
        if self.step == "start":
            self.run("undisturbed", "stop", self.id)
        if self.step == "recover":
            for name in os.listdir(self.state):
                if name.startswith("memories."):
                    os.remove(os.path.join(self.state, name))
        self.cloud.ask("DELETE", "calls")

    def delete(self):
        ended = self.attempt("delete", self.id or "walk")
        assert ended.returncode in (0, NOT_FOUND), f"not deleted: {ended.stderr}"
        left = self.cloud.ask("GET", "state")
        assert not left, f"not deleted: {sorted(left)} are left"
        self.id = None

    def go_back(self, ended, number):
        """By the commands that people try, in turns."""
        if self.step == "resize":
            ways = [["start", self.id], ["resume", self.id], ["update", self.id, self.files["old"]]]
            if ended.returncode:
                self.run("no way back", *ways[number % len(ways)])
                assert all(runs for _, runs in self.machines()), "no way back: the node is off"
            if self.machines() != self.worked:
                self.run("no way back", "update", self.id, "--rollback")
        elif self.step != "recover":
            self.run("no way back", "start", self.id, *self.no_wait)
        assert self.machines() == self.worked, f"no way back: {self.machines()}, not {self.worked}"

    def clear_up(self, ended, number):
        if self.step == "recover" and ended.returncode:
            self.run("no way back", *self.command())
        if self.step == "scale" and number % DELETED_EVERY:  # to scale in, the workers would have to answer
            self.run("no way back", *self.command())
            assert [runs for _, runs in self.machines()] == [True] * 4, f"no way back: {self.machines()}"
        if self.step in ("deploy", "scale", "delete") or not number % DELETED_EVERY:
            self.delete()
        else:
            self.go_back(ended, number)

    def begin_again(self):
        self.cloud.fault()
        self.cloud.ask("DELETE", "world")
        shutil.rmtree(self.state, ignore_errors=True)
        self.id = None

    # -- Refusals --

    def points(self):
        """The rules that refuse the calls of the step."""
        self.prepare()
        self.run("undisturbed", *self.command())
        counts = collections.Counter(call["action"] for call in self.cloud.ask("GET", "calls"))
        self.delete()
        takes_last = itertools.cycle([True, False])
        for action, count in counts.items():
            for why in own.refusals(action) if is_refused(self.scenario, self.step, action) else ():
                for first in sorted({1, count}) if IS_EXHAUSTIVE else [count if next(takes_last) else 1]:
                    yield {"action": action, "why": why, "from": first, "count": 0}
                if self.step == "resize" and why != "permission":  # only the new size is refused
                    yield {"action": action, "why": why, "from": 1, "count": 1}

    def judge(self, rule, ended, refused):
        action, machines = rule["action"], self.machines()
        assert ended.returncode in (0, 1, 3) and (ended.stderr or not ended.returncode), \
            f"no reason: exit {ended.returncode}\n{ended.stderr}"
        assert "(null)" not in ended.stderr and "not ready after" not in ended.stderr, f"no reason: {ended.stderr}"
        if not own.only_reads(action):
            most = REPEATS_FOR_ROOM_MAX if rule["why"] == "capacity" and self.step in ("deploy", "scale") \
                else REPEATS_MAX
            assert refused <= most * (4 if self.no_wait else 1), f"repeats: {refused} times"
        if self.step == "resize" and rule["count"]:
            assert machines == self.worked, f"no way back: {machines} after the roll-back\n{ended.stderr}"
        if self.step == "stop" and action not in own.NEEDED_TO_STOP:
            assert not any(runs for _, runs in machines), f"not far enough: {machines}\n{ended.stderr}"
        if self.step == "delete" and action in own.NEEDED_TO_DELETE - own.NEEDED_TO_STOP:
            assert not any(runs for _, runs in machines), f"not far enough: {machines}\n{ended.stderr}"
        if self.step == "resize" and action in own.NEEDED_TO_STOP and not own.only_reads(action):
            assert f"memories update {self.id} --rollback" in ended.stderr, f"no way back: {ended.stderr}"
        if self.step == "delete" and action not in own.NEEDED_TO_DELETE:
            assert not machines, f"not far enough: {machines}\n{ended.stderr}"
            assert not ended.returncode or "remaining: " in ended.stderr, f"no reason: {ended.stderr}"

    def refuse(self, rule, number):
        self.prepare()
        self.cloud.fault(kind="refuse", **rule)
        ended = self.attempt(*self.command())
        self.cloud.fault()
        self.judge(rule, ended, sum(call["result"] == "refused" for call in self.cloud.ask("GET", "calls")))
        self.clear_up(ended, number)


def take(scenario, step):
    """Prints what goes wrong, and a line with the counts. Returns whether all was well."""
    walk, verdicts = Walk(scenario, step), collections.Counter()
    began = time.monotonic()
    try:
        points = list(walk.points())
        assert points, "the step has no calls"
        for number, rule in enumerate(points, 1):
            try:
                walk.refuse(rule, number)
            except AssertionError as problem:
                verdicts[str(problem).partition(":")[0]] += 1
                print(f"FAILED: {scenario}, {step}, {rule}: {problem}", flush=True)
                walk.begin_again()
        if walk.id:
            walk.delete()
    finally:
        walk.server.close()
        walk.cloud.close()
    told = "".join(f", {number} {verdict}" for verdict, number in sorted(verdicts.items()))
    print(f"{scenario}, {step}: {len(points)} refusals{told}; {time.monotonic() - began:.0f} s", flush=True)
    return not verdicts


def main():
    chosen = [(name, step) for name, scenario in SCENARIOS.items() for step in scenario["steps"]
              if not sys.argv[4:] or {name, f"{name}:{step}"} & set(sys.argv[4:])]
    with concurrent.futures.ThreadPoolExecutor(WALKS_AT_ONCE) as pool:
        results = list(pool.map(lambda one: take(*one), chosen))
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
