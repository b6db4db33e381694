# shellcheck shell=sh disable=SC2154,SC2034 # srcdir, builddir, test_dir, has_told_why: of tests/env.sh
# env.sh - what the frozen tests share; sourced after tests/env.sh
. "$srcdir/tests/python/env.sh"

# need PROGRAM…
need() { for program; do command -v "$program" >/dev/null || skip "$program is not installed"; done; }

# The results were recorded as root, whose nodes can have namespaces and accounts.
. "$srcdir/tests/end_to_end/lib/machine.sh"
can_isolate || skip "nodes can't have namespaces here: $why_not"
need jq curl pgrep haproxy

PATH=$builddir/server:$PATH # for memories-mcp
chmod 755 "$test_dir"
export test_dir MEMORIES_ADDRESS_URL= MEMORIES_RELEASES_DIR="${MEMORIES_RELEASES_DIR:-$srcdir/build/releases}"

# replay SCENARIO [OPTION…] - see replay.py
replay() {
    python3 -u "$srcdir/tests/frozen/replay.py" "$@" || has_told_why=$?
    [ -z "${has_told_why:-}" ] || exit "$has_told_why"
}
