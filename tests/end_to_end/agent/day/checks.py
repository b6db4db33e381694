"""What has to hold at the end of the day. Each check returns a line that says what it has found."""
import collections

import faults
import world
from basics import memories, wait_until

WEBHOOKS = "all", "cluster", "single", "fleet", "swarm"


def backup_files():
    return sorted(path.name for path in world.BACKUPS.iterdir() if path.name != ".memories-backups")


def await_rest(day):
    """Nobody helps the agent to it."""
    for writer in day.writers:
        writer.await_write()
        writer.stop()
    wait_until("a backup is proven", lambda: ": tested " in day.agent.log.read_text())
    for name in WEBHOOKS:
        wait_until(f"all that was told to {name} is over", lambda: not world.open_incidents(name))
    faults.await_fleet(day, world.CLOUD_NODES)
    for deployment in day.deployments:
        deployment.await_well()
    # One that was made during the last fault has removed none.
    wait_until("old backups are removed", lambda: len(backup_files()) <= world.BACKUPS_KEPT + 1)


def everything_runs(day):
    listed = {one["name"]: one["status"] for one in memories("list")}
    assert sorted(listed) == sorted(one.name for one in day.deployments), listed
    sizes = [sum(member["healthy"] for member in one.status["members"]) for one in day.deployments]
    assert sizes == [3, 1, world.CLOUD_NODES] + [3] * bool(day.swarm), sizes
    return f"all {sum(sizes)} nodes that were asked for run"


def nothing_runs_twice(day):
    for deployment, program in (day.cluster, "--initial-cluster"), (day.single, "workload.py"):
        for node in deployment.nodes():
            assert len(node.processes(program)) == 1, f"{node.name} of {deployment.name}: {node.processes(program)}"
    members = day.cluster_writer.ask("/v3/cluster/member/list")["members"]
    assert sorted(member.get("name", "") for member in members) == ["node1", "node2", "node3"], members
    assert len(world.cloud_instances()) == world.CLOUD_NODES, world.cloud_instances()
    nodes = sorted(path.parent for path in world.STATE.rglob("nodes/*/node.json"))
    assert len(nodes) == 4 + 3 * bool(day.swarm), nodes
    return "each program runs once, and there is no further member, instance or node"


def no_write_is_lost(day):
    for writer in day.writers:
        for copy in writer.copies():
            lost = sorted(set(writer.acknowledged) - copy)
            assert not lost, f"{writer.deployment.name} has lost {lost}"
    return "no acknowledged write is lost: " + "; ".join(
        f"{one.deployment.name} has {len(one.acknowledged)}, and {one.failed} have failed" for one in day.writers)


def all_is_told_once(day):
    """A notice that was under way when the agent was killed comes again, with the same id."""
    repeated = 0
    for name in WEBHOOKS:
        notices = list({notice[0]: notice for notice in world.notices(name)}.values())
        repeated = max(repeated, len(world.notices(name)) - len(notices))
        states = collections.defaultdict(list)
        for _, state, key, _ in notices:
            if name != "all" or key == "disk":  # others have the same key for several deployments
                states[key].append(state == "over")
        for key, ends in states.items():
            assert ends == [False, True] * (len(ends) // 2), f"{key} is told to {name} so: {ends}"
    assert repeated <= day.agent.kills, f"{repeated} notices came again"
    alerts = {notice[0] for notice in world.notices("single") if notice[2] == faults.ALERT}
    mails = {line for path in (world.INBOX / world.ON_CALL).glob("[0-9]*") for line in path.read_text().splitlines()
             if line.startswith("Message-ID:")}
    assert len(alerts) == len(mails) == 2 * day.alerts, f"{day.alerts} alerts, but {alerts} and {mails}"
    count = len({notice[0] for notice in world.notices("all")}) // 2
    return f"{count} incidents were told once as they began and once as they ended; {repeated} notices came again"


def acts_have_reasons(day):
    """An act that a kill or the full disk has kept from its lease has changed nothing, and is not in the events."""
    done = [line.split(": done: ") for line in day.agent.log.read_text().splitlines() if ": done: " in line]
    remarks = {deployment.id: deployment.remarks() for deployment in day.deployments}
    changes = [(head.split()[-1], reason) for head, reason in done if (head.split()[-1], reason) in day.agent.acts()]
    for deployment, reason in changes:
        assert reason in remarks[deployment], f"not in the events of {deployment}: {reason}"
    return f"the events have the reasons of all {len(changes)} acts that were finished"


def backups_are_thinned_out(day):
    files = backup_files()
    assert all(name.endswith(".backup") and not name.startswith(".") for name in files), files
    assert 1 <= len(files) <= world.BACKUPS_KEPT + 1, files  # the last that was proven stays
    made = day.agent.log.read_text().count(": created the backup ")
    return f"of {made} backups {len(files)} are kept, and no part of any other"


ALL = (everything_runs, nothing_runs_twice, no_write_is_lost, all_is_told_once, acts_have_reasons,
       backups_are_thinned_out)
