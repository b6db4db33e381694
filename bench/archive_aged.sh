#!/bin/sh
# archive_aged.sh - the requests and downloads of an archive in its steady state, with a row and a file written each
# second, and the log that a standby would receive
#
#     cd build && [DAYS=14] ../bench/archive_aged.sh
#
# It needs root and SeaweedFS. The transfers of two hours run without pauses, each after 20 rows and 20 files.
# shellcheck disable=SC2086 # $secrets are words
srcdir=${srcdir:-$(dirname "$0")/..}
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cloud_alone
cd "$test_dir"
start_seaweedfs
start_archive_bucket 127.0.0.1 'mode http' 'log stdout format raw daemon' 'log-format %B' >>requests

# The requests since the last call, and their bytes. count NAME HOURS
count() {
    awk -v name="$1" -v hours="$2" '{ bytes += $1 }
        END { printf "%s: %d requests and %.1f MB an hour\n", name, NR / hours, bytes / hours / 1e6 }' requests
    : >requests
}
aging() { PYTHONPATH=$srcdir/node python3 -B "$srcdir/bench/archive_aging.py" "$1" "$home"; }
log_bytes() { sql_of shop "SELECT pg_current_wal_lsn() - '0/0'"; }

write_shop 1 "to: 's3://bucket/shop', every: 10m, keep: ${DAYS:-14}d" 'isolation: process'
expect 0 memories deploy shop.yaml $secrets
home=$(memories exec shop --service memories-archive -- printenv MEMORIES_ARCHIVE)
expect 0 memories stop shop

# A node with a database sees its directory at another path, and the archive has recorded that one.
seen=${home%/config/archive}
mount --bind "$(echo "$MEMORIES_STATE_DIR"/local/*/nodes/node1)" "$seen"
release_node() { umount "$seen"; }
at_exit release_node
aging age
weed filer.copy -c 8 aged/* http://127.0.0.1:8888/buckets/bucket/shop/ >/dev/null # five times as fast as by S3
expect 0 memories start shop

before=$(log_bytes)
: >requests
memories exec shop --service memories-database -- env PYTHONPATH="$srcdir/node" python3 -B "$srcdir/bench/archive_aging.py" write "$home"
count transfers 2
echo "log: $((($(log_bytes) - before) * 360 / 1000000000)) GB a month"

expect 0 memories stop shop
: >requests
aging verify
count verification 6
aging expire
count expiry 6
echo "cache: $(du -sm "$home/cache" | cut -f 1) MiB"
