#!/bin/sh
# idle.sh - the requests that an agent sends to the bucket of a shared state while nothing happens, and their price
#
# It watches for MINUTES (75) of a clock that is SPEED (10) times as fast, with leases that are as much shorter. That is
# long enough for a compaction of the log and for the hourly listing. Each row has a state and an agent of its own.
may_fail=yes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
cloud_alone
set -e
minutes=${MINUTES:-75} speed=${SPEED:-10}
refuse_logins
start_aws
start_bucket
cd "$test_dir"
echo 'correct horse battery' >passphrase
echo "{topology: fake, provider: aws, config: {region: $cloud_region, fake_subnet: true, fake_nodes: 1}}" >shop.yaml

agents=
# shellcheck disable=SC2086 # a list of processes
end_agents() { [ -z "$agents" ] || kill $agents; }
at_exit end_agents

# keep MACHINE
keep() {
    agent_log=$test_dir/$1.log
    agent_start --state-dir "$1"
    agents="$agents $agent_pid" agent_pid=
}

for state in running stopped watched; do
    expect 0 memories --state-dir $state state init s3://bucket/$state --passphrase-file passphrase
    expect 0 memories --state-dir $state deploy shop.yaml --name $state
    sleep 1 # an id has the second in it, and the states know nothing of each other
done
expect 0 memories --state-dir stopped stop stopped
expect 0 memories --state-dir standby state join s3://bucket/watched --passphrase-file passphrase

export MEMORIES_STATE_LEASE_S=$((60 / speed))
agent_clock "$speed"
for machine in running stopped watched; do keep $machine; done
sleep $((120 / speed))
keep standby
wait_until 60 agent_has_logged "standing by"
sleep $((120 / speed))
bucket_forget
sleep $((minutes * 60 / speed))
cp "$bucket_requests" seen

# report TITLE STATE. Dollars for a million, as S3 and Cloud Storage ask: 5 to list or write, 0.40 to read.
report() {
    awk -v title="$1" -v state="$2" -v minutes="$minutes" '
        index($5, state "/") == 1 { all++; count[$3 == "create" ? "put" : $3]++ }
        END {
            month = 30 * 24 * 60 / minutes
            dollars = ((count["list"] + count["put"]) * 5 + count["get"] * 0.4) * month / 1e6
            printf "%-28s %9d %9d %9d %9d %9d %8.2f\n", title, all * month, count["get"] * month, count["list"] * month,
                count["put"] * month, count["delete"] * month, dollars
        }' seen
}

printf '%-28s %9s %9s %9s %9s %9s %8s\n' 'in 30 days' requests reads listings writes deletions dollars
report 'a running deployment' running
report 'a stopped one' stopped
report 'a running one, two agents' watched
