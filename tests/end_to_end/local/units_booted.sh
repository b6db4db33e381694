#!/bin/sh
# units_booted.sh - deploy, update and status say why a service is not well that the real systemd of a local machine runs
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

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
      - {name: ends, command: [sh, -c, 'test -e broken || exec sleep 100001; echo "no such table"; sleep 2; exit 3']}
      - {name: stays, command: [sleep, "100002"]}
END
id=shop
ending='workload.services[0].command=[sh, -c, "echo no such file; sleep 0.3; exit 4"]'
expect 1 memories deploy "$test_dir/shop.yaml" --name $id --set "$ending"
contains "$err" "ends on node1 keeps exiting (exit 4, started"
contains "$err" "no such file"

expect 0 memories deploy "$test_dir/shop.yaml" --name $id
before=$(memories export $id)
expect 1 memories update $id --set "$ending"
contains "$err" "ends on node1 keeps exiting (exit 4, started"
contains "$err" "was rolled back to its last working configuration, and is healthy"
equal "$(memories export $id)" "$before"

# A program may end a few times at first.
# shellcheck disable=SC2016 # for the shell there
expect 0 memories update $id --set 'workload.services[1].command=[sh, -c, "echo >>tries; [ $(wc -l <tries) -gt 5 ] && exec sleep 100002"]'

expect 0 memories exec $id -- sh -c 'touch broken && systemctl restart memories-ends.service'
troubled='[(p["name"], p["exit"], p["last_lines"] and p["last_lines"].splitlines()[-1]) for p in d.get("programs", [])]'
wait_until 60 holds "$troubled == [('ends', 'exit 3', 'no such table')] and d['programs'][0]['restarts'] > 2" status
expect 1 memories status $id --exit-code
contains "$out" "ends on node1 keeps exiting (exit 3, started"
contains "$out" "Last start of ends on node1: 20"

expect 0 memories exec $id -- rm broken
wait_until 60 is_running

expect 0 memories exec $id -- systemctl kill --signal STOP memories-stays.service
wait_until 60 holds 'd["message"] == "stays on node1 is suspended by a signal"' status
