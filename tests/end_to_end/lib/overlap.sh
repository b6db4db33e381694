# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# overlap.sh - the steps of the tests in which a new version starts beside the old one; sourced

# deploy_shop PROVIDER [LINE OF config…]
deploy_shop() {
    cd "$test_dir" || exit 1
    mkdir -p app
    cp "$srcdir/tests/end_to_end/standalone/overlap_app.py" app
    echo one >app/version
    cat >shop.yaml <<END
topology: standalone
provider: $1
name: shop
config:
  update: {watch_s: 0}
  workload:
    directory: app
    environment: {DATA: "%d"}
    services:
      web: python3 overlap_app.py %a
      worker: flock -n %d/lock sleep 100000 || touch %d/two-workers
END
    shift
    printf '  %s\n' "$@" >>shop.yaml
    expect 0 memories deploy shop.yaml
    eval "$(memories env shop)"
}

get() { curl -sSN --noproxy '*' -m 300 "$MEMORIES_ENDPOINT$1"; }
serves() { [ "$(get /)" = "$1" ]; }
on_node() { memories exec shop -- "$@" </dev/null; }
has_ended() { ! on_node sh -c "kill -0 $1" 2>/dev/null; }

# begin_update VERSION [OPTION…]: $updating is its process
begin_update() {
    echo "$1" >app/version
    shift
    memories update shop shop.yaml "$@" >said 2>&1 &
    updating=$!
}
end_update() { wait "$updating" || fail "$(cat said)"; }

# begin_long: a request that lasts until end_long VERSION
begin_long() {
    on_node sh -c 'rm -f at-long; touch long'
    get /long >long &
    long=$!
    wait_until 60 on_node test -e at-long
}
end_long() {
    on_node rm long
    wait "$long"
    equal "$(cat long)" "$1"
}

# hands_over OLD NEW [COMMAND…]: the command runs while the new one starts, and again while the old one finishes
hands_over() {
    old=$1 new=$2 old_pid=$(get /pid)
    shift 2
    rm -f events
    { get /events >events 2>/dev/null || :; } &
    stream=$!
    wait_until 60 test -s events
    begin_long
    on_node touch "start-$new"
    begin_update "$new"
    wait_until 60 on_node test -e "at-start-$new"
    "$@"
    equal "$(get /)" "$old"
    on_node rm "start-$new"
    wait_until 60 serves "$new"
    "$@"
    end_long "$old"
    end_update
    wait "$stream"
    equal "$(get /)$(get /)" "$new$new"
    has_ended "$old_pid"
    on_node test ! -e two-workers
}

refuses_broken() {
    old_pid=$(get /pid)
    echo broken >app/version
    expect 1 memories update shop shop.yaml
    contains "$err" "the new version of web exited with code 1; the previous version keeps serving"
    contains "$err" "no module named shop"
    equal "$(get /pid)" "$old_pid"
}

# takes_other_port COMMAND…: an ordinary restart would keep it
takes_other_port() {
    old_port=$(get /port)
    expect 0 "$@"
    different "$(get /port)" "$old_port" "the versions have not overlapped: $err"
}

waits_for_wrapped() {
    begin_update wrapped
    end_update
    for option in --service=web ""; do
        old_pid=$(get /pid)
        expect 0 memories restart shop ${option:+"$option"}
        on_node test -e "tidy-$old_pid"
    done
}

# kill_receiver [DEPLOYMENT]: it is the process at the other end of this node's socket.
kill_receiver() {
    wait_until 60 memories exec "${1:-shop}" --service web -- python3 -c 'import os, socket, struct
os.chdir(os.environ["MEMORIES_CONFIGURATION"] + "/shipping")
connection = socket.socket(socket.AF_UNIX)
connection.connect("web.keeper")
pid = struct.unpack("iII", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[0]
assert pid > 1
os.kill(pid, 9)' </dev/null
}

# survives_restart VERSION: of the node, while the second port serves
survives_restart() {
    [ $(($(get /port) % 2)) -eq 1 ] || takes_other_port memories restart shop --service web
    expect 0 memories restart shop
    equal "$(get /)" "$1"
    equal "$(($(get /port) % 2))" 1
}

# A version that ends while it is watched is taken back, although its service has been running for longer.
takes_back_short_life() {
    old=$(get /)
    begin_update short --set update.watch_s=10 --set workload.health.start_period_s=0
    wait_until 60 grep -q "monitoring the new version" said
    while kill -0 "$updating" 2>/dev/null; do
        get /crash >/dev/null 2>&1 || :
        sleep 1
    done
    if wait "$updating"; then fail "the update has succeeded: $(cat said)"; fi
    contains "$(cat said)" "exit 7"
    equal "$(get /)" "$old"
}
