#!/bin/sh
# node_data.sh - node/scripts/node_data.sh, which changes what a node of a cloud holds: cut off anywhere, all data are the former or
# the restored ones, and no service finds a part of them
. "${srcdir:-.}/tests/env.sh"

# In the place of systemctl: what is told to it; of the services it tells one line of $SEEN after the other. In that of mv: it ends with the script instead of move number $CUT.
mkdir "$test_dir/bin" "$test_dir/units"
cat >"$test_dir/bin/systemctl" <<'END'
#!/bin/sh
echo "$*" >>"$TOLD"
[ "$1" != show ] || { sed -n 1p "$SEEN" | tr ' ' '\n' && sed -i '1{$!d}' "$SEEN"; }
END
printf '#!/bin/sh\n' >"$test_dir/bin/sleep"
cat >"$test_dir/bin/mv" <<'END'
#!/bin/sh
echo x >>"$MOVES"
if [ "$(wc -l <"$MOVES")" = "$CUT" ]; then kill -KILL $PPID; exit; fi
exec /bin/mv "$@"
END
# In that of sync: which moves a power failure can't undo any more.
cat >"$test_dir/bin/sync" <<'END'
#!/bin/sh
echo "sync $*" >>"$TOLD"
cp "$MOVES" "$MOVES.safe"
END
chmod +x "$test_dir/bin/systemctl" "$test_dir/bin/mv" "$test_dir/bin/sleep" "$test_dir/bin/sync"
export TOLD="$test_dir/told" MOVES="$test_dir/moves" SEEN="$test_dir/seen"
script=$(sed "s,/etc/systemd/system,$test_dir/units," "$srcdir/node/scripts/node_data.sh")

# step CUT STEP PLACE… - on the node, cut off at this move; 0: nowhere
step() {
    (
        cd "$test_dir/node" || exit
        : >"$MOVES"
        export CUT="$1" PATH="$test_dir/bin:$PATH"
        name=$2
        shift 2
        sh -c "$script" sh "$name" memories- "$@"
    ) 2>"$test_dir/err"
}
archive() { tar --create --file=- --directory "$test_dir/$1" .; }
tree() {
    (cd "$1" && find . ! -path './lost+found*' -printf '%P %y %m %l\n' | sort &&
        find . -type f -exec sha256sum {} + | sort)
}
is() { equal "$(tree "$test_dir/node")" "$(tree "$test_dir/$1")"; }

# safe - the last step has moved something, and all of that is on the disk
safe() { [ -s "$MOVES" ] && cmp "$MOVES" "$MOVES.safe" || fail "a power failure may undo moves"; }

# fill DIRECTORY WORD
fill() {
    mkdir -p "$test_dir/$1/sub/directory" "$test_dir/$1/etcd/member"
    for file in common "$2" .hidden ..odd "a b" "$(printf 'new\nline')" sub/directory/deep "etcd/member/$2"; do
        echo "$2" >"$test_dir/$1/$file"
    done
    ln -s "/nowhere/$2" "$test_dir/$1/link"
}
# begin - the node holds the former data, and the others have come
begin() {
    rm -rf "$test_dir/node"
    cp -a "$test_dir/former" "$test_dir/node"
    mkdir "$test_dir/node/lost+found"
    archive restored | step 0 receive || fail "$(cat "$test_dir/err")"
}

fill former old
fill restored new
chmod 0750 "$test_dir/former"
chmod 0700 "$test_dir/restored"

echo "all of it changes places, and back"
begin
step 0 put .
safe
[ -e "$test_dir/units/memories-.service.d/held.conf" ] || fail "the services could start"
contains "$(cat "$TOLD")" "stop memories-*.service"
step 0 put .
step 0 start
contains "$(tail -n 3 "$TOLD")" "sync -f $test_dir/units"
[ ! -e "$test_dir/units/memories-.service.d" ] || fail "the services can't start"
equal "$(tail -n 1 "$TOLD")" "restart memories-bootstrap.service"
equal "$(ls "$test_dir/node/.memories-restore")" kept
step 0 forget
is restored
[ -d "$test_dir/node/lost+found" ] || fail "lost+found is gone"
begin
step 0 put .
echo more >"$test_dir/node/written since"
step 0 back .
safe
is former
step 0 back .
is former

echo "cut off anywhere"
for last in put back; do
    cut=1
    while begin && ! step $cut put .; do
        step 0 $last .
        step 0 forget
        if [ $last = put ]; then is restored; else is former; fi
        cut=$((cut + 1))
    done
    [ $cut -gt 15 ] || fail "it has ended before move $cut"
done
cut=1
while begin && step 0 put . && ! step $cut back .; do
    step 0 back .
    is former
    cut=$((cut + 1))
done
[ $cut -gt 15 ] || fail "it has ended before move $cut"

