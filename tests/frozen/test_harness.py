"""Checks the comparison of results, and that the recordings are complete."""
import re
import unittest

import results
import transcript
from replay import HERE, read_releases

SCENARIOS = [path.name for path in (HERE / "scenarios").glob("*.txt")]


def passes(recorded: str, later: str) -> bool:
    frozen = results.freeze(results.normalize(recorded, "/first"), [])
    return not results.differences(frozen, results.normalize(later, "/second"))


class Comparison(unittest.TestCase):
    def test_accepts_additions_and_varying_values(self) -> None:
        for pair in [('{"a": [{"b": 1}]}', '{"c": 2, "a": [{"b": 1, "d": 3}]}'),
                     ('{"message": "one"}', '{"message": "two"}'),
                     ("Status: running\nBytes: 1", "Defaults: 1.1\nStatus: running\nBytes: 2"),
                     ("/first/file 100.64.0.1:80", "/second/file   100.99.0.1:80")]:
            self.assertTrue(passes(*pair), pair)

    def test_refuses_losses_and_changes(self) -> None:
        for pair in [('{"a": null}', "{}"), ('{"a": null}', '{"a": 1}'), ('{"a": 1}', '{"a": null}'),
                     ('{"a": 1}', '{"a": 2}'), ('{"a": 1}', '{"a": true}'), ('{"a": 1}', '{"a": "1"}'),
                     ("[1]", "[1, 2]"), ("[1, 2]", "[2, 1]"), ("{}", "[]"), ("{}", ""),
                     ('{"message": "one"}', '{"message": 1}'), ("Bytes: 1", "Size: 1"),
                     ("Status: running", "Status: stopped"), ("Status: running", "Status: running\nmore"),
                     ("", "Warning: text"), ("a\nb", "a"), ("10.0.0.1:80", "10.0.0.1:81"), ("10.0.0.1", "127.0.0.1")]:
            self.assertFalse(passes(*pair), pair)


class Recordings(unittest.TestCase):
    def check_covered(self, listing: str, caller: str) -> None:
        """Each name that a step `listing` prints must follow `caller` in a step that succeeds."""
        for release in read_releases():
            steps = [step for name in SCENARIOS for step in transcript.read(HERE / release / name)]
            listed = [name for step in steps if step.command.startswith(listing) for name in results.parse(step.output)]
            commands = "\n".join(step.command for step in steps if step.code == 0)
            called = re.findall(rf"\b{caller} ([\w-]+)", commands.replace("healthy ", "memories status "))

            self.assertTrue(listed)
            self.assertFalse({name.split()[0] for name in listed} - set(called), f"no scenario of {release} runs these")

    def test_cover_each_command(self) -> None:
        self.check_covered("memories help --json", "memories")

    def test_cover_each_tool(self) -> None:
        self.check_covered("rpc tools/list", "tool")

    def test_corrections_have_a_reason_and_change_one_step(self) -> None:
        for correction in transcript.read(HERE / "corrections.txt"):
            self.assertTrue(correction.comments and correction.comments[-1], f"{correction.place} has no reason")
            for name in correction.directives["in"]:
                steps = [step for step in transcript.read(HERE / f"{name}.txt") if step.command == correction.command]
                self.assertEqual(len(steps), 1, f"{correction.place} must match one step of {name}")
                self.assertNotEqual((steps[0].output, steps[0].code), (correction.output, correction.code))


if __name__ == "__main__":
    unittest.main()
