#!/bin/sh
# space.sh - on a small disk of its own: `status` has the free space and warns, and the agent tells once, also of an alert
if [ -z "${IS_IN_NAMESPACE:-}" ] && unshare --map-root-user --mount true 2>/dev/null; then
    IS_IN_NAMESPACE=1 exec unshare --map-root-user --mount sh "$0"
fi
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

disk="$test_dir/small disk"
mkdir "$disk"
[ -n "${IS_IN_NAMESPACE:-}" ] || skip "there are no mount namespaces"
mount -t tmpfs -o size=100m,nr_inodes=1000 tmpfs "$disk" || skip "no small file system can be mounted"
. "$srcdir/tests/end_to_end/lib/inbox.sh"
unmount_disk() {
    delete_deployments # their state is on the disk
    umount --lazy "$disk"
}
at_exit unmount_disk
MEMORIES_STATE_DIR=$disk/state

cat >"$test_dir/web.yaml" <<END
topology: standalone
provider: local
config:
  isolation: process
  workload: {command: [sleep, '1000']}
  notify: {webhook: '$inbox_url/web'}
  monitoring: {alerts: [{type: space, threshold: 60, duration: 60}]}
END
echo "an alert on disk traffic that looks like one on space"
expect 0 memories plan "$test_dir/web.yaml" --set 'monitoring.alerts=[{type: disk, threshold: 90}]'
contains "$out$err" 'type: space'
expect 0 memories plan "$test_dir/web.yaml" --set 'monitoring.alerts=[{type: disk, threshold: 9000}]'
echo "$out$err" | lacks 'type: space'
expect 3 memories validate "$test_dir/web.yaml" --set 'monitoring.alerts=[{type: space, threshold: 101}]'

expect 0 memories deploy "$test_dir/web.yaml" --name web
node=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/node1)
lacks '"space"' <"$node/node.json"

# space MEMBER: of the status's only entry
space() { memories status web --json | python3 -c 'import json, sys; one, = json.load(sys.stdin)["space"]; print(one.get(sys.argv[1]))' "$1"; }
# fill_to PERCENT, by somebody else's directory
other=$disk/$(printf 'theirs\033[2J\n\302\233x')
mkdir "$other"
fill_to() {
    size=$(stat -c %s "$other/ballast" 2>/dev/null || echo 0)
    size=$((size + ($1 * 1024 - 512 - $(df -k --output=used "$disk" | tail -n 1)) * 1024))
    truncate -s "<$size" "$other/ballast"
    fallocate -l "$size" "$other/ballast"
}

echo "below the limit"
fallocate -l 20M "$node/data/uploads"
fill_to 84
equal "$(space node) $(space path) $(space size_bytes) $(space used_percent) $(space usage)" "node1 $disk 104857600 84 None"
expect 0 memories status web
echo "$out" | finds "^node1  *$disk is 84 % full, with 16\.. MiB of 100.0 MiB free"
contains "$out" "Alert: disk space of node1: $disk is 84 % full"
echo "$out" | lacks "low disk space"

echo "the figures are those of df, but no program has to run for them"
mkdir "$test_dir/bin"
printf '#!/bin/sh\nexit 1\n' >"$test_dir/bin/df"
chmod +x "$test_dir/bin/df"
PATH=$test_dir/bin:$PATH memories status web --json >"$test_dir/status.json"
equal "$(python3 -c 'import json, sys
status = json.load(sys.stdin)
print(status["space"][0].get("free_bytes", 0) >> 20, status["node_memory"][0]["size_bytes"] >> 10)' <"$test_dir/status.json")" \
    "$(($(df -k --output=avail "$disk" | tail -n 1) >> 10)) $(awk '$1 == "MemTotal:" { print $2 }' /proc/meminfo)"

