#!/bin/sh
# Without PostgreSQL: a SQLite database that is being written, a workload's commands, the Memories Server, and the expiry.
# shellcheck disable=SC2016,SC2086 # for the node's shell; $secrets are words
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir" || exit

# deploy NAME ARCHIVE KEYS
deploy() {
    echo "{name: $1, topology: standalone, config: {backup: {archive: {to: $test_dir/$1, every: 2s, $2}}, $3}}" >"$1.yaml"
    expect 0 memories deploy "$1.yaml" $secrets
}

echo "{topology: consensus, config: {backup: {archive: {to: /srv/archive}}}}" >etcd.yaml
expect 3 memories validate etcd.yaml
contains "$err" 'topology consensus does not support a continuous archive'

# Each transaction changes all pages, so a copy of the files would mix two.
cat >ledger.py <<'END'
import sqlite3, time
ledger = sqlite3.connect("ledger.db", isolation_level=None)
ledger.executescript("""PRAGMA journal_mode = wal; CREATE TABLE IF NOT EXISTS rows AS
    WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 2000) SELECT 0 AS round, randomblob(2000) FROM n""")
while True:
    ledger.execute("UPDATE rows SET round = round + 1")
    time.sleep(0.05)
END
prepare_cheap_archive ledger
deploy ledger 'keep: 12s' 'workload: {command: [python3, "%c/ledger.py"], files: [{path: "%c/ledger.py", source: ledger.py}]}'
first=$(status_of ledger .archive.until) first_snapshots=$(ls ledger/files/snapshots)
among_data ledger 'mkdir -p "a b/empty"; ln -s /etc/passwd "a b/link"; echo kept >"a b/$(printf "\344")"; chmod 500 "a b"'
listing='find "a b" -printf "%p %m %l\n" | sort'
before=$(among_data ledger "$listing")
# Of the first snapshots only the release's stays.
has_expired() { [ "$(find ledger/files/snapshots -type f | matching -cF "$first_snapshots")" = 1 ]; }
expect 0 memories restart ledger # Each start takes a snapshot.
wait_until 120 has_expired
expect 2 memories restore ledger --at "$first" --yes
contains "$err" 'the archive does not cover'
expect 0 memories update ledger --set backup.archive.keep=1d
expect 0 memories deploy --from "$test_dir/ledger" --name copy --set backup=null --set 'workload.command=[sleep, infinity]'
equal "$(among_data copy "$listing")" "$before"
equal "$(memories exec copy -- python3 -c 'import sqlite3
print(*sqlite3.connect("ledger.db").execute("SELECT count(*), count(DISTINCT round), min(round) > 1 FROM rows"))')" '(2000, 1, 1)'

# Settings that can't work are refused, and an archive that is gone is not begun again in silence.
echo forgotten >another
expect 1 memories update ledger --secret archive-passphrase=another
contains "$err" 'encrypted with another passphrase'
status_says ledger running
mv ledger/catalog catalog
is_gone() { rm -rf ledger/catalog && status_says ledger 'degraded: .*the archive no longer exists'; }
wait_until 60 is_gone
expect 0 memories update ledger --set workload.environment.UNRELATED=yes
mv -T catalog ledger/catalog
wait_until 60 status_says ledger running
expect 0 memories delete ledger copy --yes

# Here the node creates restic's repository.
deploy held '' 'workload: {command: [sleep, infinity], backup: {before: [sh, -c, "echo whole >dump"], after: [rm, -f, dump]}}'
expect 0 memories deploy --from "$test_dir/held" --name copy --set backup=null
equal "$(among_data copy 'cat dump')" whole
among_data held 'echo precious >file'
expect 0 memories update held
await_archive held
among_data held 'rm file .memories-lineage'
is_paused() { status_of held .archive.problem | finds 'was emptied'; }
wait_until 30 is_paused
status_of held .message | finds 'data is lost (files).*memories restore .* --at TIME'
expect 0 memories delete held copy --yes

prepare_cheap_archive notes
deploy notes '' ''
ask() (eval "$(memories env notes)" && curl -sSf --noproxy '*' --cacert "$MEMORIES_CA_CERTIFICATE" -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" \
    "$MEMORIES_SERVER_URL/v1/memories$1" ${2:+-X PUT --json "$2"})
ask /1 '{"text": "before"}'
await_archive notes
await_archive notes
moment=$(now)
ask /1 '{"text": "after"}'
expect 0 memories restore notes --at "$moment" --yes
equal "$(ask /1 | jq -r .text)" before
status_says notes running
