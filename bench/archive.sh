#!/bin/sh
# archive.sh - what backup.archive costs: the bytes that a change of 1 % of the files sends, pgbench's rate beside that of
# a node without an archive, and the memory of the service with all that it starts
#
#     cd build && [FILES_MB=5000] [RUNS=4] [RUN_S=40] ../bench/archive.sh
#
# The archive is a directory, so that no bucket's server competes for the processors.
# shellcheck disable=SC2086 # $secrets are words
srcdir=${srcdir:-$(dirname "$0")/..}
. "$srcdir/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/archive.sh"
cd "$test_dir"
count=$((${FILES_MB:-5000} * 4)) # of 250,000 bytes

write_shop 1 "to: $test_dir/archive"
expect 0 memories deploy shop.yaml $secrets
expect 0 memories deploy shop.yaml --name plain --set backup=null
/usr/bin/python3 - "$MEMORIES_STATE_DIR" >memory <<'END' &
import contextlib, psutil, sys, time
service = next(one for one in psutil.process_iter(["cmdline"]) if one.info["cmdline"][-1:] == ["serve"]
               and one.info["cmdline"][-2].endswith("archiver.py")
               and any(sys.argv[1] in " ".join(parent.cmdline()) for parent in one.parents()))
while service.is_running():
    with contextlib.suppress(psutil.Error):
        print(sum(one.memory_full_info().pss for one in [service, *service.children(True)]) // 10**6, flush=True)
    time.sleep(0.2)
END

# write_files STEP - each STEP-th gets a content that can't be compressed
write_files() {
    memories exec shop -- python3 -c 'import os, sys
for number in range(0, int(sys.argv[1]), int(sys.argv[2])):
    os.makedirs(f"uploads/{number // 100}", exist_ok=True)
    open(f"uploads/{number // 100}/{number}", "wb").write(os.urandom(250000))' $count "$1"
    wait_until 1800 archive_has shop "$(date +%s)"
}
wait_until 10 test -s memory
write_files 1
touch stamp
write_files 100
find archive -type f -newer stamp -printf '%s\n' |
    awk -v changed=$((count * 2500)) '{ sent += $1 } END { printf "sent: %.2f of the change\n", sent / changed }'

rate() { memories run "$1" -- pgbench -n -c 8 -T "${RUN_S:-40}" </dev/null | awk '/^tps/ { print $3 }'; }
for name in shop plain; do expect 0 memories run $name -- pgbench -i -I dtGvp -s 10; done
for _ in $(seq "${RUNS:-4}"); do
    await_archive shop
    echo "$(rate plain) $(rate shop)"
done | awk '{ print "transactions a second without and with it:", $0; plain += $1; archived += $2 }
    END { printf "pgbench: %.2f of its rate\n", archived / plain }'
await_archive shop
echo "memory: at most $(sort -n memory | tail -n 1) MB, at least $(sort -n memory | sed -n 1p) MB"
