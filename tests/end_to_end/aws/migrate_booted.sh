#!/bin/sh
# migrate_booted.sh - a Memories Server on a simulated AWS becomes a consensus; the command tells which DNS record changes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

command -v ssh >/dev/null || skip "ssh is not installed (apt-get install openssh-client)"
cloud_booted_machines
start_aws

cd "$test_dir" || exit 1
write_site notes.test rsa:2048
keys='region: us-west-2, server: {},
      network: {operators: [203.0.113.1/32], sites: [{names: [notes.test], to: 8000, certificate: "secret:site"}]}'
echo "{name: notes, topology: standalone, provider: aws, config: {$keys}}" >one.yaml
echo "{name: notes, topology: consensus, provider: aws, config: {$keys, consensus: {min_nodes: 1}}}" >cluster.yaml
record_of() { echo "$1" | jq -er '.dns_records[0] | "\(.name) \(.type) \(.value)"'; }

expect 0 memories deploy one.yaml --secret site=site.pem --json
before=$(record_of "$out")
connect notes
first=$MEMORIES_SERVER_TOKEN
remember hail 'Hail on the maize'

# All networks of the simulator share one space of addresses.
expect 0 memories migrate notes cluster.yaml --json --set network.cidr=10.1.0.0/16
echo "$err"
contains "$err" "the address will change"
contains "$err" "create the DNS record: $(record_of "$out")"
contains "$err" "remove the DNS record: $before"
expect 0 memories delete notes-previous
connect notes
token=$first recalls maize hail

expect 0 memories delete notes
cloud_is state '{}'
