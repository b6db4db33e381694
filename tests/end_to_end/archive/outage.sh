#!/bin/sh
# While the bucket hangs, writes go on, the small disk does not fill, and both the status and the heartbeat tell.
# shellcheck disable=SC2016,SC2086 # for the node's shell; $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
[ "$(id -u)" = 0 ] || skip "not root"
cloud_alone
cd "$test_dir" || exit
start_seaweedfs
start_archive_bucket 127.0.0.1
mkdir -p "$MEMORIES_STATE_DIR/local" monitor
mount -t tmpfs -o size=700m,mode=755 small "$MEMORIES_STATE_DIR/local"
give_disk_back() { bucket_returns && delete_deployments && umount -l "$MEMORIES_STATE_DIR/local"; }
at_exit give_disk_back
setpriv --pdeathsig KILL python3 -m http.server -b 127.0.0.1 -d monitor 8000 2>heartbeats 6>&- 7>&- &
beats() { matching -c 'GET /?ping' heartbeats; }
has_beaten() { [ "$(beats)" -gt "$1" ]; }
write_shop 1 'to: "s3://bucket/shop", every: 2s, heartbeat: "http://127.0.0.1:8000/?ping"'

expect 3 env MEMORIES_STATE=s3://bucket/team memories validate shop.yaml $secrets
contains "$err" 'the access keys of the shared state'
expect 0 memories deploy shop.yaml $secrets
sed 's/simulated secret/wrong secret/' keys >wrong
expect 1 memories update shop --secret archive-keys=wrong
contains "$err" 'HTTP 403 SignatureDoesNotMatch'
wait_until 30 has_beaten "$(beats)"
sql_of shop "INSERT INTO orders (item) VALUES ('before')"
before=$(now)
await_archive shop

bucket_hangs
wait_until 60 status_says shop 'degraded: the archive is behind'
equal "$(status_of shop .degraded_by)" archive_lag
silent=$(beats)
# More log than the disk has space for.
expect 0 memories exec shop --service memories-database -- sh -c 'yes "$0" | head -n 60 | psql -Xv ON_ERROR_STOP=1 -U postgres app' \
    "INSERT INTO orders (item) VALUES ('meanwhile'); SELECT pg_switch_wal(); CHECKPOINT;"
in_gap=$(now)
test "$(status_of shop .archive.at_risk_s)" -ge 30
equal "$(beats)" "$silent"
expect 0 memories stop shop
contains "$err" 'the archive lacks the data written after'

bucket_returns
expect 0 memories start shop
await_archive shop
wait_until 30 has_beaten "$silent"
wait_until 30 status_says shop running
after=$(now)
expect 2 memories restore shop --at "$in_gap" --yes
contains "$err" 'the archive does not cover'
expect 0 memories restore shop --at "$before" --yes
equal "$(sql_of shop 'SELECT count(*) FROM orders')" 1
expect 0 memories restore shop --at "$after" --yes
equal "$(sql_of shop 'SELECT count(*) FROM orders')" 61
memories logs shop --service memories-archive | lacks -e 'simulated secret' -e 'a passphrase with' -e '?ping'
