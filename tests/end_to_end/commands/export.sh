#!/bin/sh
# export.sh - the configuration on record as a file that update, plan and deploy take back, and changes without a file
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

command -v python3 >/dev/null || skip "python3 is not here to read JSON"

# comes_back NAME - what is exported changes nothing when it is given back, as YAML and as JSON, and is exported as the same again
comes_back() {
    memories export "$1" >"$test_dir/$1.yaml"
    memories export "$1" --json >"$test_dir/$1.json"
    for file in "$test_dir/$1.yaml" "$test_dir/$1.json"; do
        expect 0 memories plan --deployment "$1" "$file" --json
        equal "$(pick 'd["operations"], d["services"], d["data_loss"]' "$out")" "([], [], [])"
    done
    expect 0 memories --quiet update "$1" "$test_dir/$1.yaml"
    equal "$(memories export "$1")" "$(cat "$test_dir/$1.yaml")"
}

# ---- every example ----

if command -v etcd >/dev/null; then
    for file in "$srcdir"/examples/*.yaml; do
        name=$(basename "$file" .yaml)
        [ "$name" != swarmed ] || continue # below
        expect 0 memories --quiet deploy "$file" --provider local --set isolation=process --name "$name"
        comes_back "$name"
        expect 0 memories --quiet delete "$name"
        # The copy of a file has gone with the deployment.
        sed -i "s,path: \"*bundle:.*,path: $srcdir/examples/fields/parcels.geojson," "$test_dir/$name.yaml"
        expect 0 memories --quiet deploy "$test_dir/$name.yaml"
        comes_back "$name"
        expect 0 memories --quiet delete "$name"
    done
else
    skip_part "the examples (etcd is not installed)"
fi

# ---- text that looks like something else, and secrets ----

cat >"$test_dir/workload.yaml" <<'END'
topology: standalone
provider: local
name: work
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    files: [{path: "%c/a b", content: "yes\n  1: 2\n\n# end", mode: "0600"}]
    services:
      - name: show
        command: [sh, -c, 'echo "$ANSWER|$PASSWORD|$TOKEN|$LINES|" | tr "\n9" ,n; echo; exec sleep 100000', "1e3", "~", ""]
        environment: {ANSWER: "yes", PASSWORD: hunter2-of-work, TOKEN: "secret:token", LINES: " a: b\n2026-02-25\n"}
END
printf '0123456789' >"$test_dir/token"
shown='yes|hunter2-of-work|012345678n| a: b,2026-02-25,|,' # logs would hide the token itself
# shows NAME TEXT - whether its workload has printed that line last
shows() { memories logs "$1" --lines 1 | finds -xF "node1 | $2"; }

expect 0 memories --quiet deploy "$test_dir/workload.yaml" --secret "token=$test_dir/token"
id=$(memories show work --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["id"])')
wait_until 10 shows work "$shown"
comes_back work
exported=$(cat "$test_dir/work.yaml")
contains "$exported" "# secret:ID/... stands for a value"
contains "$exported" "PASSWORD: secret:$id/"
contains "$exported" "TOKEN: secret:token"
if finds -e hunter2 -e 0123456789 "$test_dir/work.yaml" "$test_dir/work.json"; then fail "a secret is exported"; fi

# The references go where their lines go, and to other deployments as long as there is the first.
sed 's/name: show/name: moved/; s/^name: work/name: copy/' "$test_dir/work.yaml" >"$test_dir/copy.yaml"
expect 0 memories --quiet deploy "$test_dir/copy.yaml" --secret "token=$test_dir/token"
wait_until 10 shows copy "$shown"
expect 0 memories validate "$test_dir/copy.yaml"
expect 0 memories --quiet delete copy

# ---- changes without a file ----

expect 0 memories --quiet update work --set 'workload.services[0].environment.PASSWORD=new 1' --set config.workload.services[0].restart=on-failure
wait_until 10 shows work "$(echo "$shown" | sed 's/hunter2-of-work/new 1/')"
expect 0 memories export work
contains "$out" "restart: on-failure"
printf 'abc' >"$test_dir/token"
expect 0 memories --quiet update work --secret "token=$test_dir/token"
equal "$(memories show work --reveal token)" abc
expect 0 memories plan --deployment work
contains "$out" "Plan for $id: 0 operations"
expect 0 memories plan --deployment work --set 'workload.services[0].environment.PASSWORD=x'
contains "$out" "Plan for $id: 1 operation"
kept=$(memories export work)
expect 0 memories update work
equal "$(memories export work)" "$kept"
expect 2 memories plan
expect 3 memories update work --set 'workload.services[7].name=x'
contains "$err" "there is no item [7]: the list has 1"
expect 3 memories update work --set 'workload.servcies=1'
contains "$err" "did you mean"

# What is no longer there has to be supplied, and each place is named.
expect 3 memories update work "$test_dir/work.yaml"
contains "$err" "work.yaml:"
contains "$err" "config.workload.services[0].environment.PASSWORD: this placeholder stands for a hidden value that the deployment $id no longer has"
contains "$err" "replace the placeholder with the value, or with secret:NAME, and provide that secret with --secret NAME=FILE"
memories export work --reveal >"$test_dir/revealed.yaml"
contains "$(cat "$test_dir/revealed.yaml")" "TOKEN: secret:token"
expect 0 memories --quiet delete work
expect 3 memories deploy "$test_dir/work.yaml"
contains "$err" "config.workload.services[0].command[5]: this placeholder stands for a hidden value of the deployment $id, but that deployment is not recorded on this machine"
expect 4 memories export work
expect 0 memories --quiet deploy "$test_dir/revealed.yaml" --secret "token=$test_dir/token"
wait_until 10 shows work "$(echo "$shown" | sed 's/hunter2-of-work/new 1/; s/012345678n/abc/')"
expect 0 memories --quiet delete work

# ---- a swarm ----

why_not=$(need_swarm) || skip_rest "a swarm: ${why_not#skipped: }"
cat >"$test_dir/swarm.yaml" <<'END'
topology: swarmed
provider: local
name: swarm
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  services:
    - {name: web, image: memories-server, replicas: 2, env: {PASSWORD: hunter2, LEVEL: "on", TOKEN: "secret:token"}, ports: [{published: 8000}]}
END
expect 0 memories --quiet deploy "$test_dir/swarm.yaml"
comes_back swarm
if finds hunter2 "$test_dir/swarm.yaml" "$test_dir/swarm.json"; then fail "a secret is exported"; fi
expect 0 memories --quiet scale swarm --worker-nodes 2
expect 0 memories export swarm
contains "$out" "worker_nodes: 2"
expect 0 memories --quiet update swarm --set 'services[0].replicas=3'
expect 0 memories export swarm
contains "$out" "replicas: 3"
comes_back swarm
