#!/bin/sh
# overlap_faults.sh - versions that overlap behind a load balancer: under load, sick, short-lived, and interrupted
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/overlap.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"

deploy_shop local "isolation: process" "network: {load_balancer: {hold_s: 30}}"
begin_load "$MEMORIES_ENDPOINT" --pause 0.1
hands_over one two kill_receiver

echo sick >app/version
expect 1 memories update shop shop.yaml
contains "$err" "the new version of web did not become healthy within 15 s"
contains "$err" "HTTP status 500"
contains "$err" "health.start_period_s allows more"
contains "$err" "sick starts"
expect 0 memories update shop --set network.load_balancer.hold_s=600
echo local >app/version
sed -i 's/hold_s: 30/hold_s: 600/' shop.yaml
expect 1 memories update shop shop.yaml
contains "$err" "the new version of web can't be reached (the service listens on port "
contains "$err" "of localhost only; make it listen on 0.0.0.0"

for word in first second; do
    printf %s "$word" >word
    takes_other_port memories update shop --set workload.environment.WORD=secret:word --secret word=word
    equal "$(get /word)" "$word"
done

# Without overlap a restart keeps the port, and requests wait for it.
expect 0 memories update shop --set update.overlap=false
port=$(get /port)
expect 0 memories restart shop --service web
equal "$(get /port)" "$port"
expect 0 memories update shop --set update.overlap=true
takes_other_port memories restart shop --service web
nothing_lost "updates with overlap"

survives_restart two
expect 0 memories backup shop shop.backup
expect 0 memories restore shop shop.backup --yes
equal "$(get /)" two
wait_until 60 sh -c "[ \$(ps -o etimes= -p $(get /pid)) -gt 10 ]"
takes_back_short_life

# No version outlives its master process.
pid=$(get /pid)
kill -KILL $(($(ps -o ppid= -p "$pid")))
wait_until 60 has_ended "$pid"
wait_until 60 serves two
waits_for_wrapped
