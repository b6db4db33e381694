#!/bin/sh
# team.sh - docs/operating/team.md does what it says of a shared account: who acts is on record, and a second change is refused
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/guide.sh"
for program in jq python3 redis-server; do command -v $program >/dev/null || skip "$program is not installed"; done
account=$(id -un)

cp -R "$srcdir/examples/application" "$test_dir/work"
chmod -R u+w "$test_dir/work"
# The page's updates need not be watched for ten seconds.
sed -i "s,^config:,&\n  update: {watch_s: 0}," "$test_dir/work/memories.yaml"
follow_guide docs/operating/team.md 8
expect 0 memories events shop
contains "$out" "ann as $account@$(uname -n)"

# A release command keeps ann's update going until it is told to end.
printf 'import os, time\nopen("%s", "w").close()\nwhile not os.path.exists("%s"):\n    time.sleep(0.05)\n' \
    "$test_dir/began" "$test_dir/go" >>app/migrate.py
MEMORIES_ACTOR=ann memories update shop memories.yaml >"$test_dir/updated" 2>&1 &
update=$!
wait_until 60 test -e "$test_dir/began"
expect 5 memories stop shop
contains "$err" "is being worked on by process $update of ann as $account on $(uname -n), which started its work at 20"
expect 0 memories releases shop
: >"$test_dir/go"
wait "$update" || fail "update ended with $?: $(cat "$test_dir/updated")"

# A name can't forge a line of the record, and an empty one is none.
for MEMORIES_ACTOR in "$(printf 'ann\nbob')" "$(printf 'ann\033[2J')" "$(printf 'ann\377')" "$(printf '%0101d' 0)"; do
    expect 2 memories stop shop
    contains "$err" "MEMORIES_ACTOR: the value must be a single line of UTF-8 with at most 100 bytes"
done
export MEMORIES_ACTOR=
expect 0 memories stop shop
expect 0 memories events shop
contains "$out" "stop by $account@$(uname -n)"

# The state directory of another account is refused.
others=/usr
if [ "$(id -u)" -eq 0 ]; then
    others=$test_dir/others
    install -d -m 700 -o 4321 "$others"
fi
expect 1 memories list --state-dir "$others"
contains "$err" "$others belongs to "
contains "$err" "team.md explains how to share deployments"
