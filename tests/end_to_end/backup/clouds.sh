#!/bin/sh
# clouds.sh - what a standalone node on a simulated cloud holds in a file, and back: through ssh, with its services off
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
cloud_alone
[ -x "$builddir/tests/end_to_end/memories-crash" ] || skip "memories-crash is not built"

# In the place of ssh, and of the far sudo and systemctl: the last argument is for a shell, whose /var/lib/memories is $FAR.
mkdir "$test_dir/bin" "$test_dir/far.bin" "$test_dir/home"
cat >"$test_dir/bin/ssh" <<'END'
#!/bin/sh
case $* in *list-units*) echo "workload running 0 0 1767225600 60" && exit ;; esac # for units.sh, see cloud/programs.sh
: >"$TOLD"
while [ $# -gt 1 ]; do echo "$1" >>"$TOLD"; shift; done
if [ -e "$FAR.closed" ]; then
    # It may be open again after some attempts.
    if [ -s "$FAR.closed" ]; then sed -i '$d' "$FAR.closed"; [ -s "$FAR.closed" ] || rm "$FAR.closed"; fi
    cat "$FAR.denied" >&2 2>/dev/null || echo "ssh: connection refused" >&2
    exit 255
fi
if [ -e "$FAR.last_phase" ]; then
    phase=$(sqlite3 "$MEMORIES_STATE_DIR/memories.db" "SELECT membership ->> '$.restoring.phase' FROM deployments")
    if [ "$phase" = "$(cat "$FAR.last_phase")" ]; then kill -KILL $PPID; exit; fi
fi
case $1 in
*tar*--create*) # the data are being read
    if [ -e "$FAR.kills" ]; then rm "$FAR.kills"; kill -KILL $PPID; exit; fi
    if [ -e "$FAR.closes" ]; then mv "$FAR.closes" "$FAR.closed"; exit 255; fi
    ;;
esac
PATH=$FAR.bin:$PATH exec sh -c "$(printf '%s' "$1" | sed "s,/var/lib/memories,$FAR,; s,/etc/systemd/system,$FAR.units,; s,=/run/,=$FAR.run.,")"
END
printf '#!/bin/sh\n[ "$1 $2" = "-n --" ] && shift 2 && exec "$@"\n' >"$test_dir/bin/sudo"
# The workload writes down what it finds, unless its unit is held. With data that it can't work with it ends again and again, which
# the start of its unit does not tell.
cat >"$test_dir/bin/systemctl" <<'END'
#!/bin/sh
[ "$*" != "start memories-bootstrap.service" ] || rm -f "$FAR.booting"
[ ! -e "$FAR.booting" ] || exit 5
case $* in
"restart memories-bootstrap.service")
    [ ! -e "$FAR.stuck" ] || exit 1
    if [ -e "$FAR.units/memories-.service.d/held.conf" ]; then echo held >>"$FAR.log"; exit; fi
    echo "started with $(cat "$FAR/colour")" >>"$FAR.log"
    ;;
"stop "*) echo stopped >>"$FAR.log" ;;
"show "*) printf 'Id=memories-workload.service\nActiveState=active\nNRestarts=%d\n' "$(wc -l <"$FAR.restarts")" ;;
esac
END
# Time goes by there without anybody waiting for it.
cat >"$test_dir/far.bin/sleep" <<'END'
#!/bin/sh
[ ! -e "$FAR/broken" ] || echo ended >>"$FAR.restarts"
[ ! -e "$FAR.fails" ] || touch "$FAR.closed"
END
chmod +x "$test_dir/bin/ssh" "$test_dir/bin/sudo" "$test_dir/bin/systemctl" "$test_dir/far.bin/sleep"
PATH=$test_dir/bin:$PATH
export TOLD="$test_dir/told" FAR="$test_dir/far"
touch "$FAR.restarts"

backup=$test_dir/far.backup
# log LINE… - what the workload has gone through since the last look; nothing is left
log() {
    equal "$(cat "$FAR.log")" "$(printf '%s\n' "$@")"
    rm "$FAR.log"
    left
}
left() {
    equal "$(ls -A "$FAR.units" "$MEMORIES_STATE_DIR/restores")" "$FAR.units:

$MEMORIES_STATE_DIR/restores:"
    [ ! -e "$FAR/.memories-restore" ] || fail "there are $(ls -A "$FAR/.memories-restore")"
}

