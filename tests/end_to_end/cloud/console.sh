#!/bin/sh
# console.sh - nodes that do not come up show their serial consoles before they are deleted, on each simulated cloud
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
cloud_alone
export MEMORIES_CONSISTENT_AFTER_S=1

shows() { cloud_steer settings '{"console": "'"$1"'"}'; }
booted='[\u001b[0;32m OK \u001b[0m]\tStarted\r\n\r\n[ 9.1] memories: apt-get\u0007\u0000\u009b failed\r\nhost key\r\nlogin:'

# waits_in_vain NAME [OPTION…]: its nodes never answer. A busy machine may need a second try to get to the wait.
waits_in_vain() {
    waited=$1
    shift
    for seconds in 1 4 16; do
        cloud_forget
        expect 1 memories resume "$waited" --timeout "$seconds" "$@"
        case $out$err in *"did not become healthy within"*) break ;; esac
    done
}

nodes_of() { printf '{topology: %s, provider: %s, config: {region: %s, %s}}' "$1" "$cloud_name" "$cloud_region" "$2"; }

# reads_by ACTION: leaves the deployment `one`
reads_by() {
    nodes_of standalone '' >"$test_dir/one.yaml"
    cloud_deploy 0 one
    prints_nothing memories logs one --console
    shows "$booted"
    expect 0 memories logs one --console
    equal "$out" "$(printf 'node1/console | %s\n' '[ OK ] Started' '[ 9.1] memories: apt-get failed' 'host key' login:)"
    expect 0 memories logs one --console --lines 1 --json
    contains "$out" '"node":"node1","log":"console","line":"login:"}'
    echo "$out" | lacks 'host key'

    waits_in_vain one
    equal "$(echo "$err" | matching 'console of')" "memories: note: console of node1: [ 9.1] memories: apt-get failed"
    contains "$err" "or without ssh: memories logs"
    echo "$err" | lacks 'do not run as root'
    cloud_steer faults '[{"action": "'"$1"'", "kind": "refuse"}]'
    waits_in_vain one
    contains "$err" "note: can't read the console of node1: "
    contains "$err" "did not become healthy within"
}

start_gcp
reads_by instances.getSerialPortOutput
expect 2 memories logs one --console --follow
cloud_gone one

start_azure
reads_by virtualMachines.retrieveBootDiagnosticsData
cloud_steer faults '[{"action": "blob", "kind": "refuse"}]'
expect 1 memories logs one --console --verbose --trace-plugin azure
contains "$err" "can't download the serial log"
contains "$err" serialconsole.log
echo "$out$err" | lacks signature-
cloud_gone one

start_aws
reads_by GetConsoleOutput
# A type without Nitro, a rate limit, a byte that is not UTF-8, and an escape sequence that is cut off.
cloud_steer faults '[{"action": "GetConsoleOutput", "kind": "throttle"},
    {"action": "GetConsoleOutput", "kind": "error", "code": "UnsupportedOperation", "status": 400}]'
shows 'a\udcffb\u001b[1'
expect 0 memories logs one --console
equal "$out" "$(printf 'node1/console | a\357\277\275b')"
cloud_is '["Latest" in one["parameters"] for one in requests[-2:]]' '[True, False]'
cloud_gone one

# Without a line of the bootstrap the last ones are shown, of three nodes at most.
shows "$(seq -s '\n' 25)"
nodes_of swarmed 'swarm: {manager_nodes: 1, worker_nodes: 4}' >"$test_dir/five.yaml"
cloud_deploy 0 five
waits_in_vain five --json
cloud_is 'calls.count("GetConsoleOutput")' 3
equal "$(echo "$err" | matching '"operation":"console"' | sed -n 's/.*console of manager-1: \([0-9]*\).*/\1/p')" "$(seq 6 25)"
cloud_gone five

# Without a health check only the dead address tells of it.
shows "$booted"
nodes_of standalone 'workload: {command: [sleep, infinity], ports: [8080]}' >"$test_dir/dead.yaml"
cloud_deploy 0 dead
ends_degraded() { memories resume dead --timeout 3 >"$test_dir/dead.log" 2>&1; }
wait_until 60 ends_degraded
contains "$(cat "$test_dir/dead.log")" "console of node1: [ 9.1] memories: apt-get failed"
memories status dead --json | finds '"healthy": *null'
memories events dead | finds 'running.*degraded: .*:8080 accepts no connections'
expect 1 memories wait dead --timeout 1
contains "$err" "its status is degraded"
cloud_gone dead

# A first deployment is deleted only afterwards.
shows "$booted"
for seconds in 3 12 48; do
    cloud_forget
    expect 1 memories deploy "$test_dir/one.yaml" --timeout "$seconds"
    case $err in *"did not become healthy within"*) break ;; esac
done
contains "$err" "console of node1: [ 9.1] memories: apt-get failed"
cloud_is 'calls.index("GetConsoleOutput") < calls.index("TerminateInstances"), state' '(True, {})'
