#!/bin/sh
# sources.sh - sources and models come to a swarm of real Docker Engines, change, and leave
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sources.sh"
need_swarm
[ -d "${MEMORIES_SHARED_DIR:-}/specs/server/raster" ] || skip "MEMORIES_SHARED_DIR has no specs/server/raster"
if [ -z "${MEMORIES_TEST_ALONE:-}" ]; then
    export MEMORIES_TEST_ALONE=yes
    in_namespaces 'ip link set lo up'
fi

cd "$test_dir" || exit 1
cat >bare.yaml <<END
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 0}
END
expect 0 memories deploy bare.yaml --name fields --json
id=$(pick 'd["deployment_id"]' "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
connect fields
remember hail 'Hail on the maize'

this_machine=${MEMORIES_SERVER_URL#https://}
this_machine=${this_machine%.*}.1
start_outside "$this_machine"
serve_outside catalogue.py --address "$this_machine"
write_map Ann
echo 'GGUF of May' >small.gguf
echo 'GGUF of an image' >other.gguf
far=llama/$(printf %0120d 0) # longer than a name in a header of tar
mkdir -p llama/bin "$far"
# shellcheck disable=SC2086 # the compiler may be several words
$CC -static -o "$far/model" "$srcdir/tests/end_to_end/swarm/model.c"
ln -s "../${far#llama/}/model" llama/bin/llama-server
sh "$srcdir/server/image.sh" "$far/model" model.tar model:1
engine worker-1 /images/load --data-binary @model.tar -H 'Content-Type: application/x-tar' # these nodes can't pull
cat bare.yaml - >full.yaml <<END
  server:
    sources:
      - {name: parcels, kind: vector, path: parcels.geojson}
      - {name: sentinel-2, kind: stac, preset: sentinel-2, url: "$served", collection: sentinel-2-l2a}
    models:
      - {name: near, use: embeddings, url: "$endpoint", key: "secret:key"}
      - {name: small, file: small.gguf, program: llama}
      - {name: other, file: other.gguf, image: "model:1"}
END

# model_says NAME TEXT
model_says() {
    equal "$(call POST /v1/chat/completions "{\"model\": \"$1\", \"messages\": [{\"role\": \"user\", \"content\": \"?\"}]}")" 200
    equal "$(answer_has 'answer["choices"][0]["message"]["content"]')" "$2, by 65534"
}
worker_answers() { [ "$(call GET /v1/sources)" = 200 ]; }
built_images() { pick 'sum("memories.layers" in (i["Labels"] or {}) for i in d)' "$(engine "$1" /images/json)"; }

echo "they come to a server that has notes"
expect 0 memories update fields full.yaml --secret key=key
owner_is Ann
equal "$(call GET '/v1/sources/sentinel-2/value?measure=ndvi&bbox=-11.6,24.6,-11.4,24.8')" 200
equal "$(answer_has 'round(answer["values"][0]["mean"], 4)')" 0.0654
finds_by_vector corn hail
model_says small 'GGUF of May'
model_says other 'GGUF of an image'
equal "$(built_images manager-1) $(built_images worker-1)" "0 3"
awk 1 key "$secrets"/tokens/memories-* >hidden
engine manager-1 /services >"$test_dir/services"
if finds -F -f hidden "$test_dir/services"; then fail "a service's definition has a token or key"; fi
equal "$(pick 'd["Driver"], len(d["Containers"])' "$(engine worker-1 /networks/memories-models)")" "('bridge', 3)"

echo "other files replace only the tasks that have them"
others=$(containers memories-api memories-db memories-model-other)
write_map Bob
echo 'GGUF of June' >small.gguf
expect 0 memories update fields full.yaml
wait_until 60 worker_answers # the servers look for its new address by themselves
owner_is Bob
model_says small 'GGUF of June'
equal "$(containers memories-api memories-db memories-model-other)" "$others"

echo "notes go on while the worker hangs"
worker=$(pick 'd[0]' "$(containers memories-worker | tr "'" '"')")
engine worker-1 "/containers/$worker/pause" -X POST
remember fence 'The fence is down'
wait_until 120 holds 'd["status"] == "degraded" and "memories-worker on worker-1 is running but does not respond" in d["message"]' status
engine worker-1 "/containers/$worker/unpause" -X POST
finds_by_vector hedge fence

echo "they leave"
expect 0 memories update fields bare.yaml
equal "$(call GET /v1/sources)" 200
equal "$(answer_has 'answer["sources"]')" '[]'
contains "$(engine manager-1 /networks/memories-models)" "not found"
