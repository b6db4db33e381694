#!/bin/sh
# django.sh - examples/django as it is, beside a second shop, and the proof of a backup
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"
. "$srcdir/tests/end_to_end/lib/django.sh"

prepare_sites
. "$srcdir/tests/end_to_end/lib/agent.sh"
copy_django shop
set -- shop/memories.yaml --set "network.acme=$acme" --set update.watch_s=0
visit() { site_curl shop.example "$address" /visit; }
has_thanked() { memories logs shop >logged && grep -q "visitors thanked" logged; }

expect 0 memories deploy "$@"
route_to_authority
point_at shop shop.example
await_site shop.example /visit
equal "$(visit)" "Hello, visitor 2"
wait_until 20 has_thanked
expect 0 memories run shop --job clean

echo "a version that fails at / is taken back"
cp shop/shop/urls.py urls.good
echo 'urlpatterns.append(path("", lambda request: 1 / 0))' >>shop/shop/urls.py
expect 1 memories update shop "$@" --set workload.health.start_period_s=10
contains "$err" 500
equal "$(visit)" "Hello, visitor 3"
echo "so is one that refuses its domain"
cp shop/shop/settings.py settings.good
echo 'ALLOWED_HOSTS = ["other.example"]' >>shop/shop/settings.py
expect 1 memories update shop "$@" --set workload.health.start_period_s=10
contains "$err" 400
cp settings.good shop/shop/settings.py
sed s/Hello/Welcome/ urls.good >shop/shop/urls.py
expect 0 memories update shop "$@" --set "backup={every: 1d, to: $test_dir/vault}"
equal "$(visit)" "Welcome, visitor 4"

echo "a second gunicorn in the same network"
expect 0 memories deploy shop/memories.yaml --name other --set network=null --set isolation=process
eval "$(memories env other)"
equal "$(curl -sS "$MEMORIES_ENDPOINT/visit")" "Welcome, visitor 1"
expect 0 memories delete other

echo "the agent proves a backup"
is_proven() { [ "$(jq .backup.proven_number "$MEMORIES_STATE_DIR"/agent/deployments/*/backups.json 2>/dev/null)" = 1 ]; }
agent_start
wait_until 180 is_proven
