#!/bin/sh
# defaults.sh - which defaults a deployment gets, that it keeps them, and what `plan` reports about them
. "${srcdir:-.}/tests/env.sh"
command -v jq >/dev/null || skip "jq is not installed"
cd "$test_dir" || exit 1

planned() { memories plan --json "$@" | jq -r .defaults.value; }
# has_defaults NAME VALUE
has_defaults() { equal "$(memories show "$1" --json | jq -r .defaults)" "$2"; }
mkdir app
echo MODE=production >app/.env
cat >a.yaml <<'END'
topology: standalone
config:
  isolation: process
  update: {watch_s: 0}
  workload: {directory: app, command: [sleep, infinity]}
END

echo "a new deployment"
equal "$(planned a.yaml)" 1.1
export MEMORIES_DEFAULTS=1.3
expect 3 memories deploy a.yaml
contains "$err" 'MEMORIES_DEFAULTS: '
MEMORIES_DEFAULTS=1.0
equal "$(planned a.yaml --set defaults=1.2)" 1.2
expect 3 memories validate a.yaml --set defaults=2.0
expect 0 memories deploy a.yaml --name a

echo "it keeps them, whatever the variable says"
MEMORIES_DEFAULTS=1.2
expect 0 memories update a a.yaml
expect 0 memories heal a --node node1 --allow-data-loss
has_defaults a 1.0
expect 0 memories backup a a.backup
expect 0 memories deploy --from a.backup --name b
has_defaults b 1.0
expect 0 memories deploy a.yaml --from a.backup --name c --set defaults=1.1
has_defaults c 1.1
unset MEMORIES_DEFAULTS

echo "plan reports the rules that concern it"
expect 0 memories plan a --detailed-exitcode
contains "$err" 'with defaults: "1.0", jobs and'
echo "$err" | lacks 'management ports'
expect 0 memories plan a --set defaults=1.2
contains "$out" "change defaults: 1.0 -> 1.2"
contains "$out" "change defaults: jobs and"
contains "$err" "keeps the files that were packed earlier"
echo "$err" | lacks 'prevents that'

echo "only a cluster with kept files lacks the protection from heal"
lacks_consent() {
    memories plan a.yaml --name new --set isolation=null --json "$@" |
        jq '.defaults.missing_protections | any(.rule == "heal_needs_consent")'
}
equal "$(lacks_consent --set 'workload.keep=[uploads]')" false
equal "$(lacks_consent --topology swarmed)" false
equal "$(lacks_consent --topology swarmed --set 'workload.keep=[uploads]')" true
equal "$(lacks_consent --topology swarmed --set 'workload.keep=[uploads]' --set defaults=1.2)" false

echo "a move can be rolled back, and outlasts the key"
expect 0 memories update a --set defaults=1.2
has_defaults a 1.2
expect 0 memories rollback a
has_defaults a 1.0
expect 0 memories update a --set defaults=1.2
expect 0 memories update a a.yaml
contains "$err" "the key is removed, and the value stays 1.2"
has_defaults a 1.2
memories export a | finds '^# This deployment has defaults: "1.2"'

echo "recover reports an assumption"
id=$(memories show b --json | jq -r .id)
for name in a c; do expect 0 memories delete $name; done
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" a.yaml
contains "$err" 'defaults: "1.1" is assumed'
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 env MEMORIES_DEFAULTS=1.0 memories recover "$id" a.yaml
has_defaults "$id" 1.0
