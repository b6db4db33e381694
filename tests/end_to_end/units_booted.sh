#!/bin/sh
# units_booted.sh - status says why a service is not well that the real systemd of a local machine runs
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/swarm.sh"

[ "$(id -u)" -eq 0 ] || skip "not root"
command -v systemd-nspawn >/dev/null || skip "systemd-nspawn is not installed (apt-get install systemd-container)"
machine_root

cat >"$test_dir/shop.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: machine
  workload:
    services:
      - {name: ends, command: [sh, -c, 'test -e mended && exec sleep 100001; echo "no such table"; sleep 2; exit 3']}
      - {name: stays, command: [sleep, "100002"]}
END
id=shop
expect 0 memories deploy "$test_dir/shop.yaml" --name $id
troubled='[(p["name"], p["exit"], p["last_lines"] and p["last_lines"].splitlines()[-1]) for p in d.get("programs", [])]'
wait_until 60 holds "$troubled == [('ends', 'exit 3', 'no such table')] and d['programs'][0]['restarts'] > 2" status
expect 1 memories status $id --exit-code
contains "$out" "ends on node1 keeps ending (exit 3, started"
contains "$out" "Last start of ends on node1: 20"

expect 0 memories exec $id -- touch mended
wait_until 60 is_running

expect 0 memories exec $id -- systemctl kill --signal STOP memories-stays.service
wait_until 60 holds 'd["message"] == "stays on node1 does nothing: a signal has halted it"' status
