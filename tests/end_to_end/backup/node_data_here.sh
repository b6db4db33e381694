#!/bin/sh
# node_data_here.sh - node/scripts/node_data.sh for a directory on this machine: cut off anywhere, also by an earlier release, it
# ends with the former data or the restored ones
. "${srcdir:-.}/tests/env.sh"

# In the place of mv: it ends the script instead of move number $CUT. In that of sync: which moves a power failure can't undo any more.
mkdir "$test_dir/bin" "$test_dir/lock" "$test_dir/former" "$test_dir/restored"
cat >"$test_dir/bin/mv" <<'END'
#!/bin/sh
echo x >>"$MOVES"
if [ "$(wc -l <"$MOVES")" = "$CUT" ]; then kill -KILL $PPID; exit; fi
exec /bin/mv "$@"
END
printf '#!/bin/sh\ncp "$MOVES" "$MOVES.safe"\n' >"$test_dir/bin/sync"
chmod +x "$test_dir/bin/mv" "$test_dir/bin/sync"
export MOVES="$test_dir/moves"
script=$(cat "$srcdir/node/scripts/node_data.sh")
echo old | tee "$test_dir/former/old" >"$test_dir/former/common"
echo new | tee "$test_dir/restored/new" >"$test_dir/restored/common"

# whole CUT STEP - on node/data, cut off at this move; 0: nowhere
whole() {
    : >"$MOVES"
    CUT=$1 PATH=$test_dir/bin:$PATH sh -c "$script" sh "$2" "$test_dir/lock" "$test_dir/node/data" 2>"$test_dir/err"
}
# begin_whole NAME=DATA… - what node has
begin_whole() {
    rm -rf "$test_dir/node"
    mkdir "$test_dir/node"
    for one; do cp -a "$test_dir/${one#*=}" "$test_dir/node/${one%=*}"; done
}
# ends_as DATA - and nothing else is left
ends_as() {
    whole 0 forget
    diff -r "$test_dir/node/data" "$test_dir/$1"
    equal "$(ls -A "$test_dir/node")" data
}

echo "cut off anywhere"
for case in put:restored back:former; do
    for cut in 1 2 3; do
        begin_whole data=former
        tar --create --file=- --directory "$test_dir/restored" . | whole 0 receive
        if whole $cut put; then fail "it has ended before move $cut"; fi
        whole 0 mend
        [ -d "$test_dir/node/data" ] || fail "the node would count as lost"
        whole 0 "${case%:*}"
        ends_as "${case#*:}"
    done
done
for cut in 1 2 3; do
    begin_whole data=former data.restored=restored
    whole 0 put
    cmp "$MOVES" "$MOVES.safe" || fail "a power failure may undo moves"
    if whole $cut back; then fail "it has ended before move $cut"; fi
    whole 0 mend
    whole 0 back
    ends_as former
done

echo "what release 1.0 has left is finished, or undone"
for state in "data=former data.restored=restored" "data.kept=former data.restored=restored" "data=restored data.kept=former"; do
    for case in put:restored back:former; do
        # shellcheck disable=SC2086 # words
        begin_whole $state
        whole 0 mend
        whole 0 "${case%:*}"
        ends_as "${case#*:}"
    done
done
begin_whole data=restored # a new member had no directory
whole 0 put
ends_as restored

echo "a directory that only has the name of the former data is not taken for them"
begin_whole data=former data.kept=restored
if whole 0 clear; then fail "it was not noticed"; fi
contains "$(cat "$test_dir/err")" "data.kept is not from this restore"
[ -e "$test_dir/node/data.kept/new" ] || fail "it was removed"

echo "without root, read-only directories move and go too"
begin_whole data=former data.restored=restored data.former=former
chmod -R a-w "$test_dir/node/data" "$test_dir/node/data.former"
as_user=
if [ "$(id -u)" = 0 ]; then
    as_user="setpriv --bounding-set=-all --inh-caps=-all" # root, but bound by modes like anybody
fi
for name in put set_aside forget; do
    PATH=$test_dir/bin:$PATH CUT=0 $as_user sh -c "$script" sh $name "$test_dir/lock" "$test_dir/node/data" >>"$test_dir/warned"
done
equal "$(cat "$test_dir/warned")" "the previous data is kept in $test_dir/node/data.former until the next restore"
equal "$(cd "$test_dir/node"; echo *) $(cat "$test_dir/node/data/common")" "data data.former new"
chmod -R u+w "$test_dir/node"
