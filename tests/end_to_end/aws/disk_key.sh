#!/bin/sh
# disk_key.sh - EC2 accepts a volume whose key the caller may not use, and then deletes it: the command names the key
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

cloud_alone "$@"
refuse_logins
start_aws
export MEMORIES_CONSISTENT_AFTER_S=2
aws_config plain ''

for fate in gone deleting; do
    aws_steer settings "{\"without_key\": \"$fate\"}"
    expect 1 "$aws_program" deploy --timeout 30 --name plain "$test_dir/plain.yaml"
    contains "$err" "before it was ready"
    contains "$err" "kms:GenerateDataKeyWithoutPlaintext"
    aws_is 'state.get("instance", []), state.get("vpc", [])' '([], [])'
done
