"""Servers that keep their notes in an etcd of one member: its keys, limits, compactions and restores."""
import subprocess
import tempfile
import unittest

from etcd_cluster import PREFIX, Cluster, encode
from following import (LINES, TOKENS, Case, await_detached, await_ready, await_waiting, frozen, lineage_header, lines,
                       patiently, texts)
from harness import Server, program, wait_until

RELOADING = "loading all notes from etcd again"


class WithEtcd(Case):
    def start(self, *options):
        self.cluster = self.enter(Cluster(1, *options))
        self.member = self.cluster.members[0]

    def server(self, *options):
        return self.enter(Server("--etcd", self.member.address, *options, tokens=TOKENS))

    def order_reload(self, server):
        self.member.put("/memories-server/reload/" + lineage_header(server)[0], "")
        await_ready(server)

    def test_notes_lie_beside_other_keys(self):
        self.start()
        one, two = self.server(), self.server()
        others = {"/memories-server/10": b"behind", "/memories-server/1": b"before", "user": b"own"}
        for key, value in others.items():
            self.member.put(key, value)
        self.assertEqual(texts(one), {})
        self.put(one, "a", "first")
        now = patiently(one, "GET", "/v1/memories/a").json["created"].encode()
        value = b'{"position":0,"memory":{"text":"first"},"created":"%s","updated":"%s"}' % (now, now)
        self.assertEqual(self.member.keys(), {**others, PREFIX + "head": b"", PREFIX + "notes/default/a": value})
        # No event comes for this revision.
        revision = self.member.put("user", "again")
        self.assertEqual(texts(two), {"a": "first"})
        self.assertEqual(texts(two, f"&revision={revision}"), {"a": "first"})
        self.check_conditions(two)
        self.check_whole_note(one, two)
        self.check_times_of_writing(one, two)
        self.check_damage(one)
        self.check_sizes(one, two)
        self.check_edits_at_once(one, two)
        self.check_imports_and_filters(one, two)

    def check_damage(self, server):
        self.put(server, "b", "second")
        self.member.put(PREFIX + "notes/default/a", '{"position":0,"memory":{"text":1}}')
        self.member.put(PREFIX + "notes/default/x", b"\xff")
        self.member.put(PREFIX + "notes/no space\n", "{}")
        self.put(server, "d", "third")
        for each in server, self.server():
            self.assertEqual(texts(each), {"b": "second", "d": "third"})
            for key in "default/a", "default/x", "no space\\n":
                self.assertIn(f'skipping etcd\'s key "{PREFIX}notes/{key}"', each.log())
        self.put(server, "a", "mended", 200)

    def check_sizes(self, one, two):
        notes = [{"id": f"n{number}", "text": "x", "vector": [1] * 4096} for number in range(100)]
        changes = lines({"space": "default", "id": note["id"], "memory": note} for note in notes)
        self.expect(patiently(one, "POST", "/v1/changes", changes, "replica", LINES), 413, "send fewer")
        self.assertEqual(len(texts(two)), 3)
        # A server that was away gets these in fragments, and a new one in pages.
        two.stop()
        notes += [{"id": f"m{number}", "text": "x"} for number in range(1200)]
        self.expect(patiently(one, "POST", "/v1/memories", lines(notes), headers=LINES), 200)
        for each in two.start(), self.server():
            self.assertEqual(len(texts(each)), 1303)
        self.assertNotIn(RELOADING, two.log())

    def test_a_server_is_not_ready_before_it_reloads(self):
        self.start()
        server = self.server()
        self.put(server, "kept", "x")
        for _ in range(3):
            server.stop()
            self.member.put("user", "raises the revision")
            self.member.compact()
            server.start()
            wait_until(lambda: server.ask("GET", "/readyz").status == 200, "readiness")
            self.assertIn(RELOADING, server.log())

    def test_servers_recover_from_compactions_and_restores(self):
        self.start()
        server, away = self.server(), self.server()
        self.put(server, "kept", "x")
        self.put(server, "deleted", "x")
        # A key of the servers that comes without the head is no sign that etcd has gone back.
        turn = self.member.put(PREFIX + "embedder", "")
        wait_until(lambda: lineage_header(away)[1:] == [str(turn)], "that key")
        away.stop()
        await_ready(away.start())
        page = patiently(away, "GET", "/v1/changes").json
        away.kill()
        # The first revision that it has missed is a deletion, and the last that is compacted.
        self.expect(patiently(server, "DELETE", "/v1/memories/deleted"), 200)
        self.member.compact()
        self.assertEqual(texts(away.start()), {"kept": "x"})
        self.assertIn("compacted", away.log())
        self.expect(patiently(away, "GET", f"/v1/changes?after={page['revision']}&history={page['history']}"), 410)
        away.stop()

        snapshot = self.cluster.snapshot()
        self.put(server, "undone", "x")
        self.assertIn("undone", texts(server))
        with frozen(server.process):
            self.cluster.restore(snapshot, "first")
            for _ in range(5):
                self.member.put("user", "raises the revision")
        await_detached(server)
        self.assertIn("rolled back", server.log())
        self.put(away.start(), "instead", "x")
        self.expect(patiently(away, "DELETE", "/v1/memories/instead"), 200)
        away.stop()
        server.kill()
        await_detached(server.start())
        self.assertEqual(texts(server), {"kept": "x", "undone": "x"})
        self.expect(server.ask("PUT", "/v1/memories/b", {"text": "x"}), 503, "keeps its copy of the notes")
        copy = self.enter(tempfile.TemporaryDirectory())
        subprocess.run([program(), "--data", server.data, "--snapshot", "--output", copy], check=True,
                       capture_output=True)
        self.assertEqual(texts(self.enter(Server(data=copy))), {"kept": "x", "undone": "x"})
        self.order_reload(server)
        self.assertEqual(texts(server), {"kept": "x"})

        self.put(server, "undone", "x")
        self.assertIn("undone", texts(server))
        with frozen(server.process):
            self.cluster.restore(snapshot, "second")
            await_detached(away.start())
            self.order_reload(away)
            for name in "abcdefgh":
                self.put(away, name, "x")
        await_detached(server)
        self.order_reload(server)
        self.assertEqual(sorted(texts(server)), [*"abcdefgh", "kept"])
        self.assertIn("a different cluster", server.log())

        self.member.do("kv/deleterange", key=encode(PREFIX), range_end=encode(PREFIX[:-1] + "0"))
        self.assertEqual(texts(server), {})
        self.put(away, "new", "x")
        self.assertEqual(texts(server), {"new": "x"})

    def test_a_full_etcd_takes_deletions(self):
        self.start("--quota-backend-bytes", str(2 << 20))
        one, two = self.server("--etcd-quota-mib", "2"), self.server()
        for name in "abcd":
            self.put(one, name, "x")
            self.put(one, name + "?space=ann", "x")

        def refusal():
            answer = patiently(one, "PUT", "/v1/memories/large", {"text": "x" * 60000})
            return answer.status >= 400 and answer
        self.expect(wait_until(refusal, "the quota to be reached"), 507, "when etcd is 80 % full")
        self.expect(patiently(one, "DELETE", "/v1/memories/large"), 200)

        wait_until(lambda: "space exceeded" in self.member.ask("kv/put", key=encode("user"), value=encode("x" * 200000))
                   .get("message", ""), "the alarm")
        self.expect(patiently(two, "PUT", "/v1/memories/a", {"text": "x"}), 507, "memories defragment")
        self.expect(patiently(one, "DELETE", "/v1/memories/a", headers={"If-Match": '"1"'}), 412)
        for index, name in enumerate("abc"):
            with frozen(two.process):
                self.expect(patiently(one, "DELETE", "/v1/memories/" + name), 200)
                self.member.do("kv/deleterange", key=encode("user"))
            self.assertEqual("".join(texts(two)), "abcd"[index + 1:])
        self.expect(patiently(one, "DELETE", "/v1/memories/a"), 404)
        self.assertEqual(self.expect(patiently(one, "DELETE", "/v1/memories?space=ann&all=true"), 200)["count"], 4)
        self.assertEqual(texts(self.server()), {"d": "x"})

        self.member.compact()
        self.member.ask("maintenance/defragment")
        for alarm in self.member.ask("maintenance/alarm")["alarms"]:
            self.member.ask("maintenance/alarm", action="DEACTIVATE", **alarm)
        wait_until(lambda: one.ask("PUT", "/v1/memories/e", {"text": "x"}).status == 201, "room")
        self.member.put("user", "again")
        self.assertEqual(texts(two), {"d": "x", "e": "x"})

    def test_nothing_is_answered_without_etcd(self):
        self.start()
        server = self.server()
        self.put(server, "a", "x")
        await_ready(server)
        self.member.kill()
        await_waiting(server)
        self.expect(server.ask("GET", "/v1/memories/a"), 503, "can't reach etcd")
        self.expect(server.ask("PUT", "/v1/memories/b", {"text": "x"}), 503, "can't reach etcd")
        self.member.start()
        self.assertEqual(texts(server), {"a": "x"})
        self.assertNotIn(RELOADING, server.log())


if __name__ == "__main__":
    unittest.main()
