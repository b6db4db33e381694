#!/bin/sh
# accounts.sh - what runs on a machine is not root, has what it needs, and says so when it needs more
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

[ "$(id -u)" -eq 0 ] || skip "not root"
command -v systemd-nspawn >/dev/null || skip "systemd-nspawn is not installed (apt-get install systemd-container)"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"
can_isolate || skip "nodes can't have namespaces here: $why_not"
machine_root

in_machine() {
    first=$(pgrep -P "$(pgrep -P "$(pgrep -P "$(supervisor_pid node1)")")")
    nsenter --target "$first" --all "$@"
}

# ---- A service that needs a low port, a secret file, and what root has prepared ----

cat >"$test_dir/web.yaml" <<'CONFIG'
topology: standalone
provider: local
config:
  isolation: machine
  workload:
    files: [{path: "%c/key", content: hidden, mode: "0600"}, {path: "%d/given/file", content: given, mode: "0600"}]
    commands: [[sh, -c, "mkdir sub && echo root >sub/made"]]
    command:
      - sh
      - -c
      - |
        cat %c/key given/file && echo more >>sub/made && id -un >who && echo said >%l/own.log &&
        { [ ! -e greedy ] || touch /etc/mine; } && exec python3 -m http.server --bind %a 80
    ports: [80]
    health: {path: /who, start_period_s: 120} # well beyond the --timeout below, which has to end the wait
CONFIG
expect 0 memories deploy "$test_dir/web.yaml" --name web
id=$(id_in "$out")
machine_names "$id" >"$test_dir/names"
data=$MEMORIES_STATE_DIR/local/$id/nodes/node1/data
equal "$(cat "$data/who")" memories-workload
contains "$(cat "$data/../log/workload.log")" hiddengiven
equal "$(cat "$data/../log/own.log")" said
equal "$(in_machine stat -c %U:%a /var/lib/memories/sub/made /etc/memories/key /var/log/memories/workload.log | tr '\n' ' ')" \
    "memories-workload:644 memories-workload:600 root:644 "
equal "$(in_machine find /var/lib/memories ! -user memories-workload)" ""
in_machine systemd-analyze verify --man=no memories-workload.service >"$test_dir/verified" 2>&1 ||
    fail "systemd does not take the unit: $(cat "$test_dir/verified")"
exposure=$(in_machine systemd-analyze security --no-pager memories-workload.service | sed -n 's/.*exposure level.*: \([0-9]*\)\..*/\1/p')
[ "${exposure:-10}" -lt 6 ] || fail "systemd finds it exposed: $(in_machine systemd-analyze security memories-workload.service)"
expect 0 in_machine logrotate --debug /etc/logrotate.d/memories
case $out$err in *error*) fail "the logs are not rotated: $out$err" ;; esac

# Files are written again at each boot, by root.
expect 0 memories stop web
expect 0 memories start web
equal "$(cat "$data/sub/made")" "root
more
more"

# ---- One that has to be root says so ----

: >"$data/greedy"
in_machine systemctl restart memories-workload
tells() { memories logs web --lines 100 | finds 'memories: workload runs as memories-workload; if it has to be root, '; }
wait_until 60 tells
expect 1 memories resume web --timeout 10
contains "$err" "set user: root for a program that requires root"

# ---- Several accounts share the data, whoever has written them; one service is root ----

cat >"$test_dir/several.yaml" <<'CONFIG'
topology: standalone
provider: local
config:
  isolation: machine
  workload:
    files: [{path: "%c/key", content: hidden, mode: "0600"}]
    services:
      - {name: web, user: root, command: [sh, -c, "touch /etc/mine && id -un >who && exec python3 -m http.server --bind %a 80"]}
      - {name: Side.Car, command: [sh, -c, "cat %c/key && echo side >>sub/made && id -un >side && exec sleep infinity"]}
      - {name: third, user: games, command: [sh, -c, "until [ -s side ]; do sleep 0.1; done; cat %c/key && id -un >>side && exec sleep infinity"]}
    ports: [80]
    health: {path: /side}
CONFIG
expect 0 memories update web "$test_dir/several.yaml" --set update.watch_s=0
equal "$(cat "$data/who")" root
in_machine test -e /etc/mine || fail "root could not write"
has_shared() { [ "$(tr '\n' ' ' <"$data/side")" = "memories-side-car-24a7cabe games " ]; }
wait_until 60 has_shared
equal "$(tail -n 1 "$data/sub/made")" side

# ---- Changed commands run, and one that fails takes the update back ----

expect 0 memories update web --set 'workload.commands=[[sh, -c, "echo new >>commands"]]' \
    --set 'workload.files=[{path: "%c/key", content: hidden}, {path: "%c/new", content: a}]'
expect 1 memories update web --set 'workload.commands=[[sh, -c, "echo new >>commands"], ["false"]]' --set 'workload.files[1].path="%c/bad"'
contains "$err" "was rolled back to its last working configuration"
equal "$(cat "$data/commands")" new
equal "$(in_machine ls /etc/memories | xargs)" "key new"
expect 0 memories delete web
machine_is_clean "$test_dir/names"
