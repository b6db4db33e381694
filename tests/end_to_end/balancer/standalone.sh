#!/bin/sh
# standalone.sh - a workload behind a load balancer loses no request to new versions, good or broken
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/shop.sh"

# Nodes get nothing of the Memories Server.
mkdir "$test_dir/images"
cp "$MEMORIES_IMAGE_DIR/memories-gateway" "$test_dir/images"
MEMORIES_IMAGE_DIR=$test_dir/images

prepare_shop process
deploy_shop

echo "a good version, and back"
begin_load "$plain"
expect 0 memories update shop --set 'workload.command[3]=two'
answers two
expect 0 memories rollback shop
answers one
nothing_lost "update, rollback"

echo "broken versions"
begin_load "$plain"
for version in crash error; do
    goes_back --set "workload.command[3]=$version" --set workload.health.start_period_s=0
done
goes_back --set 'workload.command[0]="%p/missing"'
goes_back --set 'workload.release=["false"]' --set 'workload.health.path=/new'
nothing_lost "crash, error, missing program, failing release"

echo "without a start period, a version that never listens is given up in half the time for which requests wait"
begin_load "$plain"
goes_back --set 'workload.command[3]=deaf' --set network.load_balancer.hold_s=60
contains "$err" "the new version did not become healthy within 30 s"
nothing_lost deaf

restart_and_renew

echo "the service sees its client"
equal "$(curl -sS --interface 127.0.0.77 -H 'X-Forwarded-For: 192.0.2.1' "$plain" | cut -d ' ' -f 3-)" "127.0.0.77 http"
equal "$(curl -sSk --interface 127.0.0.78 "$secure" | cut -d ' ' -f 3-)" "127.0.0.78 https"

keeps_address

echo "off, and on again"
expect 0 memories update shop --set network.load_balancer=false
different "$(endpoint 0)" "$plain" "the endpoint is still the balancer's"
contains "$(curl -sS "$(endpoint 0)")" "- -"
expect 7 curl -sS "$plain"
expect 0 memories update shop --set network.load_balancer=true
plain=$(endpoint 0)
contains "$(curl -sS --interface 127.0.0.77 "$plain")" "127.0.0.77 http"
delete_shop

echo "the example, whose workload ships only because of its balancer"
expect 0 memories deploy "$srcdir/examples/workloads/balanced.yaml" --set isolation=process --set update.watch_s=0
expect 0 memories update site --set workload.environment.GREETING=Welcome
equal "$(curl -sS "$(endpoint 0 site)")" Welcome
expect 0 memories update site --set network.load_balancer=false
equal "$(curl -sS "$(endpoint 0 site)")" Welcome