# there_and_back CLOUD KEY
there_and_back() {
    echo "$1"
    "start_$1"
    rm -rf "$FAR" "$FAR.log"
    mkdir -p "$FAR" "$FAR.units" "$MEMORIES_STATE_DIR/restores"
    echo green >"$FAR/colour"
    cloud_config far "$2"
    cloud_deploy 0 far
    expect 0 "$cloud_program" backup far "$backup"
    log stopped "started with green"
    contains "$(cat "$TOLD")" BatchMode=yes
    echo red >"$FAR/colour"
    echo new >"$FAR/other"
    expect 0 "$cloud_program" restore far "$backup"
    log stopped "started with green"
    equal "$(LC_ALL=C ls -A "$FAR" | tr '\n' ' ')" ".memories-lineage colour "
}

there_and_back gcp 'ssh_keys: ["operator:ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEMfDNW3aSmOYD6eTtT565qryzglGIegnKZ2MR82v1G5 a"]'
cloud_gone far
there_and_back azure 'ssh_keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEMfDNW3aSmOYD6eTtT565qryzglGIegnKZ2MR82v1G5 a"]'
cloud_gone far
there_and_back aws 'key_name: operator'

echo "data that do not work make room for the former ones"
touch "$FAR/broken"
expect 0 tar --create --file="$test_dir/body" --directory "$FAR" .
rm "$FAR/broken"
python3 - "$backup" "$test_dir" <<'END'
import hashlib, sys
head = open(sys.argv[1], "rb").read().split(b"\n", 2)[1] + b"\n"
body = open(sys.argv[2] + "/body", "rb").read()
digest = hashlib.sha256(head + body).hexdigest().encode()
with open(sys.argv[2] + "/broken.backup", "wb") as file:
    file.write(b"memories-backup 1 %020d %s\n" % (len(body), digest) + head + body)
END
echo blue >"$FAR/colour"
expect 1 "$cloud_program" restore far "$test_dir/broken.backup"
contains "$err" "is running with its previous data"
contains "$err" "can't keep its services running"
contains "$err" "memories-workload.service (active, exit status 0, restarts: 2)"
log stopped "started with green" stopped "started with blue"

echo "what a node writes after an outage in a restore is not rolled back later"
touch "$FAR.fails"
expect 1 "$cloud_program" restore far "$test_dir/broken.backup"
contains "$err" "the restore is not rolled back"
contains "$err" "finish the restore: memories resume"
rm "$FAR.fails" "$FAR.closed" "$FAR/broken"
echo blue >"$FAR/colour"
echo since >"$FAR/written"
echo earlier >"$FAR/.memories-restore/boot"
cloud_steer faults '[{"action": "DescribeInstances", "kind": "refuse", "why": "permission", "count": 0}]'
expect 1 "$cloud_program" resume far
contains "$err" "the restore is not rolled back"
cloud_steer faults '[]'
expect 0 "$cloud_program" resume far
log stopped "started with green" "started with blue"
rm "$FAR/written"

echo "a backup of data that change is none"
cat >"$test_dir/bin/tar" <<END
#!/bin/sh
$(command -v tar) "\$@"
echo "tar: ./colour: file changed as we read it" >&2
exit 1
END
chmod +x "$test_dir/bin/tar"
expect 1 "$cloud_program" backup far "$test_dir/none.backup"
contains "$err" "file changed as we read it"
[ ! -e "$test_dir/none.backup" ] || fail "there is a backup"
rm "$test_dir/bin/tar"
log stopped "started with blue"

echo "where nobody can log in, nothing changes"
touch "$FAR.closed"
for command in backup restore; do
    expect 1 "$cloud_program" $command far "$backup"
    contains "$err" "can't log in to node1 of"
    contains "$err" "check that port 22 is open"
done
equal "$("$cloud_program" list --json | python3 -c 'import json, sys; print(json.load(sys.stdin)[0]["status"])')" running
rm "$FAR.closed"
[ ! -e "$FAR.log" ] || fail "the services had to stop"
expect 0 "$cloud_program" stop far
expect 1 "$cloud_program" restore far "$backup"
contains "$err" "memories start"
expect 0 "$cloud_program" start far

echo "killed at any commit, it ends with the one or the other"
for command in backup restore; do
    point=1
    while :; do
        echo "red$point" >"$FAR/colour"
        code=0
        (MEMORIES_CRASH_AT=$point "$cloud_program" $command far "$test_dir/$command.backup" >"$test_dir/out" 2>&1; exit $?) 2>/dev/null || code=$?
        [ "$code" != 0 ] || break
        equal "$code" 137
        expect 0 "$cloud_program" resume far
        case $command$(cat "$FAR/colour") in
        "${command}red$point" | restoregreen) ;;
        *) fail "killed at point $point of $command, colour is $(cat "$FAR/colour")" ;;
        esac
        [ ! -e "$FAR.log" ] || equal "$(tail -n 1 "$FAR.log")" "started with $(cat "$FAR/colour")"
        left
        point=$((point + 1))
    done
    [ "$point" -gt 5 ] || fail "$command ended before point $point"
    rm -f "$FAR.log"
    cp "$backup" "$test_dir/restore.backup"
