"""live_mistakes.py TABLE PLUGIN WORD - plants the mistakes of the table in the plugin, one at a time"""
import json
import re
import subprocess
import sys
from pathlib import Path

table, plugin = Path(sys.argv[1]).read_text(encoding="utf-8"), Path(sys.argv[2])
sound, missed = plugin.read_text(), []
for row, changes in re.findall(r"^(\w.*)\n((?: .*\n)+)", table, re.M):
    mistake, case, words = row.split(" | ")
    if sys.argv[3] not in mistake:
        continue
    text = sound
    for change in changes.splitlines():
        old, new = (part.strip() for part in change.split("=>"))
        assert old in text, f"the plugin has no {old}"
        text = text.replace(old, new.replace("…", old), 1)
    plugin.write_text(text)
    live = ["--live"] if case.startswith("live-") else []
    timeout = "40" if case == "live-loss" else "20"  # its `heal` always waits 10 s before it restarts the empty nodes
    command = ["memories-plugin", "check", "--json", "--timeout", timeout, "--only", case, *live, plugin]
    cases = json.loads(subprocess.run(command, stdout=subprocess.PIPE).stdout)["cases"]
    found = [finding["message"] for one in cases for finding in one["findings"] if finding["severity"] == "failure"]
    print(mistake, "|", found, flush=True)
    assert not any(re.match(r"(.+, )\1", message) for message in found), "a finding repeats its first words"
    if not any(words in message for message in found):
        missed.append(mistake)
assert not missed, missed
