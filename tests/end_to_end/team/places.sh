#!/bin/sh
# places.sh - two machines share a deployment in Azurite, and in a directory that one of them reaches by ssh
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/azurite.sh"

cloud_alone
start_aws
start_azurite
cd "$test_dir" || exit 1
PATH=$srcdir/tests/unit/operations/place:$PATH
echo some words >passphrase
aws_config shop ""

# share ADAS_ADDRESS BOBS_ADDRESS
share() {
    expect 0 memories --state-dir ada state init "$1" --passphrase-file passphrase
    expect 0 "$cloud_program" --state-dir ada deploy --no-wait --name shop shop.yaml
    expect 0 memories --state-dir bob state join "$2" --passphrase-file passphrase
    expect 0 memories --state-dir bob stop shop
    expect 0 memories --state-dir ada list
    contains "$out" stopped
    expect 0 memories --state-dir ada delete shop --yes
    memories --state-dir bob list | lacks shop
    rm -r ada bob
}

share azblob://bucket/team 'azblob://bucket/team/?storage_account=tests'
share "ssh://host$test_dir/team" "$test_dir/team"
prints_nothing find team -name '.*' -o -type d -empty
