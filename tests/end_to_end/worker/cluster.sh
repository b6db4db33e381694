#!/bin/sh
# cluster.sh - each member of a cluster has a worker, and runs a model's file with llama-server where that is installed
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sources.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

cloud_alone
cd "$test_dir" || exit 1
write_map Ann
file=$(shared_directory server)/specs/server/model/static-64.gguf
if find_llama_server && [ -f "$file" ]; then
    mkdir -p llama/bin
    printf '#!/bin/sh\nexec "%s" "$@"\n' "$MEMORIES_LLAMA_SERVER" >llama/bin/llama-server
    chmod +x llama/bin/llama-server
    model="file: '$file', program: llama, arguments: [--threads, '1']" secret=
else
    skip_part "llama-server, or the model in MEMORIES_SHARED_DIR, is missing; an endpoint takes its place"
    start_outside 127.0.0.1
    model="url: '$endpoint', key: 'secret:key'" secret=--secret=key=key
fi
cat >three.yaml <<END
topology: consensus
provider: local
config:
  isolation: process
  update: {watch_s: 0}
  server:
    sources: [{name: parcels, kind: vector, path: parcels.geojson}]
    models: [{name: near, use: embeddings, $model}]
END
all_answer() {
    for url in $(memories status three --json | grep -o '"address":"https://[^"]*:2379"' | cut -d '"' -f 4); do
        url=${url%2379}8000 count=$((${count:-0} + 1))
        owner_is Ann
        finds_by_vector cattle cows
    done
    equal "$count" 3
    url= count=
}

echo "they come to a running cluster in turns"
expect 0 memories deploy three.yaml --name three --set 'server={}'
connect three
remember cows 'The cows are in the meadow'
remember bank 'Paid the invoice'
expect 0 memories update three three.yaml $secret
all_answer

echo "a new member gets them"
expect 0 memories heal three --node node2
all_answer
