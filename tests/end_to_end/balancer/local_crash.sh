#!/bin/sh
# local_crash.sh [ISOLATION [STEP]] - the program is killed at commits of its store while it works on a balancer
#
# After `resume`, and the same command again, the balancer has to be there once, with exactly its ports and members, or
# not at all. No command waits for the node's programs.
#
# Two points stand round each commit. By default every third point is taken; STEP 1 takes all.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/local_balancer.sh"
command -v ss >/dev/null || skip "ss is not installed (apt-get install iproute2)"

crashing=$builddir/tests/end_to_end/memories-crash
isolation=${1:-process} step=${2:-3}
shop_config "$isolation" true true >"$test_dir/one.yaml"
shop_config "$isolation" true '{ports: [{port: 18081, to: 18080}]}' >"$test_dir/other.yaml"

# survive ARGUMENT…: the command is killed at $point. Unless it has ended before, that counts in $kills.
survive() {
    code=0
    MEMORIES_CRASH_AT=$point "$crashing" "$@" >"$test_dir/said" 2>&1 || code=$?
    [ "$code" -ne 0 ] || return 0
    [ "$code" -eq 137 ] || fail "memories $* has ended with $code: $(cat "$test_dir/said")"
    kills=$((kills + 1))
    "$crashing" resume shop --no-wait >/dev/null 2>&1 || true
    if "$crashing" show shop >/dev/null 2>&1; then exists=true; else exists=false; fi
    case $1.$exists in deploy.true | delete.false) ;; *) expect 0 "$crashing" "$@" ;; esac
}

count_supervisors() { { grep -lsaE "^memories-node.$MEMORIES_STATE_DIR/local/[^/]*/balancer" /proc/[0-9]*/cmdline || :; } | wc -l; }
listening() {
    if [ "$isolation" = process ]; then
        ss -Hltn src "$(sed -n 's/^ *bind \(.*\):.*/\1/p' "$balancer/data/haproxy.cfg")"
    else
        ss -Hltn -N "$(grep -o 'mem-[0-9a-f]*' "$balancer/../network.json")"
    fi | awk '{ sub(/.*:/, "", $4); print $4 }'
}
listens_on() { [ "$(listening)" = "$1" ]; }

# has STATE PORT
has() {
    echo "point $point: $*"
    balancer=$(echo "$MEMORIES_STATE_DIR"/local/*/balancer)
    equal "$(memories show shop --json | resources | sort | xargs)" \
        "balancer $1 member/node1 ready network ready node/node1 $1"
    equal "$(count_supervisors)" "$([ "$1" = ready ] && echo 1 || echo 0)"
    wait_until 20 listens_on "$2"
    equal "$(grep -c '^ *server node1 .* check' "$balancer/data/haproxy.cfg")" 1
}

point=0 kills=1 all=0
while [ "$kills" -gt 0 ]; do
    point=$((point + step)) kills=0
    survive deploy "$test_dir/one.yaml" --name shop --no-wait
    has ready 18080
    survive update shop "$test_dir/other.yaml" --no-wait
    has ready 18081
    survive stop shop
    has stopped ""
    survive start shop --no-wait
    has ready 18081
    survive delete shop
    equal "$(count_supervisors)" 0
    [ ! -e "$MEMORIES_STATE_DIR/local" ] || fail "left behind: $(find "$MEMORIES_STATE_DIR/local")"
    all=$((all + kills))
done
echo "killed $all times"
[ "$all" -gt $((60 / step)) ] || fail "too few points were met"
