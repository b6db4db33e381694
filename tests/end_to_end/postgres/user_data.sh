#!/bin/sh
# user_data.sh - the largest cluster fits into each cloud's user data, and its balancer is open to the operators only
. "${srcdir:-.}/tests/env.sh"
command -v jq >/dev/null || skip "jq is not installed"
if [ $# -eq 0 ]; then
    for cloud in gcp azure aws; do sh "$0" $cloud; done
    exit
fi
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$1.sh"
cloud_alone "$@"
"start_$1"

echo "{topology: postgres, provider: $1, config: {region: $cloud_region, postgres: {nodes: 7},
    network: {load_balancer: true, operators: [192.0.2.7/32]}}}" >"$test_dir/one.yaml"
echo passphrase >"$test_dir/passphrase"
expect 0 memories plan "$test_dir/one.yaml" --set backup.archive.to=/srv/archive --secret "archive-passphrase=$test_dir/passphrase"
cloud_deploy 0 one
case $1 in # rules: [port, source]
aws)
    rules='.securityGroup[].rules[] | [.[1], .[3]]'
    balancer='[.listener[].port, .targetGroup[].port] == [5432, 25432]'
    ;;
gcp)
    rules='.firewalls[] | [[.allowed[].ports[]], .sourceRanges] | combinations'
    balancer='[.forwardingRules[].ports[]] == ["5432"]'
    ;;
azure)
    rules='.networkSecurityGroups[].properties.securityRules[].properties | select(.access == "Allow") |
        [.destinationPortRanges // [.destinationPortRange], .sourceAddressPrefixes // [.sourceAddressPrefix]] | combinations'
    balancer='[.loadBalancers[].properties.loadBalancingRules[].properties | .frontendPort, .backendPort] == [5432, 25432]'
    ;;
esac
cloud_look state | jq -e "$balancer"
sources_of() { cloud_look state | jq -r "[$rules | select(.[0] == \"$1\")[1]] | unique | join(\" \")"; }
for port in 5432 8008 2379; do equal "$(sources_of $port)" "10.0.0.0/16 192.0.2.7/32"; done
equal "$(sources_of 25432)" 192.0.2.7/32
equal "$(sources_of 2380)" 10.0.0.0/16
cloud_gone one