# The available memory changes all the time, so the command gets a constant copy of the kernel's figures.
printf 'MemTotal: 4000 kB\nMemFree: 1000 kB\nMemAvailable: 3000 kB\n' >"$test_dir/meminfo"
# shellcheck disable=SC2016 # for the inner shell
PATH=$test_dir/bin:$PATH unshare --mount sh -c 'mount --bind "$1" /proc/meminfo && memories status web --json' \
    sh "$test_dir/meminfo" >"$test_dir/status.json"
finds '"size_bytes":4096000,"available_bytes":3072000}' <"$test_dir/status.json"

echo "from the limit on"
fill_to 85
expect 0 memories status web --exit-code
contains "$out" "Warning: low disk space on node1: $disk is 85 % full"
space usage | finds "^$disk/theirs?\[2J???x [0-9]*MiB, data 2[01]MiB"
MEMORIES_SPACE_ENOUGH_MIB=10 memories status web | lacks "low disk space"

echo "a search that hangs, as on NFS, or that is cut off"
# with_tool NAME LINE: the status, where that line runs before the tool
with_tool() {
    rm -f "$test_dir"/bin/* "$node"/config/.usage-*
    printf '#!/bin/sh\n%s\nexec %s "$@"\n' "$2" "$(command -v "$1")" >"$test_dir/bin/$1"
    chmod +x "$test_dir/bin/$1"
    PATH=$test_dir/bin:$PATH memories status web
}
# shellcheck disable=SC2016 # for the tools
{
    with_tool find '[ "$1" != /home ] || exec sleep 60' | finds "low disk space.*usage on .*: the rest"
    with_tool stat '[ "$2" != %d ] || kill $PPID' | finds "low disk space.*usage on .*: unknown"
}

echo "the agent tells once, and repairs nothing"
agent_clock 600
agent_start
wait_until 30 notices_are web space begun
wait_until 30 notices_are web alerts/space/60/60 begun
contains "$(cat "$inbox/web")" "data 2"
fill_to 50
wait_until 30 notices_are web space "begun over"
wait_until 30 notices_are web alerts/space/60/60 "begun over"
fill_to 90
wait_until 30 notices_are web space "begun over begun"
# The end of an alert takes several passes, and so shows that the agent has seen the disk below the limit.
expect 0 memories update web --set 'monitoring.alerts=[{type: space, threshold: 87, duration: 60}]'
wait_until 30 notices_are web alerts/space/87/60 begun
fill_to 83
wait_until 30 notices_are web alerts/space/87/60 "begun over"
notices_are web space "begun over begun"
fill_to 75
wait_until 30 notices_are web space "begun over begun over"
agent_stop
memories events web | lacks -i 'restarting\|healing'

echo "inodes"
rm "$other/ballast"
mkdir "$disk/sessions"
(cd "$disk/sessions" && seq 600 | xargs touch)
expect 0 memories status web
contains "$out" "$disk is $(df --output=ipcent "$disk" | tr -dc 0-9) % full (inodes)"
echo "$out" | lacks "low disk space"
(cd "$disk/sessions" && seq 850 | xargs touch)
expect 0 memories status web
contains "$out" "% full (inodes)"
contains "$out" "$disk/sessions 851 files"
rm -r "$disk/sessions"

echo "where it takes a login to each node, that is made now and then"
expect 0 memories delete web
echo "{topology: fake, provider: fake, config: {fake_nodes: 5, notify: {webhook: '$inbox_url/many'}}}" >"$test_dir/many.yaml"
expect 0 memories deploy "$test_dir/many.yaml" --name many
fill_to 90
cd "$disk" # where the fake nodes run their commands
equal "$(memories status many | matching -c "^node.  *$disk is 9. % full")" 5
agent_start
wait_until 30 notices_are many space begun
agent_stop
cd "$test_dir" # another login would measure another disk
expect 0 memories status many
equal "$(echo "$out" | matching -c "^node.  *$disk is 9. % full")" 5
equal "$(echo "$out" | matching -c "low disk space on node1, node2, node3")" 1
expect 0 memories delete many
prints_nothing ls "$MEMORIES_STATE_DIR/warnings"
