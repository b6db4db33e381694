#!/bin/sh
# way_back.sh - what a backup or a restart has stopped goes on without any further command, also if that is killed or falls silent
. "${srcdir:-.}/tests/env.sh"

mkdir "$test_dir/bin" "$test_dir/node" "$test_dir/units" "$test_dir/run"
cd "$test_dir" || exit

echo "on a node with systemd"
printf '#!/bin/sh\necho "$*" >>"%s/told"\n' "$test_dir" >bin/systemctl
printf '#!/bin/sh\n' >bin/sync
# In the place of timeout: the time is over when the file `silent` is there.
printf '#!/bin/sh\n[ ! -e "%s/silent" ] || exit 124\nshift\nexec "$@"\n' "$test_dir" >bin/timeout
chmod +x bin/*
script=$(sed "s,/etc/systemd/system,$test_dir/units,; s,=/run/,=$test_dir/run/," \
    "$srcdir/node/scripts/way_back.sh" "$srcdir/node/scripts/node_data.sh")
pause() (cd node && PATH=$test_dir/bin:$PATH exec sh -c "$script" sh pause memories- .)
has_started() {
    contains "$(cat told)" "stop memories-*.service"
    equal "$(tail -n 1 told)" "restart memories-bootstrap.service"
    equal "$(find units run -mindepth 1)" ""
    rm told
}
mkfifo signs
pause <signs >answers &
exec 8>signs
echo on >&8
wait_until 20 test -s answers
equal "$(tail -n 1 told)" "stop memories-*.service"
equal "$(readlink units/memories-.service.d/held.conf)" "$test_dir/run/memories-held.conf" "a boot would not end it"
echo end >&8
wait $!
exec 8>&-
has_started
echo on | pause >&- || :
has_started
touch silent
echo on | pause >answers
[ ! -s answers ] || fail "it has answered after its time was over"
has_started
# As after a boot in the middle.
mkdir units/memories-.service.d
ln -s "$test_dir/run/memories-held.conf" units/memories-.service.d/held.conf
(cd node && PATH=$test_dir/bin:$PATH exec sh -c "$script" sh look memories- .)
equal "$(cat told)" "daemon-reload
cat memories-bootstrap.service"
equal "$(find units -type l)" ""

# In the place of tar: ends the backup, or its way back, in the middle of reading.
rm bin/*
cat >bin/tar <<END
#!/bin/sh
[ ! -e "$test_dir/ends_way" ] || {
    for pid in \$(pgrep -P \$PPID); do [ \$pid = \$\$ ] || kill -KILL \$pid; done
    exec $(command -v tar) "\$@"
}
kill -KILL \$PPID
END
chmod +x bin/tar
disturbed_backup() { PATH=$test_dir/bin:$PATH memories backup one one.backup; }
deploy() {
    echo "{topology: standalone, provider: local, config: {isolation: process, update: {watch_s: 0}, workload: {$1,
        command: [sh, -c, 'echo started >>starts; exec sleep infinity']}}}" >one.yaml
    expect 0 memories deploy one.yaml --name one
    data=$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/node1/data)
}
has_come() { [ "$(memories events one | matching -c "watchdog: restarting")" = "$1" ]; }
has_starts() { [ "$(wc -l <"$data/starts")" = "$1" ]; }

echo "on this machine"
deploy 'environment: {}'
expect 137 disturbed_backup
wait_until 20 has_starts 2
expect 0 memories wait one --for status=running
has_come 1 || fail "the events do not tell of the watchdog"

echo "data that may have changed are no backup"
touch ends_way
expect 1 disturbed_backup
contains "$err" "may have resumed before all of its data was read"
[ ! -e one.backup ] || fail "there is a backup"
has_starts 3 || fail "it has not started again"
rm ends_way

echo "a restart that is cut off while the node is off"
# The workload takes its time to end, until the file `go` is there.
expect 0 memories update one --set "workload.command=[sh, -c, 'echo started >>starts; rm -f go;
    trap \"touch ending; until [ -e go ]; do sleep 0.1; done; exit\" TERM; touch ready; sleep infinity & wait']"
starts=4
for signal in KILL TERM; do
    wait_until 20 rm "$data/ready"
    memories restart one >/dev/null 2>&1 &
    wait_until 20 rm "$data/ending"
    kill -$signal $!
    # The watchdog meets a node that is still stopping.
    [ $signal != KILL ] || wait_until 20 has_come 2
    touch "$data/go"
    if wait $!; then fail "it was not cut off"; fi
    starts=$((starts + 1))
    wait_until 20 has_starts $starts
done

echo "an update that is killed while the node is off"
wait_until 20 rm "$data/ready"
memories update one --set workload.restart=on-failure >/dev/null 2>&1 &
wait_until 20 rm "$data/ending"
kill -KILL $!
touch "$data/go"
if wait $!; then fail "it was not cut off"; fi
wait_until 20 has_come 3
wait_until 20 has_starts $((starts + 1))
touch "$data/go"
expect 0 memories delete one

echo "a workload's own command after a backup"
deploy 'backup: {before: [touch, held], after: [mv, held, released]}'
expect 137 disturbed_backup
wait_until 20 test -e "$data/released"
has_starts 1 || fail "it was restarted"

echo "a restore that is cancelled before its watchdog has answered leaves nothing behind"
expect 0 memories backup one one.backup
mkdir slow
cat >slow/sh <<END
#!/bin/sh
case \$* in *memories-watchdog* | */watchdog*)
    echo \$\$ >"$test_dir/way.pid"
    kill -TERM \$PPID
    exec sleep 60
esac
exec /bin/sh "\$@"
END
chmod +x slow/sh
if PATH=$test_dir/slow:$PATH memories restore one one.backup; then fail "it was not cancelled"; fi
[ ! -e "/proc/$(cat way.pid)" ] || fail "its way back is still there"
expect 0 memories resume one
