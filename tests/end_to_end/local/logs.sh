#!/bin/sh
# logs.sh - the lines of a node's logs in the order in which they were written, and new ones over a restart
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"

# Each line is written when the one before is in its log.
cat >"$test_dir/talk.yaml" <<'END'
topology: standalone
provider: local
config:
  isolation: process
  workload:
    services:
      - name: asks
        command: [sh, -c, "echo one; until grep -q two %l/answers.log; do sleep 0.02; done; sleep 0.02; echo three;
          exec sleep 1000000"]
      - name: answers
        command: [sh, -c, "until grep -q one %l/asks.log; do sleep 0.02; done; sleep 0.02; echo two;
          until grep -q three %l/asks.log; do sleep 0.02; done; sleep 0.02; echo four; exec sleep 1000000"]
END
expect 0 memories deploy "$test_dir/talk.yaml" --name talk
log=$(find "$MEMORIES_STATE_DIR" -ignore_readdir_race -path '*/node1/log/answers.log')
wait_until 30 grep -q four "$log"

# Completion knows the services.
expect 0 memories __complete logs talk --service ''
equal "$(printf '%s\n' "$out" | cut -f1 | paste -sd' ')" "asks answers"

# Log by log, as it always was.
expect 0 memories logs talk --node node1
contains "$out" "==> answers <==
two
four
==> asks <==
one
three"

# In order, with the other logs of the node left out.
expect 0 memories logs talk --json-lines
talked() {
    printf '%s\n' "$out" | python3 -c 'import json, sys
lines = [json.loads(line) for line in sys.stdin]
assert [line["time"] for line in lines] == sorted(line["time"] for line in lines)
print(*(line[sys.argv[1]] for line in lines if line["log"] in ("asks", "answers")))' "$1"
}
equal "$(talked line)" "one two three four"
# shellcheck disable=SC2046 # four times
set -- $(talked time)
expect 0 memories logs talk --since "$2" --until "$4" --json-lines
equal "$(talked line)" "two three"
expect 0 memories logs talk --since "$2" --service asks
equal "$out" "node1 | three"
expect 0 memories logs talk --node node1 --service answers --timestamps --lines 1
equal "$out" "$4 four"
expect 0 memories logs talk --node node1 --service answers --until "$4" --lines 1
equal "$out" "two"
# A service that was silent in that time is not one that does not exist.
expect 0 memories logs talk --since now --service asks
equal "$out" ""
expect 4 memories logs talk --service nobody
contains "$err" 'has no logs of a service "nobody"
  logs are available for: asks, answers, supervisor'
expect 0 memories logs talk --since now --service supervisor
expect 2 memories logs talk --since yesterday
contains "$err" '--since: "yesterday" is not a time'
expect 2 memories logs talk --follow --until now
expect 2 memories logs talk --since 1m --until 1h
contains "$err" 'is later than `until`'

# New lines come also from a service that was started again.
memories logs talk --follow --service asks --lines 1 >"$test_dir/followed" &
follower=$!
wait_until 30 grep -q three "$test_dir/followed"
expect 0 memories stop talk
expect 0 memories start talk
wait_until 30 grep -q one "$test_dir/followed"
kill "$follower"
wait "$follower" || fail "following ended with $?"
expect 0 memories delete talk
