#!/bin/sh
# web_cloud.sh - the agent's page costs a cloud only while somebody looks, and many pages no more than one
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone "$@"
. "$srcdir/tests/end_to_end/lib/agent.sh"

refuse_logins
start_aws
cloud_config shipped 'healing: false, logging: {cloudwatch: {enabled: true}}'
cloud_config kept 'healing: false, key_name: operator'
for name in shipped kept; do expect 0 memories deploy --name $name "$test_dir/$name.yaml"; done
shipped=$(id_of shipped) kept=$(id_of kept)

agent_start --listen 0
printf 'Authorization: Bearer %s\n' "$(cat "$MEMORIES_STATE_DIR/agent/page.token")" >"$test_dir/header"
url=$(memories agent --link | sed 's,/#.*,,')
get() { cloud_request -H "@$test_dir/header" "$url$1"; }
# follow ID - in the background, into $test_dir/lines; $follower is its process
follow() {
    curl -sSN --noproxy '*' -H "@$test_dir/header" "$url/page/logs/$1" >"$test_dir/lines" 7>&- &
    follower=$!
}
are_visited() { [ "$(get /metrics | grep -c '^memories_deployment_visited')" = 2 ]; }
wait_until 20 are_visited

echo "The board and the store need no cloud: only the agent's own visits ask it, and these for no metrics and no logs"
aws_forget
for path in /metrics /page/deployments "/page/deployments/$shipped" "/page/events/$shipped" "/page/releases/$shipped"; do
    contains "$(get "$path")" "$shipped"
done >/dev/null
equal "$(aws_count GetMetricData) $(aws_count FilterLogEvents)" "0 0"

echo "Metrics are read once for all pages, in the cloud's steps"
contains "$(get "/page/metrics/$shipped?span=1h")" '"period_ms":300000'
calls=$(aws_count GetMetricData)
[ "$calls" -gt 0 ] || fail "the cloud was not asked"
for _ in 1 2 3; do contains "$(get "/page/metrics/$shipped?span=1h")" cpu_utilization; done
equal "$(aws_count GetMetricData)" "$calls"

echo "So is a refusal"
aws_forget
aws_steer faults '[{"action": "GetMetricData", "kind": "refuse", "why": "permission", "count": 0}]'
for _ in 1 2 3; do contains "$(get "/page/metrics/$shipped?span=6h")" '{"error":"'; done
equal "$(aws_count GetMetricData)" 1
aws_steer faults '[]'

echo "Logs are followed until the client leaves"
has_followers() { get /metrics | grep -x "memories_agent_log_followers $1" >/dev/null; }
is_asked_for_logs() { [ "$(aws_count FilterLogEvents)" -gt 0 ]; }
follow "$shipped"
wait_until 20 is_asked_for_logs
has_followers 1 || fail "the logs are not followed"
kill $follower
wait_until 20 has_followers 0

echo "Logs that the cloud does not collect are read from the nodes"
printf '#!/bin/sh\nprintf "=6 workload\\n|hello\\n"\n' >"$test_dir/no-ssh/ssh"
follow "$kept"
wait_until 20 grep -qF '{"node":"node1","log":"workload","text":"hello"}' "$test_dir/lines"
agent_stop
wait $follower || : # its stream is cut off
