#!/bin/sh
# hooks.sh - a workload that makes its data hold still for a backup, here and on a simulated cloud
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone

backup=$test_dir/one.backup

# configuration BEFORE TIMEOUT - a workload whose data are whole as long as the file `held` is there
configuration() {
    cat <<END
topology: standalone
provider: local
name: one
config:
  isolation: process
  workload:
    command: [sh, -c, "echo started >>starts; exec sleep infinity"]
    backup: {before: [sh, -c, "$1"], after: [sh, -c, "rm -f held; echo after >>calls"], timeout_s: $2}
END
}
# calls WORD… - what was called since the last look, and that the workload went on all the while
calls() {
    equal "$(tr '\n' ' ' <"$data/calls")" "$* "
    [ ! -e "$data/held" ] || fail "the workload still holds its data"
    equal "$(cat "$data/starts")" started
    equal "$(memories status one --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["status"])')" running
    equal "$(memories list --json | python3 -c 'import json, sys; print(json.load(sys.stdin)[0]["status"])')" running
    rm "$data/calls"
}

echo "a deploy that was interrupted is named first"
configuration "exit 1" 60 >"$test_dir/early.yaml"
memories deploy "$test_dir/early.yaml" --name early --set 'workload.health={port: 8126, start_period_s: 600}' >/dev/null 2>&1 &
has_started() { memories exec early -- test -e starts; }
wait_until 60 has_started
kill -KILL $!
wait $! || :
expect 1 memories backup early "$backup"
contains "$err" "its deployment was interrupted"
contains "$err" "command before a backup failed: exit 1"
expect 0 memories delete early

echo "the workload goes on"
configuration "touch held; echo before >>calls" 60 >"$test_dir/one.yaml"
expect 0 memories deploy "$test_dir/one.yaml"
data=$(memories show one --json | python3 -c 'import json, sys
print(next(r["outputs"]["data_directory"] for r in json.load(sys.stdin)["resources"] if r.get("node")))')
expect 0 memories backup one "$backup"
calls before after
contains "$(tail -n +3 "$backup" | tar -tf -)" ./held

case $err in *"files still changed"*) fail "a warning, though nothing has changed: $err" ;; esac

echo "the command of another state directory's deployment with the same id is left alone"
id=$(memories show one --json | jq -er .deployment_id)
python3 -c 'import time; time.sleep(600)' "memories_hold=$id" &
stranger=$!
expect 0 memories backup one "$backup"
calls before after
kill -KILL $stranger
expect 137 wait $stranger

echo "files that change while they are read are named"
head -c 100000 /dev/zero >"$data/table.db"
mkdir "$test_dir/writing"
cat >"$test_dir/writing/tar" <<END
#!/bin/sh
exec $(command -v tar) --checkpoint=1 --checkpoint-action='exec=echo row >>$data/table.db' "\$@"
END
chmod +x "$test_dir/writing/tar"
expect 0 env PATH="$test_dir/writing:$PATH" memories backup one "$backup" --json
contains "$out" "some files still changed after workload.backup.before had run, so their copies may be unusable: ./table.db"
contains "$err" ./table.db
calls before after

echo "killed on the way, it lets the workload go on when it is resumed, or with the next change"
crashing=$builddir/tests/end_to_end/memories-crash
for point in 4 5 6 7; do
    [ -x "$crashing" ] || break
    (MEMORIES_CRASH_AT=$point "$crashing" backup one "$test_dir/killed" >"$test_dir/out" 2>&1; exit $?) 2>/dev/null || :
    expect 0 "$crashing" resume one
    [ ! -e "$data/held" ] || fail "killed at point $point, the workload still holds its data"
done
# Killed while the data are held: the next change, which takes the hanging command away, lets them go.
configuration "touch held; exec sleep 30" 60 >"$test_dir/hanging.yaml"
expect 0 memories update one "$test_dir/hanging.yaml"
memories backup one "$test_dir/killed" >"$test_dir/out" 2>&1 &
killed=$!
wait_until 20 test -e "$data/held"
kill -KILL $killed
wait $killed || :
expect 0 memories update one "$test_dir/one.yaml"
[ ! -e "$data/held" ] || fail "after a change the workload still holds its data"
rm -f "$data/calls"

echo "what fails or hangs is told, and undone"
configuration "touch held; echo before >>calls; echo the disk is full; exit 3" 60 >"$test_dir/one.yaml"
expect 0 memories update one "$test_dir/one.yaml"
expect 1 memories backup one "$test_dir/failed"
contains "$err" "command before a backup failed: exit 3"
contains "$err" "the disk is full"
calls before after
configuration "touch held; echo before >>calls; exec sleep 1000" 10 >"$test_dir/one.yaml"
expect 0 memories update one "$test_dir/one.yaml"
memories backup one "$test_dir/failed" >"$test_dir/out" 2>&1 && fail "it did not hang"
contains "$(cat "$test_dir/out")" "command before a backup did not finish within 10 s"
calls before after
[ ! -e "$test_dir/failed" ] || fail "there is a backup"

