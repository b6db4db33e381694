#!/bin/sh
# rotate.sh - members on the simulated Google Cloud get new keys one after the other, and stay the instances that they are
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

cloud_machines
start_gcp
printf '{topology: consensus, provider: gcp, config: {region: us-west1}}' >"$test_dir/members.yaml"
expect 0 memories deploy --name members "$test_dir/members.yaml"
instances='sorted((one["name"], one["id"]) for one in state["instances"])'
was=$(cloud_ask "$instances")
given='sorted(file["content"] for one in state["instances"] for file in user_data(one)["write_files"] if file["path"].endswith("node.crt"))'
certificates=$(cloud_ask "$given")

expect 0 memories rotate members --events
# node1 has been changed when the next one is begun, and so on; and nothing else is changed.
equal "$(printf '%s\n' "$err" | python3 -c 'import json, sys
lines = [json.loads(line) for line in sys.stdin if line.startswith("{")]
print(*(line["key"] for line in lines if line.get("operation") == "update" and line["event"] == "done"))')" \
    "node/node1 node/node2 node/node3"
cloud_is "$instances" "$was"
different "$(cloud_ask "$given")" "$certificates" "the instances are told the old certificates"
cloud_hides "PRIVATE KEY"
await_healthy 3 members
expect 0 memories delete members
cloud_is state '{}'
