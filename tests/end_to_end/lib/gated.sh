# gated.sh - deployments that work only once the file $gate exists, so that commands wait as long as a test wants; sourced
# shellcheck shell=sh disable=SC2154 # $test_dir is the test's

command -v python3 >/dev/null || skip "python3 is not here to be a workload"

gate=$test_dir/gate
cat >"$test_dir/workload" <<'END'
until [ -e "$1" ]; do sleep 0.2; done
exec python3 -Sc 'import socket, sys
listener = socket.create_server((sys.argv[1], 8080))
while True: listener.accept()[0].close()' "$2"
END

# gated NAME HEALING - writes the configuration $test_dir/NAME.yaml
gated() {
    cat >"$test_dir/$1.yaml" <<END
{topology: standalone, provider: local, config: {isolation: process, healing: $2,
 workload: {command: [sh, "$test_dir/workload", "$gate", "%a"], ports: [8080], health: {}}}}
END
}

# switch_off NAME - as a shutdown does
switch_off() { kill "$(supervisor "$(id_of "$1")" node1)"; }
