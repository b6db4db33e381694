#!/bin/sh
# consensus.sh - a real etcd's keys in a file, back into the cluster, and into a new one after that is gone
. "${srcdir:-.}/tests/env.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"

backup=$test_dir/one.backup
read_json() { python3 -c "import json, sys; d = json.load(sys.stdin); print($1)"; }

# etcd COMMAND… - etcd's own client as the deployment's
etcd_client() {
    shown=$(memories show one --json)
    id=$(printf '%s' "$shown" | read_json 'd["id"]')
    secrets=$MEMORIES_STATE_DIR/secrets/$id
    ETCDCTL_API=3 etcdctl --endpoints "$(printf '%s' "$shown" | read_json '",".join(d["endpoints"])')" \
        --cacert "$secrets/ca.crt" --cert "$secrets/client.crt" --key "$secrets/client.key" --command-timeout 60s "$@"
}
value_of() { etcd_client get --print-value-only "$1"; }
revision() { etcd_client get colour -w json | read_json 'd["header"]["revision"]'; }
cluster_id() { etcd_client get colour -w json | read_json 'd["header"]["cluster_id"]'; }

# well - all members run, and agree; of a restore nothing is left
well() {
    equal "$(memories status one --json | read_json 'd["status"], [m["healthy"] for m in d["members"]]')" \
        "running [True, True, True]"
    equal "$(etcd_client endpoint hashkv | cut -d , -f 2 | sort -u | wc -l)" 1
    equal "$(find "$MEMORIES_STATE_DIR/local" "$MEMORIES_STATE_DIR/restores" -ignore_readdir_race -name '*.kept' -o -name '*.restored' \
        -o -path '*/restores/*')" ""
}

expect 0 memories deploy "$srcdir/examples/consensus.yaml" --provider local --set isolation=process --name one
etcd_client put colour green >/dev/null
head -c 300000 /dev/urandom | base64 -w0 >"$test_dir/large"
etcd_client put large <"$test_dir/large" >/dev/null

expect 0 memories backup one "$backup" --json
equal "$(printf '%s' "$out" | read_json 'd["file"], d["bytes"]')" "$backup $(stat -c %s "$backup")"
equal "$(stat -c %a "$backup")" 600
equal "$(find "$test_dir" -ignore_readdir_race -maxdepth 1 -name 'one.backup*' | wc -l)" 1
expect 0 memories backup one "$backup" # in place of the first

echo "behind the two lines at its beginning it is etcd's own snapshot"
tail -n +3 "$backup" >"$test_dir/snapshot"
ETCDCTL_API=3 etcdctl snapshot status "$test_dir/snapshot" >/dev/null || fail "etcd does not know its snapshot"

echo "what is no whole backup changes nothing"
etcd_client put colour red >/dev/null
before=$(cluster_id)
head -c -1 "$backup" >"$test_dir/cut"
python3 - "$backup" "$test_dir/damaged" <<'END'
import sys
content = bytearray(open(sys.argv[1], "rb").read())
content[-5000] ^= 1
open(sys.argv[2], "wb").write(content)
END
sed '1s/backup 1/backup 5/' "$backup" >"$test_dir/later"
sed '2s/"topology":"consensus"/"topology":"standalone"/' "$backup" >"$test_dir/other"
memories restore one "$test_dir/other" >"$test_dir/out" 2>&1 && fail "a backup of another topology was restored"
contains "$(cat "$test_dir/out")" "is a backup of topology standalone, not consensus"
for case in "cut:is incomplete" "damaged:does not match its checksum" "later:has format 5" \
    "large:is not a backup" "missing:can't open"; do
    for command in "restore one $test_dir/${case%%:*}" "deploy --from $test_dir/${case%%:*} --name two"; do
        # shellcheck disable=SC2086 # words
        memories $command >"$test_dir/out" 2>&1 && fail "$command worked"
        contains "$(cat "$test_dir/out")" "${case#*:}"
    done
done
equal "$(memories list --json | read_json 'len(d)')" 1
equal "$(value_of colour)" red
equal "$(cluster_id)" "$before"
well

