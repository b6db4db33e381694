#!/bin/sh
# overlap.sh - the new version of `web` starts beside the old one, without a domain or a balancer
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/overlap.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"

deploy_shop local "isolation: process"
contains "$MEMORIES_ENDPOINT" http://
hands_over one two
refuses_broken
expect 0 memories status shop
gateway=${MEMORIES_ENDPOINT%:*}:8436
contains "$(curl -sS --noproxy '*' -m 60 "$gateway/workload")" "{\"port\":$(get /port),\"path\":\"/\",\"status\":200}"
memories logs shop --service web | finds "two starts"
equal "$(memories exec shop --service web -- printenv PORT)" "$(get /port)"
takes_other_port memories rollback shop 1
equal "$(get /)" one
expect 0 memories update shop --set workload.health.path=/
takes_other_port memories restart shop --service web

plan=$(memories plan shop.yaml --json --set workload.health.host=shop.example | tr -d ' \n"')
contains "$plan" "passing:[[200,399],[401,420],[422,499]],timeout_ms:2000"
plan=$(memories plan shop.yaml --json --set 'workload.ports=[8080]' --set "workload.services.web=./serve \$PORT")
equal "$(printf %s "$plan" | jq .spec.overlap.port)" 8080

expect 3 memories update shop --set update.overlap=true --set workload.health.port=9 --set 'workload.ports=[8080]'
contains "$err" "two versions can't run at once: workload.health.port differs from PORT"
