#!/bin/sh
# needs.sh - a provider that lacks what a topology needs is refused before anything is made
. "$srcdir/tests/env.sh"
cd "$test_dir"
mkdir -m 700 plugins
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH

# compile EXAMPLE SED_SCRIPT [HEADERS]
compile() {
    sed "$2" "$srcdir/examples/plugins/$1.c" |
        ${CC:-cc} -D_GNU_SOURCE -shared -fPIC -I"$srcdir/${3:-include}" -x c - -ljson-c -o "plugins/$1.so"
}
# needs MEMBER FEATURE - beside this member of the description or the spec
needs() { printf 's/\\\\"%s\\\\":/\\\\"needs\\\\": [\\\\"power\\\\", \\\\"%s\\\\"], &/;' "$1" "$2"; }
compile provider-paper ''
echo '{topology: pair, provider: paper, name: one, config: {}}' >one.yaml

compile topology-pair "$(needs summary enter) $(needs topology joins)"
for verb in validate plan deploy; do
    expect 3 memories $verb one.yaml
    contains "$err" "needs \`enter\`, but provider paper can't run commands on its nodes"
    contains "$err" "needs \`joins\`"
    echo "$err" | finds 'use a provider that has this feature: .*local'
done
equal "$(memories list --json)" '[]'
expect 0 memories validate one.yaml --provider local
compile topology-pair "$(needs summary entre)"
expect 3 memories validate one.yaml
contains "$err" "\`entre\`, which is not a known provider feature"

echo "a topology that does not tell fails at its first wait"
login='const struct memories_command run = { sizeof run, .node = "primary", .words = (const char *[]){ "true", 0 } }, *runs[] = { \&run };'
login="$login const struct memories_command_result *result; host->run(call, runs, 1, \&result);"
waits='static int calls; if (!calls++) return host->result(call, "{\\"done\\": false}");'
compile topology-pair "s/if (missing)/$login $waits &/"
expect 1 memories deploy one.yaml
contains "$err" "needs to run commands on its nodes, which provider paper does not support"

echo "one that does without goes on; and what exists is only kept from updates"
compile topology-pair "$(needs summary power) s/if (missing)/$login $waits &/"
expect 0 memories deploy one.yaml
compile topology-pair "$(needs topology enter)"
expect 3 memories update one --set greeting=hi
contains "$err" "needs \`enter\`"
for verb in stop start heal delete; do expect 0 memories $verb one; done

echo "before ABI 1.4, needs and rotation are a topology's own members"
for own in '\\"needs\\": 1, \\"rotation\\": 2' '\\"needs\\": [\\"enter\\"], \\"rotation\\": {\\"logs\\": \\"daily\\"}'; do
    compile topology-pair "s/\\\\\"\\(summary\\|topology\\)\\\\\":/$own, &/" tests/abi/1.3
    expect 0 memories plan one.yaml --json
    contains "$out" '"rotation":'
    expect 0 memories-plugin check plugins/topology-pair.so --only describe,plan
    expect 0 memories deploy one.yaml
    expect 1 memories rotate one --passwords
    contains "$err" "has no passwords that can be rotated"
    expect 0 memories delete one
done
