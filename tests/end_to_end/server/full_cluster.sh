#!/bin/sh
# full_cluster.sh - a cluster holds as many notes as it has told, and takes more after each remedy that a refusal names
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

cd "$test_dir" || exit 1
echo '{topology: consensus, provider: local, config: {consensus: {min_nodes: 1}, server: {}, update: {watch_s: 0}}}' >one.yaml
python3 -c 'import base64, json, struct
vector = base64.b64encode(struct.pack("<384f", *range(384))).decode()
print(json.dumps([{"text": "word " * 58, "vector": vector, "model": "m"}] * 250))' >notes.json

number() { grep -o "\"$1\": *[0-9]*" | sed -n 1p | tr -dc 0-9; }
room() { memories status one --json | number "$1"; }
stored() { call GET /metrics >/dev/null && sed -n 's/^memories_notes //p' answer; }
# store SPACE - 250 notes
store() { case $(call POST "/v1/memories?space=$1" @notes.json) in 20?) ;; *) return 1 ;; esac }
refuses() { ! store kept && grep -q "stops writing notes when etcd is 80 % full" answer; }
fill() {
    for _ in $(seq 20); do refuses && return; done
    fail "it does not fill: $(cat answer)"
}
# is_near NUMBER OTHER - within a fifth
is_near() { [ $(($1 * 5)) -ge $(($2 * 4)) ] && [ $(($1 * 5)) -le $(($2 * 6)) ]; }
# tells COUNT - status and /v1/info, of how many more fit
tells() { is_near "$(room notes_left)" "$1" && is_near "$(plainly /v1/info | number notes_left)" "$1"; }

expect 0 memories plan one.yaml
contains "$err" "holds about 1200000 notes"
default_mib=$(memories plan one.yaml --json | number quota_mib)

echo "a small quota holds its share of a million notes, and that is told beforehand"
expect 0 memories deploy one.yaml --name one --set consensus.quota_mib=16
connect one
told=$(room notes_left)
for _ in 1 2 3 4; do expect 0 store old; done
wait_until 10 tells $((told - 1000))
fill
count=$(stored)
is_near "$told" "$count" || fail "$count notes fit, and $told were told"
[ $((count * default_mib / 16)) -ge 1000000 ] || fail "only $count notes fit"
wait_until 10 tells 0
expect 0 memories status one
contains "$out" "Capacity: no more notes fit the storage quota of 16 MiB"
contains "$out" "Warning: the cluster is full"

echo "deleting and defragmenting helps at once"
equal "$(call DELETE '/v1/memories?space=old&all=true')" 200
expect 0 refuses
contains "$(cat answer)" "memories defragment"
expect 0 memories defragment one
expect 0 store kept

echo "a defragmentation succeeds only if a write does; at last only a larger quota helps"
for round in $(seq 10); do
    fill
    memories defragment one >defragmented 2>&1 || break
    remember "hail$round" Hail
done
contains "$(cat defragmented)" "--set consensus.quota_mib=32"
expect 0 memories plan --deployment one --set consensus.quota_mib=32
contains "$err" "00 more notes fit the storage quota of 32 MiB"
expect 0 memories update one --set consensus.quota_mib=32
expect 0 store kept
expect 1 memories update one --set consensus.quota_mib=16
contains "$err" "would refuse all writes"

echo "a restored database does not grow by a defragmentation"
expect 0 memories backup one one.backup
expect 0 memories delete one
expect 0 memories deploy --from one.backup --name one
restored=$(room used_bytes)
expect 0 memories defragment one
is_near "$restored" "$(room used_bytes)" || fail "from $restored to $(room used_bytes) bytes"