echo "a node that is alone finishes at its next boot"
# boot - what the unit runs
boot() {
    rm "$test_dir/run/memories-restore"
    finds -x Wants=memories.restore.service "$test_dir/units/memories-.service.d/restore.conf"
    CUT=0 PATH="$test_dir/bin:$PATH" sh -c "$(sed -n 's/^ExecStart=//p' "$test_dir/units/memories.restore.service")"
    equal "$(tail -n 1 "$TOLD")" "restart memories-bootstrap.service"
    prints_nothing ls "$test_dir/units"
}
mkdir "$test_dir/run"
member_script=$script
script=$(echo is_alone=yes && printf %s "$member_script" | sed "s,=/run/,=$test_dir/run/,")
begin
expect 137 step 5 put .
boot
step 0 put .
step 0 start
step 0 forget
is restored
begin
step 0 put .
expect 137 step 5 back .
boot
is former

echo "a full disk does not hide a later boot, after which healthy services keep the restored data"
begin
printf '#!/bin/sh\ncase $* in */boot_id) exit 1 ;; esac\nexec /bin/cat "$@"\n' >"$test_dir/bin/cat"
chmod +x "$test_dir/bin/cat"
step 0 put .
rm "$test_dir/bin/cat"
step 0 start
echo 'Id=memories-workload.service ActiveState=active NRestarts=0' >"$SEEN"
expect 1 step 0 allow_back
step 0 forget
script=$member_script

echo "one directory of it"
begin
step 0 put etcd
step 0 forget
equal "$(cat "$test_dir/node/etcd/member/new" "$test_dir/node/common")" "new
old"
[ ! -e "$test_dir/node/etcd/member/old" ] || fail "former data are among the restored ones"

echo "nothing that a service has laid there is followed"
begin
mkdir "$test_dir/outside"
echo mine >"$test_dir/outside/file"
mv "$test_dir/node/.memories-restore" "$test_dir/node/other"
ln -s "$test_dir/outside" "$test_dir/node/.memories-restore"
if step 0 put .; then fail "a link was followed"; fi
contains "$(cat "$test_dir/err")" "is a link"
archive restored | step 0 receive
step 0 forget
equal "$(cat "$test_dir/outside/file")" mine

echo "a step that waits for a connection which is gone makes room for the next one"
begin
mkfifo "$test_dir/connection"
{ step 0 receive || exit; } <"$test_dir/connection" &
gone=$!
exec 8>"$test_dir/connection"
wait_until 20 test -e "$test_dir/node/.memories-restore/coming"
archive restored | step 0 receive 8>&- || fail "$(cat "$test_dir/err")"
if wait $gone; then fail "it has ended well"; fi
exec 8>&-
step 0 put .
step 0 forget
is restored

echo "an archive that is cut off, or has devices in it, is none"
begin
mkdir "$test_dir/large"
head -c 100000 /dev/urandom >"$test_dir/large/file"
archive large >"$test_dir/part"
truncate -s 50000 "$test_dir/part"
if step 0 receive <"$test_dir/part"; then fail "a part of it was taken"; fi
[ ! -e "$test_dir/node/.memories-restore/new" ] || fail "a part of it has come"
if step 0 put .; then fail "it was put in place"; fi
contains "$(cat "$test_dir/err")" "is not in"
printf '#!/bin/sh\necho 0\n' >"$test_dir/bin/stat" # of a full disk, on which tar stops in the same way
chmod +x "$test_dir/bin/stat"
if step 0 receive <"$test_dir/part"; then fail "a part of it was taken"; fi
contains "$(cat "$test_dir/err")" "the disk is full"
[ ! -e "$test_dir/node/.memories-restore" ] || fail "a part of it takes up room"
rm "$test_dir/bin/stat"
if [ "$(id -u)" -eq 0 ] && mknod "$test_dir/restored/null" c 1 3 2>"$test_dir/err"; then
    if archive restored | step 0 receive; then fail "a device was taken"; fi
    contains "$(cat "$test_dir/err")" "contains device files"
else
    skip_part "only root can create a device"
fi

# watch SECONDS LINE… - what is seen of a service, before and after each while
watch() {
    seconds=$1
    shift
    printf 'Id=memories-one.service %s\n' "$@" >"$SEEN"
    step 0 watch "$seconds"
}

echo "services work when they have stopped ending within their start period"
up=ActiveState=active
watch 0 "$up NRestarts=4" "$up NRestarts=4" || fail "it runs: $(cat "$test_dir/err")"
watch 10 "$up NRestarts=0" "$up NRestarts=2" "$up NRestarts=2" "$up NRestarts=2" || fail "it has come up: $(cat "$test_dir/err")"
watch 10 "ActiveState=activating NRestarts=0" "ActiveState=activating NRestarts=0" "$up NRestarts=0" "$up NRestarts=0" ||
    fail "it has started late: $(cat "$test_dir/err")"
if watch 0 "$up NRestarts=0" "$up NRestarts=2"; then fail "it keeps ending"; fi
contains "$(cat "$test_dir/err")" "keep exiting"
if watch 10 "$up NRestarts=0" "$up NRestarts=2" "$up NRestarts=2" "$up NRestarts=3"; then fail "it still keeps ending"; fi
sound=" Id=memories-two.service $up NRestarts=1"
if watch 9999 "$up NRestarts=0 $sound" "ActiveState=failed ExecMainStatus=3 NRestarts=0 $sound"; then fail "it has failed for good"; fi
equal "$(sed 's/.*keep exiting after they were started: //' "$test_dir/err")" "memories-one.service (failed, exit status 3, restarts: 0)"