echo "its keys come back, and revisions go on"
seen=$(revision)
expect 0 env ETCDCTL_API=2 ETCDCTL_DATA_DIR=/nowhere "$(command -v memories)" restore one "$backup"
contains "$out" "Restored deployment"
equal "$(value_of colour)" green
equal "$(value_of large)" "$(cat "$test_dir/large")"
different "$(cluster_id)" "$before" "it is the same cluster"
[ "$(revision)" -gt "$seen" ] || fail "the revision was $seen, and is $(revision)"
etcd_client watch colour --rev "$((seen + 1))" >"$test_dir/out" 2>&1 && fail "a watch from before goes on"
contains "$(cat "$test_dir/out")" "has been compacted"
well
seen=$(revision)
expect 0 memories restore one "$backup"
[ "$(revision)" -gt "$seen" ] || fail "the revision was $seen, and is $(revision) after a second time"

echo "data that do not work make room for the former ones"
etcd_client put colour blue >/dev/null
mkdir "$test_dir/stand-in"
cat >"$test_dir/stand-in/etcdutl" <<'END'
#!/bin/sh
for last; do :; done
mkdir -p "$last/member/snap" "$last/member/wal"
echo nonsense >"$last/member/snap/db"
END
chmod +x "$test_dir/stand-in/etcdutl"
PATH=$test_dir/stand-in:$PATH memories restore one "$backup" >"$test_dir/out" 2>&1 && fail "nonsense was restored"
contains "$(cat "$test_dir/out")" "does not work; $id is running with its previous data"
equal "$(value_of colour)" blue
well

echo "links that etcd's account lays meanwhile do not redirect what is written"
nodes=$MEMORIES_STATE_DIR/local/$id/nodes
mkdir -p "$test_dir/elsewhere/member/snap"
cp "$test_dir/snapshot" "$test_dir/elsewhere/member/snap/db"
cat >"$test_dir/stand-in/etcdutl" <<END
#!/bin/sh
mv "$nodes/node1/data/etcd.restored" "$test_dir/moved"
for node in node1 node2; do ln -s "$test_dir/elsewhere" "$nodes/\$node/data/etcd.restored"; done
exec $(command -v etcdutl || command -v etcdctl) "\$@"
END
expect 1 env PATH="$test_dir/stand-in:$PATH" memories restore one "$backup"
contains "$err" "can't create $nodes/node2/data/etcd.restored"
[ -s "$test_dir/moved/member/snap/db" ] || fail "the data of node1 are not in the directory that was created for them"
equal "$(find "$test_dir/elsewhere" -ignore_readdir_race -type f)" "$test_dir/elsewhere/member/snap/db"
cmp "$test_dir/snapshot" "$test_dir/elsewhere/member/snap/db" || fail "a database elsewhere was changed"
equal "$(value_of colour)" blue
well

echo "killed at any commit, it ends with the one or the other"
crashing=$builddir/tests/end_to_end/memories-crash
point=1
while [ -x "$crashing" ]; do
    etcd_client put colour "red$point" >/dev/null
    code=0
    (MEMORIES_CRASH_AT=$point "$crashing" restore one "$backup" >"$test_dir/out" 2>&1; exit $?) 2>/dev/null || code=$?
    [ "$code" != 0 ] || break
    equal "$code" 137
    expect 0 "$crashing" resume one
    case $(value_of colour) in
    green | "red$point") ;;
    *) fail "killed at point $point, colour is $(value_of colour)" ;;
    esac
    well
    point=$((point + 5)) # before a commit and behind one in turn
done
[ ! -x "$crashing" ] || [ "$point" -gt 20 ] || fail "it ended before point $point"

echo "members that have lost everything form no new cluster, and say so"
expect 0 memories stop one
for node in 1 2 3; do rm -r "$MEMORIES_STATE_DIR/local/$id/nodes/node$node/data/etcd"; done
expect 1 memories start one
contains "$err" "has lost its data"
contains "$err" "memories restore $id FILE"
expect 1 memories backup one "$backup"
expect 0 memories restore one "$backup"
equal "$(value_of colour)" green
well

echo "a new deployment out of the file alone"
expect 0 memories delete one
if [ -x "$crashing" ]; then
    (MEMORIES_CRASH_AT=20 "$crashing" deploy --from "$backup" >"$test_dir/out" 2>&1; exit $?) 2>/dev/null && fail "it was not killed"
    expect 0 memories resume one
    equal "$(value_of colour)" green
    well
    expect 0 memories delete one
fi
expect 0 memories deploy --from "$backup"
equal "$(value_of colour)" green
equal "$(value_of large)" "$(cat "$test_dir/large")"
well
