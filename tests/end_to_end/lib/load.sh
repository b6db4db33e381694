# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# load.sh - a service without manners (shop.c), and steady load on it (load.py); sourced

# build_shop FILE: static, so that it runs in an empty container too
build_shop() {
    mkdir -p "$(dirname "$1")"
    cc -O1 -static -pthread -o "$1" "$srcdir/tests/end_to_end/lib/shop.c" || skip "no compiler for static programs"
}

# begin_load URL [OPTION OF load.py…]: returns when all clients are at work
begin_load() {
    rm -f "$test_dir/load.ready"
    setpriv --pdeathsig KILL python3 -B "$srcdir/tests/end_to_end/lib/load.py" --ready "$test_dir/load.ready" "$@" \
        >"$test_dir/load.json" &
    load_pid=$!
    wait_until 160 test -e "$test_dir/load.ready"
}

# end_load WHAT: prints the figures, and leaves them in $load as JSON
end_load() {
    kill "$load_pid"
    wait "$load_pid" || fail "the load has ended with status $?"
    load=$(cat "$test_dir/load.json")
    echo "load: $1: $load"
}

# nothing_lost WHAT: the same, and no request may have failed
nothing_lost() {
    end_load "$1"
    contains "$load" '"failed": 0,'
}
