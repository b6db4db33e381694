"""What happens during the day.

Each function does its harm, waits until the agent has done what it should, and returns the deployments that then have
to become well. None repairs a node. Its first line names it in
the table.
"""
import shutil
import signal
import subprocess
import urllib.parse

import world
from basics import encode, memories, run, wait_until

ALL = []
ALERT = "alerts/cpu/8/5"
REMEDIES = "starting|restarting|replacing"


def fault(times):
    def add(function):
        ALL.extend([function] * times)
        return function
    return add


def drop_packets(rule, *prefix):
    chains = " ".join(f"chain {hook} {{ type filter hook {hook} priority -300; {rule} drop; }};"
                      for hook in ("input", "output"))
    run(*prefix, "nft", f"table inet cut {{ {chains} }}")


def await_fleet(day, count):
    wait_until(f"{count} nodes run", lambda: day.fleet.is_well() and len(day.fleet.status["members"]) == count)


# ---- Nodes ----

@fault(2)
def member_killed(day):
    """a member is killed"""
    node = day.random.choice(day.cluster.nodes())
    node.kill()
    day.await_act(day.cluster, f"starting {node.name}")
    return [day.cluster]


@fault(1)
def leader_hangs(day):
    """the leader hangs"""
    node = world.Node(day.cluster, day.cluster.status["leader"])
    node.signal(signal.SIGSTOP, "--initial-cluster")
    day.await_act(day.cluster, f"restarting {node.name}")
    return [day.cluster]


@fault(1)
def member_cut_off(day):
    """a member is cut off until it is restarted"""
    node = day.random.choice(day.cluster.nodes())
    drop_packets("", "ip", "netns", "exec", node.namespace)
    day.await_act(day.cluster, f"restarting {node.name}")
    run("ip", "netns", "exec", node.namespace, "nft", "add table inet cut; delete table inet cut")
    return [day.cluster]


@fault(1)
def member_loses_disk(day):
    """a member loses its disk"""
    node = day.random.choice(day.cluster.nodes())
    node.kill()
    shutil.rmtree(node.data, ignore_errors=True)
    day.await_act(day.cluster, f"replacing {node.name}")
    return [day.cluster]


@fault(1)
def single_killed(day):
    """the standalone is killed"""
    day.single.nodes()[0].kill()
    day.await_act(day.single, "starting")
    return [day.single]


@fault(1)
def single_hangs(day):
    """the standalone hangs"""
    day.single.nodes()[0].signal(signal.SIGSTOP, "workload.py")
    day.await_act(day.single, "restarting")
    return [day.single]


@fault(1)
def all_killed(day):
    """all nodes here are killed"""
    for node in day.cluster.nodes() + day.single.nodes():
        node.kill()
    day.await_act(day.cluster, "starting")
    day.await_act(day.single, "starting")
    return [day.cluster, day.single]


# ---- The swarm, which a day has only with a fault whose name begins so ----

@fault(1)
def swarm_notes_killed(day):
    """the swarm's worker with the notes is killed"""
    world.Node(day.swarm, "worker-1").kill()
    day.await_act(day.swarm, "starting worker-1")
    return [day.swarm]


@fault(1)
def swarm_manager_hangs(day):
    """the engine of the swarm's manager hangs"""
    world.Node(day.swarm, "manager-1").signal(signal.SIGSTOP, "dockerd")
    day.await_act(day.swarm, "restarting manager-1")
    return [day.swarm]


@fault(1)
def swarm_worker_loses_disk(day):
    """a worker without notes loses its disk"""
    node = world.Node(day.swarm, "worker-2")
    node.kill()
    shutil.rmtree(node.data, ignore_errors=True)
    day.await_act(day.swarm, "replacing worker-2")
    return [day.swarm]


# ---- This machine ----

@fault(1)
def machine_cut_off(day):
    """this machine is cut off from the cluster and the cloud"""
    addresses = (urllib.parse.urlsplit(member["address"]).hostname for member in day.cluster.status["members"])
    drop_packets(f"ip daddr {{ {', '.join(addresses)} }}")
    world.cloud("faults", [{"action": "*", "kind": "reset_before", "count": 0}])
    try:
        wait_until("it is told", lambda: any("healing/" in key for key in world.open_incidents("cluster")))
        remedies = day.acts(day.cluster, REMEDIES) + day.acts(day.fleet, REMEDIES)
        assert not remedies, f"nodes that are well are healed: {remedies}"
    finally:
        run("nft", "delete table inet cut")
        world.cloud("faults", [])
    return [day.cluster, day.fleet]


