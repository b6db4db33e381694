#!/bin/sh
# releases.sh - an earlier release refuses to change what a later one has designed or shipped, unless it is asked to
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/other_release.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"
aws_machines
refuse_logins
start_aws
cd "$test_dir" || exit 1
make_earlier_release provider-aws topology-standalone topology-swarmed

ann() { "$cloud_program" "$@"; }
bob() { earlier --state-dir bob "$@"; }
# bob_is_refused COMMAND ID [ARGUMENT…]
bob_is_refused() {
    cloud_forget
    expect 1 bob "$@"
    contains "$err" "setup or programs of memories $shipped, but the installed version is $earlier_release"
    contains "$err" "install memories $shipped or later"
    cloud_is calls '[]'
}
shipped=$("$MEMORIES_SERVER_PROGRAM" --version | sed 's/.* //')
echo '{topology: standalone, provider: aws, config: {region: us-west-2, server: {}}}' >notes.yaml
echo '{topology: swarmed, provider: aws, config: {region: us-west-2, server: {}}}' >swarm.yaml
cloud_config plain ''

expect 0 ann deploy --name notes notes.yaml
expect 1 earlier update notes
contains "$err" "was last configured by memories $release, but the installed version is $earlier_release"
export MEMORIES_STATE="$test_dir/team" MEMORIES_STATE_PASSPHRASE="the team's passphrase"
expect 0 ann state init "$MEMORIES_STATE"

echo "a server that was deployed before the push"
expect 0 ann state push notes
bob_is_refused update notes
expect 0 ann delete notes

echo "a server that the later release ships"
expect 0 bob deploy --name notes notes.yaml
expect 0 ann status notes
expect 0 bob update notes
expect 0 ann update notes
contains "$err" "computers with an earlier release of memories can no longer change"
for command in update heal restart rotate; do bob_is_refused $command notes; done
expect 0 bob update notes --allow-downgrade
expect 0 bob heal notes
expect 0 ann update notes
for command in status plan env stop; do expect 0 bob $command notes; done
bob_is_refused start notes
expect 0 bob delete notes

echo "a swarm, whose server is an image"
expect 0 ann deploy --no-wait --name swarm swarm.yaml
bob_is_refused resume swarm
expect 0 bob delete swarm

echo "nodes without such programs"
expect 0 ann deploy --name plain plain.yaml
bob_is_refused update plain --set 'workload.command=[sleep, 1d]'
expect 0 bob update plain --set 'workload.command=[sleep, 1d]' --allow-downgrade
gone plain
