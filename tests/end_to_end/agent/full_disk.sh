#!/bin/sh
# full_disk.sh - the agent tells of a disk that fills up, and tells everything once while it is full
if [ -z "${IS_IN_NAMESPACE:-}" ] && unshare --map-root-user --mount true 2>/dev/null; then
    IS_IN_NAMESPACE=1 exec unshare --map-root-user --mount sh "$0"
fi
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

disk=$test_dir/disk
mkdir "$disk"
[ -n "${IS_IN_NAMESPACE:-}" ] && mount -t tmpfs -o size=128m tmpfs "$disk" || skip "no small file system can be mounted"
. "$srcdir/tests/end_to_end/lib/inbox.sh"
unmount_disk() { umount --lazy "$disk"; }
at_exit unmount_disk
MEMORIES_STATE_DIR=$disk/state

echo "{topology: fake, provider: fake, config: {notify: {webhook: '$inbox_url/web'}}}" >"$test_dir/web.yaml"
expect 0 memories deploy "$test_dir/web.yaml" --name web
objects=$(echo "$MEMORIES_STATE_DIR"/fake/*.json)
mv "$objects" "$test_dir/objects"
echo damaged >"$objects"
agent_clock 600
agent_start
fill() { cat /dev/zero >>"$disk/ballast" 2>/dev/null || :; }

# The second incident is that of the status, which the damage keeps from being known.
fill
wait_until 20 notices_are web 'disk|health/unknown' "begun begun"
contains "$(cat "$inbox/web")" "the disk of $disk/state is nearly full: "

# Who is added now hears of both, so the agent has then seen all that it could have told again.
agent_kill
fill
agent_start --mail root
wait_until 20 mails_are root "problem: the disk" 1
wait_until 20 mails_are root "problem: the deployment's status" 1
rm "$disk/ballast"
mv "$test_dir/objects" "$objects.new"
mv "$objects.new" "$objects"
wait_until 20 notices_are web 'disk|health/unknown' "begun begun over over"
wait_until 20 events_have web "over after"
equal "$(memories events web | grep -c "problem: the deployment's status")" 1

# A node here is not healed on a full disk, although that is due long before it is told of; but as soon as there is room.
agent_stop
mv "$MEMORIES_STATE_DIR/fake" "$test_dir/fake" # this provider writes even to look
ln -s "$test_dir/fake" "$MEMORIES_STATE_DIR/fake"
expect 0 memories update web --set healing.after=1m --set fake_nodes=2
python3 -c 'import json, sys
cloud = json.load(open(sys.argv[1]))
cloud["objects"] = {id: one for id, one in cloud["objects"].items() if one["key"] != "node/node1"}
json.dump(cloud, open(sys.argv[1], "w"))' "$objects"
fill
agent_start
wait_until 20 notices_are web health/unwell begun
if agent_has_logged replacing; then fail "a node is replaced on a full disk"; fi
rm "$disk/ballast"
wait_until 20 notices_are web health/unwell "begun over"
agent_has_logged "done: replacing node1" || fail "the node is not replaced"
agent_stop
