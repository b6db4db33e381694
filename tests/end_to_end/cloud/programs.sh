#!/bin/sh
# programs.sh - on a simulated cloud, deploy and update look by ssh whether a workload without a health check keeps running,
# and logs reads the files on the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone

# In the place of ssh and of the far sudo and systemd; local/units_booted.sh and backup/booted.sh ask real ones. Each login takes the
# first line of $FAR.script, of which the last one stays: the state of the node at that moment.
mkdir "$test_dir/bin" "$test_dir/far"
cat >"$test_dir/bin/ssh" <<'END'
#!/bin/sh
STATE=$(head -n 1 "$FAR.script")
export STATE
[ "$(wc -l <"$FAR.script")" -eq 1 ] || sed -i 1d "$FAR.script"
while [ $# -gt 1 ]; do echo "$1" >>"$FAR.told"; shift; done
case $STATE in
booting) echo "ssh: connection refused" >&2 && exit 255 ;;
unknown) echo "Host key verification failed." >&2 && exit 255 ;;
esac
exec sh -c "$(printf '%s' "$1" | sed "s,/var/l[io][bg]/memories,$FAR,")"
END
printf '#!/bin/sh\nshift 2 && exec "$@"\n' >"$test_dir/bin/sudo"
cat >"$test_dir/bin/systemctl" <<'END'
#!/bin/sh
started='ExecMainStartTimestamp=Wed 2026-02-25 12:34:56 UTC'
[ "$STATE ${2:-}" != "upgrading memories-workload.service" ] || STATE=failed
case $1/$STATE in
list-units/installing | list-units/stuck) echo memories-bootstrap.service ;;
list-units/upgrading) printf '%s\n' memories-workload.service memories-bootstrap.service ;;
list-units/*) echo memories-workload.service ;;
show/stuck) printf '%s\n' MainPID=0 NRestarts=0 ExecMainCode=1 ExecMainStatus=1 ActiveState=failed "$started" ;;
show/failed) printf '%s\n' MainPID=0 NRestarts=0 ExecMainCode=1 ExecMainStatus=5 ActiveState=failed "$started" ;;
show/cleaning) printf '%s\n' MainPID=0 NRestarts=0 ExecMainCode=1 ExecMainStatus=3 SubState=stop-post "$started" ;;
show/ending) printf '%s\n' MainPID=0 NRestarts=6 ExecMainCode=1 ExecMainStatus=3 SubState=auto-restart "$started" ;;
show/*) printf '%s\n' MainPID=1 NRestarts=0 ActiveState=active SubState=running "$started" ;;
esac
END
printf '#!/bin/sh\nseq -f "Scheduled restart job, restart counter is at %%g." 6\n' >"$test_dir/bin/journalctl"
chmod +x "$test_dir"/bin/*
export PATH="$test_dir/bin:$PATH" FAR="$test_dir/far"
# node_is STATE…
node_is() { printf '%s\n' "$@" >"$FAR.script"; }
echo "no such table" >"$FAR/workload.log"
echo "these packages can't be installed" >"$FAR/bootstrap.log"

start_aws
cloud_config shop 'key_name: operator'

echo "a program that keeps ending fails the deployment, and so does a node that can't be set up"
node_is booting installing cleaning ending
expect 1 memories deploy "$test_dir/shop.yaml" --name shop
contains "$err" "memories: workload on node1 keeps exiting (exit 3, started 7 times)"
contains "$err" "no such table"
cloud_is state '{}'
node_is stuck
expect 1 memories deploy "$test_dir/shop.yaml" --name shop
contains "$err" "memories: bootstrap on node1 has exited and will not be restarted (exit 1)"
contains "$err" "these packages can't be installed"

echo "with a health check that does not pass, the deployment fails before its time is over"
node_is failed
expect 1 memories deploy "$test_dir/shop.yaml" --name shop --set 'workload={command: [shop], ports: [8000], health: {path: /}}'
contains "$err" "memories: workload on node1 has exited and will not be restarted (exit 5)"

echo "in the background the new machine's key is learned too, and the program is waited for"
rm "$FAR.told"
node_is booting installing ending running
expect 0 "$cloud_program" deploy "$test_dir/shop.yaml" --name shop --no-wait
expect 0 memories resume shop
equal "$(cat "$FAR.script")" running
equal "$(grep -c StrictHostKeyChecking=accept-new "$FAR.told")" 4

echo "an update goes back"
before=$(memories export shop)
node_is failed failed running # the second login reads the last lines
expect 1 memories update shop --set 'workload.command=[shop]'
contains "$err" "workload on node1 has exited and will not be restarted (exit 5)"
contains "$err" "was rolled back to its last working configuration, and is healthy"
equal "$(memories export shop)" "$before"

echo "a program may fail while its package is being installed"
node_is upgrading upgrading running
expect 0 memories update shop --set 'workload.command=[shop]'
equal "$(cat "$FAR.script")" running

echo "where nobody gets in, that is said"
node_is unknown
expect 0 memories update shop --set 'workload.command=[sleep, 1d]'
contains "$err" "can't check that the programs keep running: memories can't log in to node1"
expect 1 memories logs shop
contains "$err" "Host key verification failed"
cloud_config closed 'login_key: false'
expect 0 memories deploy "$test_dir/closed.yaml" --name closed
contains "$err" "can't check that the programs keep running: can't log in to the nodes"
expect 1 memories logs closed
contains "$err" "the nodes' logs are not collected"
expect 0 memories delete closed

echo "logs that the cloud does not collect"
node_is running
printf 'one\n=2 two\nthree' >"$FAR/workload.log"
: >"$FAR/bootstrap.log"
mkfifo "$FAR/pipe.log"
expect 0 memories logs shop --lines 2
equal "$out" "node1 | ==> workload <==
node1 | =2 two
node1 | three"
expect 0 memories logs shop --node node1 --lines all
contains "$out" "==> workload <==
one"
echo other >"$FAR/other.log"
expect 0 memories logs shop --service other
equal "$out" "node1 | other"
for form in --json --json-lines; do
    expect 0 memories logs shop --service other $form
    equal "$out" '{"node":"node1","log":"other","line":"other"}'
done
rm "$FAR/other.log"
expect 1 memories logs shop --service other
contains "$err" 'no logs of a service "other"'
expect 1 memories logs shop --since -1h
contains "$err" "omit the options that require timestamps"

echo "they are followed over a lost connection, a rotation, and into a new log"
echo old >"$FAR/workload.log"
memories logs shop --node node1 --follow >"$test_dir/followed" 2>"$test_dir/warned" &
follows=$!
has_followed() { [ "$(cat "$test_dir/followed")" = "$(printf '%s\n' '==> workload <==' "$@")" ]; }
wait_until 30 has_followed old
node_is booting
wait_until 30 grep -q "the logs of node1 are omitted" "$test_dir/warned"
echo meanwhile >>"$FAR/workload.log"
node_is running
wait_until 30 has_followed old meanwhile
echo new >"$FAR/workload.log"
echo late >"$FAR/x.log"
wait_until 30 has_followed old meanwhile new '==> x <==' late
kill -TERM $follows
wait $follows
cloud_gone shop
