#!/bin/sh
# deployed.sh - sources and models come to a standalone on this machine, change, and leave
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sources.sh"

cloud_alone
cd "$test_dir" || exit 1
start_outside 127.0.0.1
write_map Ann
echo '{topology: standalone, provider: local, config: {isolation: process, update: {watch_s: 0}}}' >bare.yaml
cat >full.yaml <<END
topology: standalone
provider: local
config:
  isolation: process
  update: {watch_s: 0}
  server:
    sources: [{name: parcels, kind: vector, path: parcels.geojson, title: '100 %d "ours"'}]
    models: [{name: near, use: embeddings, url: "$endpoint", key: "secret:key"}]
END
pid_of() { pgrep -of "(^|/)$1 .*local/$MEMORIES_DEPLOYMENT/"; }

echo "mistakes are told before anything is made"
refuses() {
    expect "${3:-3}" memories deploy bare.yaml --set "server=$1"
    contains "$err" "$2"
}
printf 'GGUF and no more' >small.gguf
mkdir llama
refuses '{sources: [{name: a, kind: vector}]}' "expected either path or url, found neither"
refuses '{sources: [{name: a, kind: stac, url: "https://a.example"}]}' "the key collection is missing"
refuses '{sources: [{name: memories, kind: vector, path: parcels.geojson}]}' "reserved for the collection of notes"
refuses '{models: [{name: a, url: "http://a.example"}, {name: a, url: "http://b.example"}]}' "has the same name"
refuses '{models: [{name: a, url: "https://me:key@a.example"}]}' "must not contain a user name or password"
refuses '{models: [{name: a, file: parcels.geojson}]}' "not in GGUF format"
refuses "{models: [{name: a, file: small.gguf, sha256: '$(printf '%064d' 0)'}]}" "has the SHA-256 $(sha256sum <small.gguf | cut -c 1-64)"
refuses '{models: [{name: a, file: small.gguf, program: llama}]}' "with llama-server or bin/llama-server, found a directory with neither"
command -v llama-server >/dev/null || refuses '{models: [{name: a, file: small.gguf}]}' "put llama-server into the PATH" 1
echo '{topology: standalone, provider: aws, config: {server: {models: [{name: a, file: small.gguf}]}}}' >cloud.yaml
expect 3 memories validate cloud.yaml
contains "$err" "does not specify where the nodes get"
equal "$(memories list --json)" '[]'

echo "they come to a server that has notes"
expect 0 memories deploy bare.yaml --name one
connect one
remember hail 'Hail on the maize'
remember well 'The well is dry'
pid_of memories-worker && fail "a worker that nobody has asked for"
expect 0 memories update one full.yaml
contains "$err" "the secret key has no value, so a random key is generated for the model"
expect 0 memories update one full.yaml --secret key=key --trace-plugin standalone --trace-file trace
case $err in *'random key'*) fail "$err" ;; esac
owner_is Ann
equal "$(call GET /v1/sources)" 200
equal "$(answer_has 'answer["sources"][0]["title"]')" '100 %d "ours"'
finds_by_vector corn hail
lacks -F "$(cat key)" trace "$MEMORIES_STATE_DIR"/memories* || fail "these have the key"
case $(memories env one) in *WORKER*) fail "env prints the worker's token" ;; esac
expect 0 memories plan --deployment one --json
contains "$out" '"has_effect":false'

echo "another map, or another key, restarts only the worker"
server=$(pid_of memories-server)
write_map Bob
expect 0 memories update one full.yaml
owner_is Bob
echo wrong >wrong
expect 0 memories update one --secret key=wrong
equal "$(call POST /v1/embeddings '{"input": "hail"}')" 502
expect 0 memories rollback one
equal "$(call POST /v1/embeddings '{"input": "hail"}')" 200
equal "$(pid_of memories-server)" "$server"

echo "a map that can't be read is rolled back"
echo 'not a map' >parcels.geojson
expect 1 memories update one full.yaml
contains "$err" "the source parcels: "
owner_is Bob

echo "notes go on while the worker hangs"
worker=$(pid_of memories-worker)
kill -STOP "$worker"
is_degraded() { memories status one | finds 'Status: degraded'; }
remember fence 'The fence is down'
wait_until 120 is_degraded
kill -KILL "$worker"
finds_by_vector hedge fence

echo "a backup has the map"
expect 0 memories backup one one.backup
expect 0 memories update one bare.yaml
equal "$(call GET /v1/sources)" 200
equal "$(answer_has 'answer["sources"]')" '[]'
pid_of memories-worker && fail "the worker has stayed"
expect 0 memories delete one
expect 0 memories deploy --from one.backup --name two --secret key=key
connect two
owner_is Bob
finds_by_vector corn hail
expect 0 memories stop two
expect 0 memories start two
owner_is Bob
