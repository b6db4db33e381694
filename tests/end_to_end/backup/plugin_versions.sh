#!/bin/sh
# plugin_versions.sh - `deploy --from` warns if a plugin has another version than the one that designed the original
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir"
mkdir -m 755 plugins
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH

# install_topology VERSION
install_topology() {
    cat >plugins/topology-idle.exec <<END
#!/usr/bin/python3
import memories_plugin as host

@host.slot
def plan(request):
    bootstrap = {"services": [{"name": "idle", "command": ["sleep", "infinity"]}]}
    host.spec(nodes=[{"name": "node1", "role": "member", "data": ["%d"], "bootstrap": bootstrap}])

host.main({"summary": "a node that waits", "data_are_files": True}, version="$1", licence="MIT")
END
    chmod 755 plugins/topology-idle.exec
}

install_topology 2.0.0
echo '{topology: idle, name: one, config: {isolation: process}}' >one.yaml
expect 0 memories deploy one.yaml

echo "the backup has the version of the design, and not the installed one"
install_topology 3.0.0
expect 0 memories backup one one.backup
expect 0 memories delete one --yes
expect 0 memories deploy --from one.backup
contains "$err" "set up by topology idle 2.0.0, but version 3.0.0 is installed"
echo "$err" | lacks "by provider"
expect 0 memories delete one --yes

install_topology 2.0.0
expect 0 memories deploy --from one.backup
echo "$err" | lacks "is installed"
expect 0 memories delete one --yes
