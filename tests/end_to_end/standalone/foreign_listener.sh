#!/bin/sh
# foreign_listener.sh - with isolation: process, another program that has the version's port does not pass for it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"

echo own >app/who
configure 'command: "sleep 2; exec python3 -m http.server --bind %a $PORT"' 'health: {start_period_s: 5}'
expect 0 memories deploy a.yaml
echo "$err" | lacks "another program"
port=$(memories exec a --service workload -- printenv PORT </dev/null)
address=$(memories show a --json | jq -r '.resources[] | select(.node) | .outputs.address')
expect 0 memories stop a

python3 -m http.server --bind "$address" --directory "$(mktemp -d "$test_dir/empty.XXXXXX")" "$port" 2>/dev/null &
foreign=$!
end_foreign() { kill "$foreign" 2>/dev/null || :; }
at_exit end_foreign
wait_until 30 curl -sf --noproxy '*' -o /dev/null "http://$address:$port/"

expect 1 memories start a
contains "$err" "another program on this machine listens on port $port"
contains "$err" "Address already in use"

end_foreign
wait_until 60 memories resume a
equal "$(get /who)" own
