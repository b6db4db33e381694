#!/bin/sh
# disturbed.sh - a zone whose instances AWS can't tell of: they are neither replaced nor forgotten, and the others go on
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

start_aws
export MEMORIES_CONSISTENT_AFTER_S=2 # of the look that ends a `delete`
printf '{topology: consensus, provider: aws, config: {region: us-west-2, consensus: {algorithm: raft, min_nodes: 3}}}' >"$test_dir/three.yaml"
launches='sorted(one["zone"][-1] for one in state["instance"]), len(launches)'
states() { # what `show` says of the nodes
    expect 0 "$aws_program" show three --json
    printf '%s' "$out" | python3 -c 'import json, sys; print(*sorted(one["state"] for one in json.load(sys.stdin)["resources"] if one.get("node")))'
}

# As AWS's documentation has it, lists fail then; they may also leave out what can't be seen.
for lists in fail shorten; do
    aws_deploy 0 three
    aws_is "$launches" "(['a', 'b', 'c'], 3)"
    aws_forget
    aws_steer settings "{\"disturbed_zone\": \"us-west-2b\", \"disturbed_lists\": \"$lists\"}"
    equal "$(states)" 'ready ready unknown'
    contains "$(cat "$test_dir/err")" "AWS can't report the state of 1 instance now: the stored state of that instance is left unchanged"
    for command in resume heal; do expect 0 "$aws_program" $command three --no-wait; done
    aws_is "$launches" "(['a', 'b', 'c'], 0)"

    # What can be removed goes, and the rest is not forgotten.
    expect 1 env MEMORIES_OPERATION_TIMEOUT_S=2 "$aws_program" delete three
    contains "$err" "Unavailable"
    aws_is "$launches" "(['b'], 0)"
    aws_steer settings '{"disturbed_zone": ""}'
    aws_gone three
done

# Nodes can be made in other zones meanwhile.
aws_steer settings '{"disturbed_zone": "us-west-2b", "disturbed_lists": "fail"}'
aws_config plain 'zone: us-west-2a'
aws_deploy 0 plain
contains "$err" "AWS can't list the running instances (Unavailable)"
aws_steer settings '{"disturbed_zone": ""}'
aws_gone plain
