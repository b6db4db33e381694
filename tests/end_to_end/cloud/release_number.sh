#!/bin/sh
# release_number.sh - a release with a new number changes no resource and no user data of what an earlier one has deployed
. "${srcdir:-.}/tests/env.sh"
if [ $# -eq 0 ]; then
    echo "the stand-in for the server is that of 1.0.0, byte for byte"
    equal "$(sha256sum <"$srcdir/node/memories_server.py")" "a33f72513fa6e26b3ee31a6bc01680ce26da71004b06afdc3a9a9404a0a70041  -"
    for cloud in aws gcp azure; do sh "$0" $cloud; done
    exit
fi
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$1.sh"
. "$srcdir/tests/end_to_end/lib/other_release.sh"
cloud_alone "$@"
"start_$1"
make_earlier_release "provider-$1" 'topology-*'
cloud_words='import re'

# is_unchanged TOPOLOGY KEYS
is_unchanged() {
    echo "$cloud_name: $1"
    echo "{topology: $1, provider: $cloud_name, config: {region: $cloud_region, $2}}" >"$test_dir/one.yaml"
    expect 0 earlier deploy --no-wait --name one "$test_dir/one.yaml"
    cloud_shows '#cloud-config' || fail "no machine has user data"
    cloud_is "any(re.search(r'(?<![0-9.])' + re.escape('$earlier_release') + r'(?![0-9.])', text) for text in look('shown'))" False
    expect 0 memories plan one "$test_dir/one.yaml" --detailed-exitcode
    cloud_gone one
}

is_unchanged standalone 'server: {}, network: {load_balancer: true}'
is_unchanged consensus 'server: {}'
is_unchanged swarmed 'server: {}'
is_unchanged postgres ''
