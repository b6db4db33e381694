#!/bin/sh
# words.sh - a swarm's service that keeps ending fails its deployment, and its last words are told and kept
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm

cat >"$test_dir/swarm.yaml" <<'CONFIG'
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, min_nodes: 1, worker_nodes: 1}
  services:
    - {name: web, image: memories-server, replicas: 1, command: [/memories-server, --no-such-option]}
CONFIG
# While the deployment waits, status tells the same.
status_tells() {
    case $(memories status words 2>&1 || :) in
    *"non-zero exit (2)"*"Last failure of web: 2"*"Last lines of web:"*no-such-option*) ;;
    *) return 1 ;;
    esac
}
wait_until 60 status_tells &
watcher=$!
expect 1 memories deploy "$test_dir/swarm.yaml" --name words
wait $watcher || fail "status has not told why web does not run"
contains "$err" "web: 0 of 1 tasks of service web are running: "
contains "$err" "its last log lines:"
equal "$(printf '%s\n' "$err" | sed -n '/its last log lines:/,$p' | grep -c no-such-option)" 1 # of one task alone
case $err in *level=*) fail "the engine's lines are told too: $err" ;; esac
kept=$(printf '%s\n' "$err" | sed -n 's/.*its logs are kept in //p')
equal "$(stat -c %a "$kept")" 600
contains "$(head -n 2 "$kept")" "==> web.1 <=="
expect 4 memories show words

# A service that is up for some seconds each time is degraded meanwhile too. Its last line is in Latin-1.
cat >"$test_dir/slow.c" <<'END'
#include <stdio.h>
#include <unistd.h>

int main(void)
{
    sleep(6);
    puts("no caf\xe9");
    return 3;
}
END
# shellcheck disable=SC2086 # the compiler may be several words
$CC -static -o "$test_dir/slow" "$test_dir/slow.c"
sh "$srcdir/server/image.sh" "$test_dir/slow" "$test_dir/slow.tar" slow:1
id=slow
# Whether the deployment fails depends on whether the first task is seen running.
memories deploy "$test_dir/swarm.yaml" --name $id --keep-on-failure \
    --set "services=[{name: db, image: slow, image_archive: $test_dir/slow.tar}]" || true
is_up_and_degraded='d["status"] == "degraded" and [s for s in d["services"] if s["tasks"] and s["running"] == 0 and
    s.get("endings", 0) >= 2 and "no caf" in s.get("last_lines", "")] != []'
show_last_status() { [ "$test_status" = 0 ] || printf 'the last status: %s\n' "${document:-}"; }
at_exit show_last_status
wait_until 40 holds "$is_up_and_degraded" status
status | iconv -f UTF-8 -t UTF-8 >/dev/null
has_count() { memories status $id | finds "^Last failure of db: .* (its containers have ended at least [2-9] times)"; }
wait_until 30 has_count
expect 0 memories delete $id
