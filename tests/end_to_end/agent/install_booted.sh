#!/bin/sh
# install_booted.sh - the agent's units under a real systemd, in a machine that reboots: one for root and one for a user
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

command -v systemd-nspawn >/dev/null || skip "systemd-nspawn is not installed (apt-get install systemd-container)"
can_isolate || skip "nodes can't have namespaces here: $why_not"
machine_root

echo '{topology: standalone, provider: local, config: {isolation: machine, workload: {command: [sleep, infinity]}}}' \
    >"$test_dir/host.yaml"
expect 0 memories deploy "$test_dir/host.yaml" --name host

# ---- This build goes into the machine, with nft and the libraries that it lacks ----

top='/opt/memories 100%'
mkdir -p "$test_dir/build/bin" "$test_dir/build/lib" "$test_dir/build/plugins"
cp "$builddir/cli/.libs/memories" "$libexec/memories-agent" "$libexec/memories-node" "$(command -v nft)" "$test_dir/build/bin"
cp "$builddir/plugins/providers/local/.libs/provider-local.so" \
    "$builddir/plugins/topologies/standalone/.libs/topology-standalone.so" "$test_dir/build/plugins"
for library in $(ldd "$test_dir"/build/*/* | awk '$2 == "=>" { print $3 }' | sort -u); do
    [ -e "$MEMORIES_MACHINE_ROOT$library" ] || cp "$library" "$test_dir/build/lib"
done
tar -C "$test_dir/build" -c . | memories exec host -i -- sh -c "mkdir '$top' && tar -C '$top' -x && chmod -R a+rX '$top' &&
    ln -s '$top/bin/nft' /usr/sbin && echo '$top/lib' >/etc/ld.so.conf.d/build.conf && ldconfig" ||
    fail "can't copy the build"

# as USER SCRIPT - runs it there, with $unit as the name of that user's unit and `manager` as its systemctl
as() {
    memories exec host -- runuser -u "$1" -- sh -ec "
        cd
        export PATH='$top/bin':/usr/sbin:/usr/bin MEMORIES_PLUGIN_PATH='$top/plugins'
        export MEMORIES_LIBEXEC_DIR='$top/bin'
        if [ $1 = root ]; then
            manager() { systemctl \"\$@\"; }
            unit=memories-agent.service
        else
            export XDG_RUNTIME_DIR=/run/user/\$(id -u) MEMORIES_STATE_DIR=\$HOME/'my \"50%\" \${HOME} state'
            manager() { systemctl --user \"\$@\"; }
            unit=\$(ls .config/systemd/user 2>/dev/null | grep -x 'memories-agent-.*[.]service' || :)
        fi
        $2" </dev/null
}
as root 'memories version' || skip "programs of this system do not run in Debian 12"

show_logs() {
    [ "$test_status" = 0 ] || as root 'journalctl --boot --lines=40; systemctl list-jobs; systemctl status $unit || :; memories list' || memories logs host --lines 40
}
at_exit show_logs

# The machine has no pam_systemd, which would give the user's manager this variable.
expect 0 as root 'useradd --create-home ann
    mkdir /etc/systemd/system/user@.service.d
    printf "[Service]\nPAMName=\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\n" >/etc/systemd/system/user@.service.d/pam.conf
    systemctl daemon-reload'
expect 1 as ann 'memories agent --install'
contains "$err" "this user's systemd does not respond"
expect 0 as root 'loginctl enable-linger ann && systemctl start user@$(id -u ann)'

# deploy USER NAME CONFIG [WORKLOAD]
deploy() {
    workload=${4:-command: [sleep, infinity]}
    expect 0 as "$1" "echo '{topology: standalone, provider: local, config: {$3, workload: {$workload}}}' >$2.yaml
        memories deploy $2.yaml --name $2"
}
is_listed() { as "$1" 'memories list --json' | grep -v '"holder"' | finds "\"name\":\"$2\",[^}]*\"status\":\"$3\""; }
property() { as "$1" "manager show --value --property=$2 \$unit"; }
supervisors() { as root 'pgrep -x memories-node' | paste -sd ' '; }

# `web` joins `cache`, and is the older one, so it is started first.
deploy root web 'isolation: namespace'
deploy root cache 'isolation: namespace' 'command: [python3, -m, http.server, "8080"], ports: [8080], health: {path: /}'
expect 0 as root 'memories update web --set network.join=[cache]'
deploy root resting 'isolation: process'
deploy ann plain 'healing: false'
expect 0 as root 'memories stop resting'

# ---- Installing ----

expect 1 as root 'mkdir /etc/memories && echo MEMORIES_AGENT_CLOCK=wrong >/etc/memories/memories-agent.env
    memories agent --install'
contains "$err" "the agent failed to start in its systemd unit: "
contains "$err" "Nothing is installed."
equal "$(as root 'rm -r /etc/memories; find /etc/systemd -name "memories-agent*"; systemctl --no-legend --failed')" ""

for user in root ann; do
    expect 0 as $user 'AWS_PROFILE="a \"b\" \$c %d \\" AWS_SESSION_TOKEN=hush memories agent --install'
    equal "$(property $user ActiveState) $(property $user UnitFileState)" "active enabled"
    file=$(echo "$err" | sed -n 's/.*NAME=VALUE to \(.*\), with mode.*/\1/p')
    expect 0 as $user "mkdir -p '${file%/*}' && echo AWS_SESSION_TOKEN=given >'$file' && manager restart \$unit"
    expect 0 as root "cat /proc/$(property $user MainPID)/environ | tr '\\0' '\\n'"
    contains "$out" 'AWS_PROFILE=a "b" $c %d \'
    contains "$out" AWS_SESSION_TOKEN=given
    expect 5 as $user 'memories agent' # so it has the same state directory
    expect 0 as $user 'memories agent --install'
    contains "$out" Replaced
done
expect 0 as root 'systemd-analyze verify --man=no $unit'
equal "$out$err" ""

# ---- A reboot ----

# As a node, the machine would remove units named memories-* that are not its services.
expect 0 as root 'touch /etc/cloud/cloud-init.disabled'
expect 0 memories restart host
wait_until 60 is_listed root web running
wait_until 60 is_listed root cache running
wait_until 60 is_listed ann plain running
is_listed root resting stopped || fail "a person has stopped it"
expect 0 as ann 'memories events plain'
contains "$out" "starting the nodes, which were running before this machine was restarted"
expect 0 as root 'memories exec web -- curl -fsS --max-time 30 http://cache:8080/'

# ---- The nodes outlive the agent that has started them ----

nodes=$(supervisors)
expect 0 as ann 'cat /proc/$(pgrep -U ann -x memories-node | head -n 1)/cgroup'
contains "$out" memories-agent-
has_another_agent() { [ "$(property "$1" ActiveState)" = active ] && [ "$(property "$1" MainPID)" != "$2" ]; }
for user in root ann; do
    agent=$(property $user MainPID)
    expect 0 as $user "kill -KILL $agent"
    wait_until 30 has_another_agent $user "$agent"
    expect 0 as $user 'manager restart $unit && manager stop $unit && manager start $unit'
    agent=$(property $user MainPID)
    expect 0 as $user 'memories agent --uninstall'
    expect 1 as $user "test -e /proc/$agent"
done
equal "$(as root 'find /etc/systemd /home/ann/.config/systemd -name "memories-agent*"')" ""
equal "$(supervisors)" "$nodes"
is_listed root web running && is_listed ann plain running || fail "a deployment does not run"

# With the nodes still in what was its cgroup, a unit can be installed again.
expect 0 as ann 'memories agent --install && memories agent --uninstall'
equal "$(supervisors)" "$nodes"
