#!/bin/sh
# overlap.sh - the longest request during RUNS updates of a program that needs 4 s to start, with and without overlap
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/overlap.sh"
PATH=$PATH:/usr/sbin command -v haproxy >/dev/null || skip "haproxy is not installed"

deploy_shop local "isolation: process" "network: {load_balancer: true}"
sed -i 's/web: python3/web: sleep 4; exec python3/' shop.yaml
for overlap in true false; do
    expect 0 memories update shop shop.yaml --set update.overlap=$overlap
    begin_load "$MEMORIES_ENDPOINT"
    for run in $(seq "${RUNS:-3}"); do
        begin_update "$overlap-$run" --set update.overlap=$overlap
        end_update
        equal "$(get /)" "$overlap-$run"
    done
    nothing_lost "update.overlap: $overlap"
done
