#!/bin/sh
# shipping.sh - how long a new version takes until it answers, and what 1 GB costs beside tar, a digest and a copy
#
# PLACE is local (default) or aws: a machine with a systemd of its own that the simulator boots, which needs root and a root file
# system (HACKING.md). The best of RUNS counts. MEGABYTES is the size of the large version, 0 for none.
may_fail=yes
. "${srcdir:-.}/tests/env.sh"
place=${PLACE:-local} runs=${RUNS:-3} megabytes=${MEGABYTES:-1000}
for program in curl openssl; do command -v $program >/dev/null || skip "$program is not installed"; done
if [ "$place" = aws ]; then
    . "$srcdir/tests/end_to_end/lib/aws.sh"
    cloud_booted_machines
    refuse_logins
    start_aws
fi
make -s -C "$builddir" bench/measure >/dev/null || fail "bench/measure can't be built"

now_ms() { date +%s%3N; }
least() { if [ -z "$1" ] || [ "$2" -lt "$1" ]; then echo "$2"; else echo "$1"; fi; }
cd "$test_dir" || exit 1
mkdir app
echo 0 >app/version
cat >site.yaml <<END
topology: standalone
provider: $place
config:
  update: {watch_s: 0}
  workload:
    directory: app
    command: [python3, -m, http.server, --bind, "%a", --directory, "%p", "8080"]
    ports: [8080]
    health: {path: /version}
END
expect 0 memories deploy site.yaml --name site
eval "$(memories env site)"

best=
for run in $(seq "$runs"); do
    head -c 5000000 /dev/urandom >app/program
    echo "$run" >app/version
    [ "$place" = local ] || aws_forget
    began=$(now_ms)
    memories update site site.yaml --quiet >out 2>&1 &
    until [ "$(curl -s -m 5 "$MEMORIES_ENDPOINT/version")" = "$run" ]; do
        kill -0 $! 2>/dev/null || [ "$(curl -s -m 5 "$MEMORIES_ENDPOINT/version")" = "$run" ] || fail "$(cat out)"
        sleep 0.02
    done
    best=$(least "$best" $(($(now_ms) - began)))
    wait $! || fail "$(cat out)"
done
echo "$place: a new version of 5 MB answers after $best ms"
[ "$place" = local ] ||
    echo "$place: calls that change the cloud: $(aws_ask 'sum(not call.startswith(("Describe", "Get", "List")) for call in calls)')"
[ "$megabytes" -gt 0 ] || exit 0

# The peer makes its copy durable, too.
ours= theirs= peak=0
for run in $(seq "$runs"); do
    for part in 0 1 2 3 4 5 6 7 8 9; do
        openssl enc -aes-128-ctr -pbkdf2 -k "$run$part" </dev/zero 2>/dev/null | head -c $((megabytes * 100000)) >"app/part$part"
    done
    sync
    began=$(now_ms)
    tar -cf - app | openssl dgst -sha256 >/dev/null
    cp -R app copy && sync -f copy
    theirs=$(least "$theirs" $(($(now_ms) - began)))
    rm -r copy
    sync
    # shellcheck disable=SC2046 # four numbers
    set -- $("$builddir/bench/measure" 1 "$(command -v memories)" update site site.yaml --quiet)
    ours=$(least "$ours" "${1%.*}")
    [ "${4%.*}" -le "$peak" ] || peak=${4%.*}
done
receiver=$(pgrep -n -f 'shipping/receiver.py serve')
echo "$place: $megabytes MB take $ours ms; tar | openssl dgst and cp take $theirs ms: $(awk "BEGIN { printf \"%.2f\", $ours / $theirs }") times"
echo "$place: memory: $peak MB here, $(awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$receiver/status") MB in the receiver"
echo changed >app/version
began=$(now_ms)
expect 0 memories update site site.yaml --events
echo "$place: one small file of these changed: $(($(now_ms) - began)) ms, $(printf '%s\n' "$err" | sed -n 's/.*"bytes_total":\([0-9]*\).*/\1/p' | tail -n 1) bytes sent"
