"""Three servers on three members of etcd stay linearizable while members and servers are killed and frozen."""
import collections
import concurrent.futures
import http.client
import itertools
import random
import shutil
import threading
import time
import unittest

from etcd_cluster import Cluster, reserve_port
from following import Case, await_ready, await_waiting, frozen, texts
from harness import Server, wait_until
from linearizability import UNKNOWN, Operation, first_impossible

NOTES = ("a", "b")
CLIENTS_OF_EACH_SERVER = 2
OPERATIONS_BETWEEN_FAULTS = 40


class Checker(unittest.TestCase):
    def test_it_tells_histories_apart(self):
        first, lost = Operation(0, 1, "write", "x"), Operation(2, UNKNOWN, "write", "y")

        def reads(*values):
            return [Operation(4 + 2 * index, 5 + 2 * index, "read", value) for index, value in enumerate(values)]
        for history in ([first, *reads("x")], [first, lost, *reads("x", "x")], [first, lost, *reads("x", "y")],
                        [first, Operation(2, 9, "write", "y"), *reads("x", "y")],
                        [first, lost, Operation(4, 5, "refused", "z", "x")]):
            self.assertIsNone(first_impossible(history), history)
        for history in ([first, *reads(None)], [first, lost, *reads("y", "x")], [first, *reads("y")],
                        [first, Operation(9, UNKNOWN, "write", "y"), *reads("y")],
                        [first, Operation(2, 3, "refused", "z", "x")],
                        [first, Operation(2, 5, "swap", "y", "x"), Operation(3, 4, "swap", "z", "x")]):
            self.assertIsNotNone(first_impossible(history), history)


class Clients:
    """They work only while the test waits for operations, so that a long wait does not make a long history."""

    def __init__(self):
        self.histories = {name: [] for name in NOTES}
        self.answered, self.wanted = collections.Counter(), collections.Counter()
        self.values, self.changed, self.is_over = itertools.count(), threading.Condition(), False

    def operate(self, server, chance, last_read):
        """Returns whether it has got a definite answer."""
        name, value = chance.choice(NOTES), str(next(self.values))
        kind = chance.choice(["read"] * 5 + ["write"] * 2 + ["swap"] * 2 + ["delete"])
        expected, revision = last_read.get(name, (None, None))
        condition = {} if kind != "swap" else {"If-Match": f'"{revision}"'} if revision else {"If-None-Match": "*"}
        method = {"read": "GET", "delete": "DELETE"}.get(kind, "PUT")
        begin, status = time.monotonic(), 504
        try:
            answer = server.ask(method, "/v1/memories/" + name, {"text": value} if method == "PUT" else None,
                                headers=condition)
            status = answer.status
        except ConnectionRefusedError:
            status = 503
        except (OSError, http.client.HTTPException):
            pass
        end = UNKNOWN if status == 504 else time.monotonic()
        assert status in (200, 201, 404, 412, 503, 504), answer
        if status == 503 or (status == 504 and kind == "read"):
            return False
        if status == 404:
            kind, value = "read", None
            last_read.pop(name, None)
        elif kind == "read":
            value = answer.json["text"]
            last_read[name] = value, answer.json["revision"]
        elif kind == "delete":
            kind, value = "write", None
        self.histories[name].append(Operation(begin, end, "refused" if status == 412 else kind, value, expected))
        return status != 504

    def run(self, server, seed):
        chance, last_read = random.Random(seed), {}
        while True:
            with self.changed:
                self.changed.wait_for(lambda: self.is_over or self.wanted - self.answered)
            if self.is_over:
                return
            if self.operate(server, chance, last_read):
                with self.changed:
                    self.answered[server] += 1
            else:
                time.sleep(0.05)

    def work_on(self, servers):
        """Lets all clients work until each of these servers has answered some more operations."""
        with self.changed:
            self.wanted = collections.Counter(
                {each: self.answered[each] + OPERATIONS_BETWEEN_FAULTS for each in servers})
            self.changed.notify_all()

    def await_answers(self, servers):
        self.work_on(servers)
        wait_until(lambda: not self.wanted - self.answered, "the servers to answer")

    def end(self):
        with self.changed:
            self.is_over = True
            self.changed.notify_all()


class ThreeMembers(Case):
    def setUp(self):
        self.members = self.enter(Cluster(3)).members
        self.servers = [Server("--etcd", member.address) for member in self.members]
        for server in self.servers:
            server.start(self.enter(reserve_port()).getsockname()[1])
            self.addCleanup(server.__exit__)
        self.clients = Clients()

    def leader(self):
        return self.members.index(wait_until(lambda: next(filter(lambda each: each.leads(), self.members), None),
                                             "a leader"))

    def settle(self):
        """All servers work. Operations are under way when this returns, so that the next fault meets some."""
        self.clients.await_answers(self.servers)
        leader = self.leader()
        before = self.clients.answered.total()
        self.clients.work_on(self.servers)
        wait_until(lambda: self.clients.answered.total() > before, "an operation")
        return leader

    def go_on_without(self, index):
        self.clients.await_answers([each for each in self.servers if each is not self.servers[index]])

    def replace(self, index):
        member, other = self.members[index], self.members[index - 1]
        member.kill()
        self.go_on_without(index)
        shutil.rmtree(member.data)

        def listed():
            return [each for each in other.do("cluster/member/list")["members"] if member.peer_url in each["peerURLs"]]
        number = listed()[0]["ID"]
        wait_until(lambda: other.ask("cluster/member/remove", ID=number) and not listed(), "the member to be removed")
        wait_until(lambda: other.ask("cluster/member/add", peerURLs=[member.peer_url]) and listed(), "its successor")
        member.start("--initial-cluster-state", "existing")

    def cause_faults(self):
        index = self.settle()
        self.members[index].kill()
        self.go_on_without(index)
        self.members[index].start()

        index = self.settle()
        with frozen(self.members[index].process):
            self.go_on_without(index)

        for index in range(3):
            self.settle()
            with frozen(self.servers[index].process):
                self.go_on_without(index)

        self.settle()
        self.servers[0].kill()
        self.go_on_without(0)
        self.servers[0].start(self.servers[0].port)

        self.replace(self.settle())

        self.settle()
        for member in self.members[1:]:
            member.kill()
        await_waiting(self.servers[0])
        self.expect(self.servers[0].ask("GET", "/v1/memories/a"), 503, "etcd")
        self.expect(self.servers[0].ask("PUT", "/v1/memories/refused", {"text": "x"}), 503, "etcd")
        for member in self.members[1:]:
            member.start()
        self.settle()

    def test_the_history_is_linearizable(self):
        for server in self.servers:
            await_ready(server)
        served = self.servers * CLIENTS_OF_EACH_SERVER
        with concurrent.futures.ThreadPoolExecutor(len(served)) as pool:
            runs = [pool.submit(self.clients.run, server, seed) for seed, server in enumerate(served)]
            try:
                self.cause_faults()
            finally:
                self.clients.end()
                for run in runs:
                    run.result()
        for name, history in self.clients.histories.items():
            print(f"{name}: {len(history)} operations, {sum(each.end == UNKNOWN for each in history)} unknown")
            self.assertIsNone(first_impossible(history), f"no order explains what was seen of the note {name}")
        self.assertNotIn("refused", texts(self.servers[0]))


if __name__ == "__main__":
    unittest.main()
