"""A day of faults: day.py [SEED [FAULT...]], run by day.sh

The faults of faults.py happen at random times of 24 hours on the agent's clock, one at a time. During most of them the
agent is killed too. Machines and programs keep real time, so the day gets longer where they are slow.
"""
import collections
import os
import pathlib
import random
import re
import resource
import sys
import threading
import time

import checks
import faults
import world
import writers
from agent import Agent
from basics import wait_until

SPEED = 480
DAY_S = 86400 / SPEED

Row = collections.namedtuple("Row", "kills acts told seconds")


class Killer(threading.Thread):
    """Kills the agent up to twice during one fault: at any instant, or soon after it has begun an act. More often, and
    a slow machine might never get an act done."""

    def __init__(self, agent, chance):
        super().__init__(daemon=True)
        self.agent = agent
        self.plan = [(chance.random() < 0.6, chance.random(), chance.random() / 4) for _ in range(chance.randint(0, 2))]
        self.is_over = threading.Event()

    def run(self):
        for during_act, fraction, down_s in self.plan:
            acts = len(self.agent.acts())
            while during_act and len(self.agent.acts()) == acts and not self.is_over.wait(0.03):
                pass
            self.is_over.wait(fraction ** 2 / 2 if during_act else fraction * 3)
            self.agent.kill()
            time.sleep(down_s)
            self.agent.start()

    def finish(self):
        self.is_over.set()
        self.join()


class Day:
    def __init__(self, seed, has_swarm):
        self.random = random.Random(seed)
        self.deployments = self.cluster, self.single, self.fleet = world.deploy_all()
        self.cluster_writer = writers.ClusterWriter(self.cluster)
        self.writers = self.cluster_writer, writers.SingleWriter(self.single)
        self.swarm = world.deploy_swarm() if has_swarm else None
        if self.swarm:
            self.deployments += (self.swarm,)
            self.writers += (writers.SwarmWriter(self.swarm),)
        self.agent = Agent(SPEED, pathlib.Path(os.environ["agent_log"]), f"{os.environ['inbox_url']}/all")
        self.began = time.monotonic()
        self.acts_before = 0  # the present fault
        self.alerts = 0       # that had to be raised
        self.table = collections.defaultdict(list)

    def hours(self):
        return (time.monotonic() - self.began) * SPEED / 3600

    def acts(self, deployment, pattern):
        """The reasons of those that have begun since the present fault."""
        return [reason for one, reason in self.agent.acts()[self.acts_before:]
                if one == deployment.id and re.match(pattern, reason)]

    def await_act(self, deployment, pattern):
        wait_until(f"the agent is {pattern} of {deployment.name}", lambda: self.acts(deployment, pattern), 0.1)

    def endure(self, fault):
        print(f"{self.hours():4.1f} h: {fault.__doc__}", flush=True)
        self.acts_before, told_before, kills = len(self.agent.acts()), len(world.notices("all")), self.agent.kills
        killer, began = Killer(self.agent, self.random), time.monotonic()
        killer.start()
        try:
            for deployment in fault(self):
                deployment.await_well()
            for writer in self.writers:
                writer.await_write()
            seconds = time.monotonic() - began
        finally:
            killer.finish()
        acts = [re.match(r"\w+", reason)[0] for _, reason in self.agent.acts()[self.acts_before:]]
        told = {one: key for one, state, key, _ in world.notices("all")[told_before:] if state != "over"}
        self.table[fault.__doc__].append(Row(self.agent.kills - kills, acts, list(told.values()), seconds))

    def sleep_until(self, second):
        time.sleep(max(0, self.began + second - time.monotonic()))

    def live(self, chosen):
        """chosen: the faults, without pauses; empty: all of them, in a whole day."""
        for writer in self.writers:
            writer.start()
        order = chosen or self.random.sample(faults.ALL, len(faults.ALL))
        for index, fault in enumerate(order):
            self.sleep_until(0 if chosen else (index + self.random.random()) * DAY_S * 0.8 / len(order))
            self.endure(fault)
            faults.look_around(self)
        self.sleep_until(0 if chosen else DAY_S)

    def print_table(self):
        def tally(lists):
            counts = collections.Counter(word for words in lists for word in words)
            return ", ".join(word + (f" ({count})" if count > 1 else "") for word, count in counts.items()) or "-"

        print("\n| fault | times | agent killed | what the agent did | what it told | real seconds until well |")
        print("|---|---|---|---|---|---|")
        for title in dict.fromkeys(fault.__doc__ for fault in faults.ALL if fault.__doc__ in self.table):
            kills, acts, told, seconds = zip(*self.table[title])
            print(f"| {title} | {len(kills)} | {sum(kills)} | {tally(acts)} | {tally(told)} |",
                  ", ".join(f"{one:.1f}" for one in seconds), "|")
        print(f"\n{self.hours():.1f} hours at {SPEED} times the speed, with {self.agent.kills} kills of the agent")


def main():
    seed = int(sys.argv[1]) if sys.argv[1:] else 1
    print("seed", seed, flush=True)
    chosen = [getattr(faults, name) for name in sys.argv[2:]]
    day = Day(seed, has_swarm=not chosen or any(name.startswith("swarm_") for name in sys.argv[2:]))
    day.agent.start()
    try:
        day.live(chosen)
        checks.await_rest(day)
        day.agent.stop()
    finally:
        day.agent.process.kill()
        day.print_table()
    for check in checks.ALL:
        print("ok:", check(day), flush=True)
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    print(f"the agent and the commands have taken {usage.ru_utime + usage.ru_stime:.0f} processor seconds")


main()
