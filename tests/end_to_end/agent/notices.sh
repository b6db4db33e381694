#!/bin/sh
# notices.sh - each incident is told once when it begins and once when it is over, whatever fails on the way
#
# The provider "fake" has metrics but no alerts. Its mean over five minutes is 12 on each node.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/inbox.sh"

agent() { expect "$1" "$MEMORIES_LIBEXEC_DIR/memories-agent" "$2" "$3"; }
raise() { expect 0 memories update web --set "monitoring.alerts=[{type: cpu, threshold: $1, notify: [cpu@example.com]}]"; }
clear_alerts() { expect 0 memories update web --set 'monitoring.alerts=[]'; }
key() { echo "alerts/cpu/$1/300"; }
was_asked() { [ "$(grep -c . "$inbox/$1.asked" 2>/dev/null)" -ge "$2" ] 2>/dev/null; }
remarks() { memories events web | matching -c "$1.*threshold of $2 %"; }

# Wrong options
agent 2 --mail 'a@example.com, b@example.com'
contains "$err" "expected one address"
agent 2 --mail -oQ@example.com
agent 2 --webhook-file "$test_dir/missing"
contains "$err" "No such file"
agent 2 --webhook-file "$inbox_url/hunter2"
case $err in *hunter2*) fail "the URL is repeated: $err" ;; esac
echo file:///hunter2 >"$test_dir/url"
agent 2 --webhook-file "$test_dir/url"
contains "$err" "expected a URL that begins with https://"

echo "$inbox_url/all-hunter2" >"$test_dir/url"
cat >"$test_dir/web.yaml" <<END
topology: fake
provider: fake
config:
  fake_nodes: 3
  notify: {webhook: "$inbox_url/web-hunter2", mail: [ops@example.com, root@example.com]}
END
expect 0 memories deploy "$test_dir/web.yaml" --name web
web='web-hunter2'
all='all-hunter2'
start() { agent_start --webhook-file "$test_dir/url" --mail root@example.com; }
agent_clock 200
start

# One incident for all nodes. Everybody gets it once, also who is named twice.
raise 1
wait_until 20 notices_are $web "$(key 1)" begun
contains "$(cat "$inbox/$web")" "[web] problem: cpu of node1 was at 12.0 % over 300 s, above the alert threshold of 1 %; the same alert was raised on 2 more nodes"
agent_kill
agent_env=--ignore-signal=CHLD # it still learns how its couriers have ended
start
agent_env=
clear_alerts
for name in $web $all; do wait_until 20 notices_are "$name" "$(key 1)" "begun over"; done
contains "$(tail -n 1 "$inbox/$web")" ", because the configuration no longer has this alert: cpu of node1"
for address in ops root cpu; do
    wait_until 20 mails_are $address@example.com "[web] over after" 1
    equal "$(mails $address@example.com "[web] problem: cpu of node1")" 1
done
wait_until 20 events_have web "over after"
equal "$(remarks problem: 1) $(remarks 'over after' 1)" "1 1"

# The agent is killed while a webhook has the notice and has not answered. The next one does not send it again.
touch "$inbox/$web.hold"
: >"$inbox/$web.asked"
raise 2
wait_until 20 was_asked $web 1
wait_until 20 notices_are $all "$(key 2)" begun # the others don't wait
agent_kill
start
wait_until 20 agent_has_logged "waiting for notifications that the previous agent process is still sending"
rm "$inbox/$web.hold"
clear_alerts
wait_until 20 notices_are $web "$(key 2)" "begun over"
equal "$(grep -c . "$inbox/$web.asked")" 2

# A webhook and sendmail fail for a while: the others tell of that, and afterwards all comes in its order.
echo 302 >"$inbox/$web.status"
echo 75 >"$inbox/sendmail.status"
: >"$inbox/$web.asked"
raise 3
wait_until 20 notices_are $all "$(key 3)" begun
raise 4
wait_until 20 notices_are $all "$(key 4)" begun
wait_until 20 grep -q "can't send notifications to the webhook of .*: the server responded with HTTP 302; redirects are not" "$inbox/$all"
wait_until 20 grep -q "can't send notifications to ops@example.com: sendmail ended with code 75: sendmail: not now" "$inbox/$all"
[ ! -e "$inbox/elsewhere.asked" ] || fail "a redirect was followed"
equal "$(sort -u "$inbox/$web.asked" | wc -l)" 1
agent_stop
rm "$inbox/$web.status" "$inbox/sendmail.status"
start
wait_until 20 notices_are $web 'alerts/cpu/[34]/300' "begun over begun"
wait_until 20 notices_are $all notices/webhook "begun over"
wait_until 20 mails_are cpu@example.com "threshold of 4 %" 1

# A notice that a webhook will never take does not block those behind it.
echo 422 >"$inbox/$web.status"
clear_alerts
wait_until 20 agent_has_logged 'HTTP 422; the webhook must accept JSON with a field "text"; discarding one notification'
rm "$inbox/$web.status"

# Who is added later hears of what is open; and a deployment's webhook hears of its end.
raise 5
wait_until 20 notices_are $web "$(key 5)" begun
expect 0 memories update web --set 'notify.mail=[new@example.com]'
wait_until 20 mails_are new@example.com "problem: cpu" 1
expect 0 memories delete web
wait_until 20 notices_are $web "$(key 5)" "begun over"
wait_until 20 mails_are ops@example.com "threshold of 5 %" 2
agent_stop

equal "$(cut -d ' ' -f 1 "$inbox/$all" | sort | uniq -d)" ""
lacks -r hunter2 "$agent_log" "$MEMORIES_STATE_DIR/agent" || fail "a webhook's URL is there"
