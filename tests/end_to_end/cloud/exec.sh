#!/bin/sh
# exec.sh - memories exec, restart --service and status on simulated clouds: what ssh is told, that the far shell gets every word
# as it was, and what is said where nobody can log in
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
cloud_alone

# In the place of ssh and of the far sudo: the last argument is for a shell, the others are kept.
mkdir "$test_dir/bin" "$test_dir/home"
cat >"$test_dir/bin/ssh" <<'END'
#!/bin/sh
: >"$TOLD"
while [ $# -gt 1 ]; do echo "$1" >>"$TOLD"; shift; done
exec sh -c "$(printf '%s' "$1" | sed "s,/var/l[io][bg]/memories,$HOME,")"
END
printf '#!/bin/sh\n[ "$1 $2" = "-n --" ] && shift 2 && exec "$@"\n' >"$test_dir/bin/sudo"
# The workload keeps ending there, unless $TOLD.well exists. local/units_booted.sh and backup/booted.sh ask a real systemd.
cat >"$test_dir/bin/systemctl" <<'END'
#!/bin/sh
[ "$1" = show ] && [ -e "$TOLD.well" ] && exec printf '%s\n' MainPID=1 NRestarts=0 ActiveState=active SubState=running \
    'ExecMainStartTimestamp=Wed 2026-02-25 12:34:56 UTC'
case $1 in
list-units) echo "memories-workload.service loaded activating auto-restart memories: workload" ;;
show) printf '%s\n' MainPID=0 NRestarts=6 ExecMainCode=1 ExecMainStatus=3 ActiveState=activating SubState=auto-restart \
    'ExecMainStartTimestamp=Wed 2026-02-25 12:34:56 UTC' ;;
*) echo "$*" >>"$TOLD.units" ;;
esac
END
printf '#!/bin/sh\nseq -f "Scheduled restart job, restart counter is at %%g." 6\n' >"$test_dir/bin/journalctl"
echo "no such table" >"$test_dir/home/workload.log"
chmod +x "$test_dir"/bin/*
PATH=$test_dir/bin:$PATH
TOLD=$test_dir/told
export TOLD

# logs_in CLOUD KEY VALUE USER
logs_in() {
    "start_$1"
    cloud_config closed 'login_key: false'
    cloud_deploy 0 closed
    expect 1 memories exec closed -- true
    contains "$err" "the deployment has no login key"
    expect 1 memories restart closed --service workload
    contains "$err" "the deployment has no login key"
    expect 0 memories show closed
    contains "$out" "Status: starting" # as before
    cloud_gone closed

    cloud_config open "$2: $3"
    cloud_deploy 0 open
    # shellcheck disable=SC2016 # for nobody
    expect 7 memories exec open -- sh -c 'pwd; for word; do echo "<$word>"; done; exit 7' sh "it's" '$HOME `id`' '' 'a  b\' '*'
    equal "$out" "$HOME
<it's>
<\$HOME \`id\`>
<>
<a  b\\>
<*>"
    told=$(cat "$TOLD")
    address=$(memories show open --json | python3 -c 'import json, sys
print(next(r["outputs"]["address"] for r in json.load(sys.stdin)["resources"] if r.get("node")))')
    case $told in "-T
-o
ServerAliveInterval=60
-o
HostKeyAlias="*"
-l
$4
--
$address") ;; *) fail "$1: ssh was told $told" ;; esac
    equal "$(echo typed | memories exec open -i -- cat)" typed

    touch "$TOLD.well"
    expect 0 memories restart open --service workload
    contains "$(cat "$TOLD")" BatchMode=yes
    equal "$(cat "$TOLD.units")" "restart -- memories-workload.service"
    rm "$TOLD.units" "$TOLD.well"

    expect 1 memories status open --exit-code
    contains "$out" "Message: workload on node1 keeps exiting (exit 3, started 7 times)"
    contains "$out" "Last start of workload on node1: 2026-02-25T12:34:56Z"
    contains "$out" "no such table"
    contains "$(memories services open)" "degraded (0 of 1)"
    case $(cat "$TOLD") in *accept-new*) fail "status trusts a host key that it does not know" ;; esac
    cloud_gone open

    # A first deployment that does not work says why, and keeps its logs; or says why that is not known.
    asked='workload={command: [shop], ports: [8000], health: {path: /}}'
    expect 0 "$cloud_program" deploy --no-wait --name closed "$test_dir/closed.yaml" --set "$asked"
    expect 0 memories status closed
    contains "$err" "last log lines of the programs on node1 are unknown: can't log in to the nodes"
    cloud_gone closed
    expect 1 memories deploy "$test_dir/open.yaml" --set "$asked" --fault standalone:converge:1:failed
    contains "$err" "workload on node1 keeps exiting (exit 3, started 7 times)"
    contains "$(cat "$MEMORIES_STATE_DIR"/failed/standalone-"$1"-*.log)" "no such table"
}

logs_in aws key_name operator ubuntu
logs_in gcp ssh_keys '["operator:ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEMfDNW3aSmOYD6eTtT565qryzglGIegnKZ2MR82v1G5 a"]' operator
logs_in azure ssh_keys '["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEMfDNW3aSmOYD6eTtT565qryzglGIegnKZ2MR82v1G5 a"]' memories
