#!/bin/sh
# plugin_versions.sh - only `update` gives a deployment the design of another version of its topology
. "${srcdir:-.}/tests/env.sh"
command -v jq >/dev/null || skip "jq is not installed"
cd "$test_dir" || exit 1
mkdir plugins
: >plugins/suffix
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH
plugin=$test_dir/plugins/topology-idle.exec

# install_topology ['CONSTANT = VALUE'…]
install_topology() {
    install -m 755 "$srcdir/tests/end_to_end/commands/topology_idle.py" "$plugin"
    for line; do sed -i "s/^${line%% *} = .*/$line/" "$plugin"; done
}
# has_settings NODE TEXT
has_settings() { [ "$(memories exec idle --node "$1" -- cat settings | paste -s -d ' ')" = "$2" ]; }
recorded() { memories show idle --json | jq -r ".software.topology.$1"; }
journal() { python3 -c 'import sqlite3, sys
print(sqlite3.connect(sys.argv[1]).execute("SELECT max(sequence) FROM journal").fetchone())' "$MEMORIES_STATE_DIR/memories.db"; }
# changes_nothing CODE ARGUMENT…
changes_nothing() {
    operations=$(journal) exit_code=$1
    shift
    expect "$exit_code" memories "$@"
    equal "$(journal)" "$operations"
}

echo "the plugin is recorded, and keeps its own key with the name defaults"
install_topology
echo '{topology: idle, name: idle, config: {isolation: process, update: {watch_s: 0}, defaults: {colour: red}}}' >idle.yaml
expect 0 memories deploy idle.yaml
equal "$(recorded version)" 2.0.0
equal "$(recorded digest)" "sha256:$(sha256sum "$plugin" | cut -d ' ' -f 1)"

echo "a change in a file that the plugin reads"
printf b >plugins/suffix
changes_nothing 0 heal idle
: >plugins/suffix

echo "an older version is refused"
install_topology 'VERSION = "1.10.0"'
for command in heal start update; do
    changes_nothing 1 $command idle
    contains "$err" "was last configured by topology idle 2.0.0, but the installed version is 1.10.0"
done
changes_nothing 0 plan idle
contains "$err" "topology idle changes from 2.0.0 to 1.10.0, which needs --allow-downgrade"

echo "another build with the same number"
install_topology 'FORMAT = "edited"'
changes_nothing 0 heal idle

echo "a newer version with another format, and a default of one node"
install_topology 'VERSION = "3.0.0"' 'COUNT = 1'
changes_nothing 0 heal idle
expect 0 memories heal idle --node node3
wait_until 20 has_settings node3 "format=2.0.0 name=node3 peers=node1,node2,node3"

echo "a version that can't keep the design refuses"
install_topology 'VERSION = "3.0.0"' 'PEERS = "others"'
changes_nothing 1 scale idle --worker-nodes 4
contains "$err" "nodes[node1].bootstrap.files[%c/settings].content must change"
install_topology 'VERSION = "3.0.0"' 'PREFIX = "box"'
changes_nothing 1 heal idle
contains "$err" "would create a different set of nodes"

echo "new nodes get the recorded design"
install_topology 'VERSION = "3.0.0"' 'COUNT = 1'
expect 0 memories scale idle --worker-nodes 4
for node in node1 node4; do wait_until 20 has_settings $node "format=2.0.0 name=$node peers=node1,node2,node3,node4"; done
expect 0 memories scale idle --worker-nodes 1
wait_until 20 has_settings node1 "format=2.0.0 name=node1 peers=node1"
equal "$(recorded version)" 2.0.0

install_topology 'VERSION = "3.0.0"' 'KEY = "size"'
changes_nothing 1 heal idle
contains "$err" "install the version that set up the deployment (2.0.0)"

echo "update moves in both directions"
install_topology 'VERSION = "3.0.0"'
expect 0 memories update idle
contains "$err" "change topology idle: 2.0.0 -> 3.0.0; a rollback does not undo this"
wait_until 20 has_settings node1 "format=3.0.0 name=node1 peers=node1"
equal "$(recorded version)" 3.0.0
install_topology
expect 0 memories update idle --allow-downgrade
wait_until 20 has_settings node1 "format=2.0.0 name=node1 peers=node1"
changes_nothing 0 heal idle
