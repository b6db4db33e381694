#!/bin/sh
# backup_proofs.sh - a backup is restored apart from everything else, and nothing is left of that
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/agent_backups.sh"

sandbox=$MEMORIES_STATE_DIR/agent-proof
await_proof() { wait_until 60 state_is .backup.proven_number "$1"; }
has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$(cat "$test_dir/pid")/status"; }
is_cleared() { [ ! -e "$sandbox" ] && has_ended; }

# The original starts without data. A replica writes down what it has got, and does what these data say.
cat >"$test_dir/workload" <<END
[ -e colour ] || exec sleep infinity
echo \$\$ >$test_dir/pid
echo "\$(cat colour) \$PASSWORD" >$test_dir/seen
[ "\$(cat colour)" != red ] || { echo "can't use \$PASSWORD"; exit 3; }
exec sleep infinity
END
echo hunter2 >"$test_dir/password"

echo "the replica has the data and the secrets, and is gone afterwards"
deploy_one "exec sh $test_dir/workload" "keep: 1, prove_every: 2d, prove_isolation: process" --secret password="$test_dir/password"
on_day 0
await_proof 1
equal "$(cat "$test_dir/seen")" "green hunter2"
is_cleared || fail "the replica is left"
await_event "tested $(file_of 1)"
state_is '.backup.proven_ms >= .backup.last_ms' true || fail "the time of the proof is not known"

echo "the proven backup is kept beside the newest"
on_day 1
await_backup 2

echo "data that do not work are told, without what the program has written"
echo red >"$data/colour"
on_day 2
await_event "the restored deployment does not work on this machine"
equal "$(numbers)" "1 3"
contains "$(cat "$MEMORIES_STATE_DIR/agent/deployments/$id/proof.log")" "can't use"
agent_stop
is_cleared || fail "the replica is left"
case $(memories events one; cat "$agent_log"; state .) in *hunter2*) fail "a secret is told" ;; esac

echo "a damaged file is told"
printf X | dd of="$(file_of 3)" bs=1 seek=$(($(stat -c %s "$(file_of 3)") - 1)) conv=notrunc 2>/dev/null
expect 0 memories update one --set backup.every=9d
on_day 3
wait_until 30 agent_has_logged "is damaged: it does not match its checksum"
agent_stop

echo "a directory that is gone is one incident, and a file that is gone is none"
rm -r "$vault"
mkdir "$vault"
expect 0 memories update one --set backup.every=1d
on_day 4
await_event "can't create, copy or test backups: $vault is not the directory that received the earlier backups"
agent_stop
attempts=$(state .proof.attempts)
expect 0 memories update one --set backup.every=9d
touch "$vault/.memories-backups"
on_day 4
await_event "is skipped, because the backup no longer exists"
wait_until 30 events_say_over one "is not the directory"
agent_stop
equal "$(state .proof.attempts)" "$attempts"
equal "$(memories events one | grep -F "is not the directory" | grep -vc 'over after')" 1

echo "a sealed backup is opened with its passphrase"
echo blue >"$data/colour"
expect 0 memories update one --set backup.every=1d --set backup.passphrase=secret:seal --secret seal="$test_dir/password"
on_day 4
await_proof 4
equal "$(head -c 24 "$(file_of 4)")" "memories-backup 2 scrypt"
equal "$(cat "$test_dir/seen")" "blue hunter2"
agent_stop

echo "stop and delete end a proof, and a stopped deployment gets none"
# The original answers the health check, and a replica never does.
cat >"$test_dir/workload" <<END
[ ! -e colour ] || { echo \$\$ >$test_dir/pid.new; mv $test_dir/pid.new $test_dir/pid; exec sleep infinity; }
exec python3 -S -m http.server --bind "\$1" 8080
END
expect 0 memories delete one
deploy_mute() {
    deploy_one "exec sh $test_dir/workload %a" "prove_isolation: process" --set 'workload.ports=[8080]' --set workload.health.path=/
}
deploy_mute
rm "$test_dir/pid"
on_day 0
wait_until 60 test -e "$test_dir/pid"
expect 0 memories stop one
wait_until 30 agent_has_logged "postponed: the deployment was stopped"
is_cleared || fail "the replica is left"
rm "$test_dir/pid"
# The copy has its turn just before the proof.
expect 0 memories update one --set 'backup.copy=["true", "%f"]'
await_event "copied the backup $(file_of 1)"
agent_stop
equal "$(grep -cF "testing the restore of $(file_of 1)" "$agent_log")" 1
rm "$data/colour" # or the original would behave as a replica
expect 0 memories start one
on_day 0
wait_until 60 test -e "$test_dir/pid"
expect 0 memories delete one
wait_until 30 agent_has_logged "postponed: the deployment was deleted"
is_cleared || fail "the replica is left"
agent_stop

echo "an agent that ends removes its replica, and one that was killed has it removed by the next"
deploy_mute
for end in agent_stop agent_kill; do
    rm "$test_dir/pid"
    on_day 0
    wait_until 60 test -e "$test_dir/pid"
    equal "$(memories list --json | jq -r '.[] | "\(.id) \(.holder)"')" "$id null"
    $end
    [ $end = agent_kill ] || is_cleared || fail "the replica is left"
done
if has_ended; then fail "the replica has ended by itself"; fi
rm -r "$MEMORIES_STATE_DIR/agent" # it has no part in that
expect 0 memories delete one
on_day 0
wait_until 60 is_cleared
agent_stop
[ -s "$MEMORIES_STATE_DIR/memories.key" ] || fail "the key is gone"

echo "the jobs of a replica are paused"
cat >"$test_dir/workload" <<END
[ ! -e colour ] || grep -o '"paused": [a-z]*' "\$1/shipping/private/state.json" >$test_dir/seen
exec sleep infinity
END
deploy_one "exec sh $test_dir/workload %c" "prove_isolation: process" --set 'workload.jobs.mail={at: "@yearly", command: "true"}'
on_day 0
await_proof 1
equal "$(cat "$test_dir/seen")" '"paused": true'
agent_stop
expect 0 memories delete one

[ "$(cat /proc/self/setgroups)" = allow ] && command -v nft >/dev/null || skip_rest "setgroups is denied, or nft is not installed"
echo "unless it is told otherwise, a workload's replica has a network of its own, and joins nobody"
cat >"$test_dir/workload" <<END
[ ! -e colour ] || [ "\$(readlink /proc/self/ns/net)" != "$(readlink /proc/self/ns/net)" ] || exit
exec sleep infinity
END
expect 0 memories deploy "$test_dir/one.yaml" --name cache --set backup=null --set workload.health=null
deploy_one "exec sh $test_dir/workload" "keep: 1" --set 'network.join=[cache]'
on_day 0
await_proof 1
agent_stop
