#!/bin/sh
# uses.sh - `uses`: an application is the client of a Memories Server, while that stops, goes and comes again
. "${srcdir:-.}/tests/env.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"
command -v curl >/dev/null || skip "curl is not installed"

cd "$test_dir" || exit 1
echo '{name: notes, topology: standalone, config: {server: {gateway: {tokens: [{name: extra}]}}}}' >notes.yaml
cat >app.yaml <<'END'
name: app
topology: standalone
config:
  uses: [notes]
  update: {watch_s: 0}
  workload:
    command: [sh, -c, "echo data >data; exec sleep infinity"]
    stop_timeout_ms: 100
    environment: {CURL_CA_BUNDLE: "%c/uses/notes.crt"}
END
# shellcheck disable=SC2016 # for the node's shell
reaches() { memories run "$1" -- sh -c 'curl -sSf -m 20 -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" "$MEMORIES_SERVER_URL/v1/memories"'; }
token_of() { memories run "$1" -- printenv MEMORIES_SERVER_TOKEN; }

echo "only validate does without the other"
expect 0 memories validate app.yaml
expect 4 memories deploy app.yaml
contains "$err" "can't use notes: there is no deployment"
contains "$err" "app.yaml:4: config.uses"

echo "a file with the other's token is withheld from defaults 1.2 on"
expect 0 memories deploy notes.yaml
mkdir packed
(eval "$(memories env notes)" && echo "$MEMORIES_SERVER_TOKEN") >packed/copied-token
expect 0 memories validate app.yaml --set workload.directory=packed --set defaults=1.2
contains "$err" copied-token
expect 0 memories validate app.yaml --set workload.directory=packed --set defaults=1.1
echo "$err" | lacks copied-token

echo "one key gives the address, the token and the authority, and opens the way"
expect 0 memories deploy app.yaml
reaches app
first=$(token_of app)
for verb in 'show --json' 'events --json' export; do
    # shellcheck disable=SC2086 # words
    memories $verb app | lacks "$first"
done
memories plan app.yaml --name other --json | lacks "$first"
cat "$MEMORIES_STATE_DIR"/memories.db* | lacks -a "$first"
expect 0 memories backup app app.backup

echo "what can't be used"
refused() {
    reason=$1
    shift
    expect 3 memories plan "$@"
    contains "$err" "$reason"
}
refused "a deployment can't use itself" app --set 'uses=[app]'
refused 'in `uses` provides no environment variables' app.yaml --name other --set 'uses=[app]'
refused "can't use another deployment" notes.yaml --name other --set 'uses=[notes]'
refused 'in `uses` are only reachable from this machine' app.yaml --name other \
    --provider ssh --set 'hosts=[nowhere.invalid]'
id=$(eval "$(memories env notes)" && echo "$MEMORIES_DEPLOYMENT")
refused "also sets MEMORIES_SERVER_URL" app --set "uses=[notes, $id]"

echo "the application can change while the other is away"
expect 0 memories delete notes
expect 0 memories update app --set workload.environment.A=b
contains "$err" "the environment variables are left unchanged"
equal "$(token_of app)" "$first"

echo "an update follows the name, and so does a copy from an older backup"
expect 0 memories deploy notes.yaml
memories status app 2>&1 | finds 'notes in `uses` is no longer recorded'
expect 0 memories update app
memories status app 2>&1 | lacks 'in `uses`'
reaches app
expect 0 memories deploy --from app.backup --name copy
reaches copy

echo "a new authority is noticed"
expect 0 memories rotate notes --ca
memories status app 2>&1 | finds "has a new certificate authority"
expect 0 memories update app
reaches app

echo "so is a revoked token"
expect 0 memories update notes --set server.gateway.tokens=null
memories status app 2>&1 | finds "has new passwords or tokens"
expect 0 memories update app
memories status app 2>&1 | lacks 'in `uses`'

echo "its own variables go first; without the key nothing is left; a rollback brings all back"
expect 0 memories update copy --set workload.environment.MEMORIES_SERVER_TOKEN=own
equal "$(token_of copy)" own
expect 0 memories update app --set uses=null --set 'workload.release=["true"]'
expect 1 token_of app
expect 0 memories update app --rollback
reaches app

expect 0 memories stop notes
memories status app 2>&1 | finds 'notes in `uses` is stopped'
expect 0 memories status app --exit-code
expect 0 memories update app --set defaults=1.2 --json
equal "$(echo "$out" | jq -r .status)" degraded

echo "a server in a cluster gives the same, and nothing that manages the cluster"
command -v etcd >/dev/null || skip_rest "etcd is not installed"
expect 0 memories delete notes
echo '{name: notes, topology: consensus, config: {server: {}}}' >notes.yaml
expect 0 memories deploy notes.yaml
expect 0 memories update app
reaches app
memories run app -- env | lacks ETCDCTL