done

echo "killed while the services are off, they start again by themselves"
touch "$FAR.kills"
("$cloud_program" backup far "$test_dir/killed" >"$test_dir/out" 2>&1; exit $?) 2>/dev/null || code=$?
equal "$code" 137
wait_until 20 finds started "$FAR.log"
log stopped "started with $(cat "$FAR/colour")"
expect 0 "$cloud_program" update far "$test_dir/far.yaml"
log "started with $(cat "$FAR/colour")"

echo "where no further login gets through, the services start all the same"
printf '1\n2\n' >"$FAR.closes"
expect 1 "$cloud_program" backup far "$test_dir/lost"
contains "$err" "the connection to the node was lost while its data was being read"
log stopped "started with $(cat "$FAR/colour")"
rm -f "$FAR.closed"
echo 1 >"$FAR.closes"
touch "$FAR.stuck"
expect 1 "$cloud_program" backup far "$test_dir/lost"
contains "$err" "the connection to the node was lost while its data was being read"
contains "$err" "the workload that was stopped for the backup of"
contains "$err" "can't start its services"
rm "$FAR.stuck"
expect 0 "$cloud_program" resume far
log stopped "started with $(cat "$FAR/colour")"
cloud_gone far

echo "a new one out of the file alone"
echo nothing >"$FAR/colour"
expect 0 "$cloud_program" deploy --from "$backup"
equal "$(cat "$FAR/colour")" green
contains "$(cat "$TOLD")" "BatchMode=yes"
left
cloud_gone far

echo "a machine that is lost at the end of such a restore gets a successor, which is awaited"
lose_in_phase() {
    echo "$1" >"$FAR.last_phase"
    expect 137 "$cloud_program" deploy --from "$backup"
    rm "$FAR.last_phase"
    cloud_lose node1
    touch "$FAR.booting"
}
for phase in put check end; do
    lose_in_phase $phase
    expect 0 "$cloud_program" resume far
    equal "$(cat "$FAR/colour")" green
    left
    cloud_gone far
done

lose_in_phase check
echo check >"$FAR.last_phase"
expect 137 "$cloud_program" resume far
rm "$FAR.last_phase"
expect 0 "$cloud_program" resume far
cloud_gone far

lose_in_phase end
expect 0 "$cloud_program" heal far --node node1 --new-disk --allow-data-loss
[ ! -e "$FAR.booting" ] || fail "heal has not waited for the new machine"
left
cloud_gone far

echo "without a key nothing is created"
cloud_config closed 'login_key: false'
cloud_forget
expect 1 "$cloud_program" deploy --from "$backup" "$test_dir/closed.yaml" --name closed
contains "$err" "the deployment has no login key"
cloud_is state '{}'

echo "neither is anything without ssh; what can't be reached is given up in time"
cloud_config new 'key_name: operator'
mkdir "$test_dir/nothing"
expect 1 env PATH="$test_dir/nothing" "$cloud_program" deploy --from "$backup" "$test_dir/new.yaml" --name new
contains "$err" "the program ssh is not installed"
cloud_is state '{}'
printf '%s\n' 1 2 3 4 >"$FAR.closed"
expect 0 env MEMORIES_OPERATION_TIMEOUT_S=5 "$cloud_program" deploy --from "$backup" "$test_dir/new.yaml" --name new --timeout 10m
cloud_gone new
touch "$FAR.closed"
expect 1 "$cloud_program" deploy --from "$backup" "$test_dir/new.yaml" --name new --timeout 30
contains "$err" "did not become usable within 30 s"
contains "$err" "connection refused"
cloud_is state '{}'
echo "Permission denied (publickey)." >"$FAR.denied"
expect 1 "$cloud_program" deploy --from "$backup" "$test_dir/new.yaml" --name new
contains "$err" "Permission denied"
cloud_is state '{}'

echo "a login that gets no connection names the addresses that the firewall allows"
cloud_config fenced 'defaults: "1.1", network: {operators: [203.0.113.9/32]}'
cloud_deploy 0 fenced
expect 1 "$cloud_program" backup fenced "$test_dir/none.backup"
echo "$err" | lacks "the firewall allows access"
rm "$FAR.denied"
expect 1 "$cloud_program" backup fenced "$test_dir/none.backup"
contains "$err" "connection refused"
echo "$err" | lacks "the firewall allows access"
echo "ssh: connect to host 198.51.100.1 port 22: Connection timed out" >"$FAR.denied"
expect 1 "$cloud_program" backup fenced "$test_dir/none.backup"
contains "$err" "the firewall allows access from 203.0.113.9/32 only (add this machine's IP address to"
cloud_gone fenced