echo "what ignores its end is killed, which is not at the expense of the command after it"
configuration "trap : TERM; touch held; echo before >>calls; while :; do sleep 0.1; done" 10 >"$test_dir/one.yaml"
expect 0 memories update one "$test_dir/one.yaml"
expect 1 memories backup one "$test_dir/failed"
contains "$err" "command before a backup did not finish within 10 s"
calls before after

echo "a supervisor that does not answer is not the fault of the workload's command"
supervisor=$(pgrep -o -f "memories-node ${data%/data}")
wake_supervisor() { kill -CONT "$supervisor" 2>/dev/null || :; }
at_exit wake_supervisor
kill -STOP "$supervisor"
expect 1 memories backup one "$test_dir/failed"
wake_supervisor
contains "$err" "can't log in to"
contains "$err" supervisor

echo "on a cloud the node's own tar sends the data"
mkdir "$test_dir/bin" "$test_dir/home"
# In the place of ssh: what it has begun there goes on when it is killed.
cat >"$test_dir/bin/ssh" <<'END'
#!/bin/sh
while [ $# -gt 1 ]; do shift; done
case $1 in *list-units*) echo "workload running 0 0 1767225600 60" && exit ;; esac # for units.sh, see cloud/programs.sh
if [ -e "$FAR.closed" ]; then echo "ssh: connection refused" >&2; exit 255; fi
exec setsid --wait sh -c "$(printf '%s' "$1" | sed "s,/var/lib/memories,$FAR,")"
END
# shellcheck disable=SC2016 # for that shell
printf '#!/bin/sh\n[ "$1 $2" = "-n --" ] && shift 2 && exec "$@"\n' >"$test_dir/bin/sudo"
chmod +x "$test_dir/bin/ssh" "$test_dir/bin/sudo"
PATH=$test_dir/bin:$PATH
FAR=$test_dir/far
export FAR
mkdir "$FAR"
echo green >"$FAR/colour"
start_aws
cat >"$test_dir/far.yaml" <<END
topology: standalone
provider: aws
config:
  region: $cloud_region
  key_name: operator
  workload:
    command: [sleep, infinity]
    backup: {before: [touch, held], after: [rm, held]}
END
cloud_deploy 0 far
# Another look writes its marker just after this one has found none.
rival=$(printf %032d 7)
printf '#!/bin/sh\necho %s >"%s"\nexec %s "$@"\n' "$rival" "$FAR/.memories-lineage" "$(command -v ls)" >"$test_dir/bin/ls"
chmod +x "$test_dir/bin/ls"
expect 0 "$cloud_program" backup far "$test_dir/far.backup" --json
contains "$out" "$rival"
rm "$test_dir/bin/ls"
mkdir "$test_dir/unpacked"
tail -n +3 "$test_dir/far.backup" | tar -xf - -C "$test_dir/unpacked"
equal "$(cat "$test_dir/unpacked/colour")" green
[ -e "$test_dir/unpacked/held" ] || fail "the data were not held"
[ ! -e "$FAR/held" ] || fail "the data are still held"

echo "a workload that takes no further login goes on all the same"
sed "s|before: .touch, held.|before: [touch, held, $FAR.closed]|" "$test_dir/far.yaml" >"$test_dir/closing.yaml"
expect 0 "$cloud_program" update far "$test_dir/closing.yaml"
expect 1 "$cloud_program" backup far "$test_dir/far.backup"
contains "$err" "the connection to the node was lost"
[ ! -e "$FAR/held" ] || fail "the data are still held"
rm "$FAR.closed"
expect 0 "$cloud_program" resume far
[ ! -e "$FAR/held" ] || fail "the data are still held"
cloud_gone far

echo "cut off, the command before a backup ends there before the one after it begins"
cat >"$test_dir/cut.yaml" <<END
topology: standalone
provider: aws
config:
  region: $cloud_region
  key_name: operator
  workload:
    command: [sleep, infinity]
    backup:
      before: [sh, -c, "trap 'sleep 1; echo ended >>calls; exit' TERM; touch held; while :; do sleep 0.1; done"]
      after: [sh, -c, "rm held; echo after >>calls"]
END
cloud_deploy 0 cut
memories backup cut "$test_dir/cut.backup" >"$test_dir/out" 2>&1 &
cut=$!
wait_until 20 test -e "$FAR/held"
kill -TERM $cut
if wait $cut; then fail "it was not cut off"; fi
equal "$(tr '\n' ' ' <"$FAR/calls")" "ended after "
[ ! -e "$test_dir/cut.backup" ] || fail "there is a backup"
cloud_gone cut