@fault(1)
def disk_full(day):
    """the disk is full, and a member is killed"""
    node = day.random.choice(day.cluster.nodes())
    usage = shutil.disk_usage(world.DISK)
    filler = world.DISK / "filler"
    run("mount", "-o", f"remount,size={usage.used + (200 << 20)}", world.DISK)
    try:
        def is_told():
            subprocess.run(["dd", "if=/dev/zero", f"of={filler}", "bs=1M", "oflag=append", "conv=notrunc"],
                           stderr=subprocess.DEVNULL, check=False)
            return "disk" in world.open_incidents("all") and "backup" in world.open_incidents("cluster")
        is_told()
        node.kill()
        wait_until("the disk and a backup that fails are told of", is_told)
    finally:
        run("mount", "-o", f"remount,size={usage.total}", world.DISK)
        filler.unlink()
    return [day.cluster, day.single]


# ---- The cloud ----

@fault(1)
def instance_lost(day):
    """an instance is terminated"""
    world.cloud("terminate", [day.random.choice(world.cloud_instances())])
    day.await_act(day.fleet, "replacing|scaling")  # the others have its load before the agent sees that it is lost
    await_fleet(day, world.CLOUD_NODES)
    return [day.fleet]


@fault(1)
def cloud_throttles(day):
    """the cloud throttles, and an instance is terminated"""
    world.cloud("faults", [{"action": "RunInstances", "kind": "throttle", "count": 2},
                           {"action": "*", "kind": "throttle", "count": 4}])
    return instance_lost(day)


# ---- Load ----

@fault(2)
def load_in_cloud(day):
    """load comes and goes in the cloud"""
    for count in day.random.randint(world.CLOUD_NODES + 1, world.CLOUD_NODES_MAX), world.CLOUD_NODES:
        world.cloud_needs(count)
        day.await_act(day.fleet, f"scaling .* to {count},")
        await_fleet(day, count)
    return [day.fleet]


@fault(1)
def load_on_single(day):
    """load comes and goes on the standalone"""
    world.BUSY_FILE.touch()
    wait_until("the alert is told", lambda: ALERT in world.open_incidents("single"))
    world.BUSY_FILE.unlink()
    wait_until("its end is told", lambda: ALERT not in world.open_incidents("single"))
    day.alerts += 1
    return [day.single]


@fault(1)
def database_swells(day):
    """the database swells"""
    ask = day.cluster_writer.ask
    for _ in range(4):
        ask("/v3/kv/put", key=encode("large"), value=encode("x" * 1000000))
    revision = ask("/v3/kv/deleterange", key=encode("large"))["header"]["revision"]
    ask("/v3/kv/compaction", revision=revision)
    day.await_act(day.cluster, "defragmenting")
    wait_until("it has shrunk", lambda: day.cluster.is_well() and day.cluster.status["room"]["size_bytes"] < 3000000)
    return [day.cluster]


# ---- A person ----

@fault(1)
def person_comes_between(day):
    """a person restarts the cluster while it is healed"""
    member_killed(day)
    memories("restart", "cluster")
    return [day.cluster]


@fault(1)
def person_stops(day):
    """a person stops the standalone, and starts it later"""
    memories("stop", "single")
    others = member_killed(day)  # which takes longer than the standalone would be left off
    assert memories("status", "single")["status"] == "stopped" and not day.acts(day.single, REMEDIES)
    memories("start", "single")
    return others + [day.single]


@fault(1)
def person_is_killed(day):
    """a person's command is killed"""
    # The first request is the dry run that precedes any change.
    world.cloud("faults", [{"action": "RunInstances", "from": 2, "kind": "hold"}])
    with subprocess.Popen(["memories", "heal", "fleet", "--node", "node1"], stderr=subprocess.DEVNULL) as command:
        wait_until("the cloud holds its request", lambda: world.cloud("held"))
        command.kill()
    day.await_act(day.fleet, "resuming")
    return [day.fleet]


def look_around(day):
    """What a person does between the faults. Each command has to succeed, whatever the agent is doing."""
    words = day.random.choice([["list"], ["logs", "single"], ["metrics", "single"], ["events", "cluster"],
                               ["update", "cluster", "--set", f"healing.after={day.random.randint(150, 180)}"],
                               ["backup", "cluster", world.DIRECTORY / f"{day.random.random()}.backup"]])
    run("memories", *words)
