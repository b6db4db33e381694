#!/bin/sh
# change_order.sh - whichever key changes, the build comes first, open requests finish, and streams delay nothing
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/overlap.sh"
command -v haproxy >/dev/null || skip "haproxy is not installed"

# An upload that lasts until end_upload, and a stream of events.
begin_clients() {
    rm -f events
    { get /events >events 2>/dev/null || :; } &
    stream=$!
    wait_until 60 test -s events

    on_node rm -f at-upload
    touch uploading
    { printf a; while [ -e uploading ]; do sleep 0.1; done; printf b; } |
        curl -s --noproxy '*' -m 300 -X POST -T - -H 'Transfer-Encoding:' -H 'Content-Length: 2' -H 'Expect:' \
            -o /dev/null -w '%{http_code}' "$MEMORIES_ENDPOINT/upload" >uploaded &
    upload=$!
    wait_until 60 on_node test -e at-upload
}
end_upload() {
    rm uploading
    wait "$upload" || :
}

# survives SECONDS KEY=VALUE - the upload goes on for that long after the update has begun to wait for it
survives() {
    echo "$2"
    begin_clients
    memories -v update shop --set "$2" >said 2>&1 &
    updating=$!
    wait_until 120 grep -qE 'waiting for open requests|running the switch' said
    sleep "$1"
    end_upload
    end_update
    equal "$(cat uploaded)" 200
    wait "$stream"
    eval "$(memories env shop)"
}

deploy_shop local "  build: {command: 'echo compiling; ! grep unbuildable version'}" "  health: {path: /}" "isolation: process"
sed -i 's/watch_s: 0/&, overlap: true/' shop.yaml # also with `ports`

echo "a build that fails restarts nothing"
pid=$(get /pid)
echo unbuildable >app/version
for change in 'workload.ports=[8080,9000]' 'workload.services.third=sleep 100000'; do
    expect 1 memories update shop shop.yaml --set "$change"
    contains "$err" unbuildable
    equal "$(get /pid)" "$pid"
done

echo "a build that works is not repeated after the restart, and early hints pass the health check"
begin_update wrapped -v --set 'workload.ports=[8080,9000]'
end_update
equal "$(grep -c 'compiling$' said)" 1
eval "$(memories env shop)"
serves wrapped

echo "a request that is cut off is reported"
begin_clients
expect 0 memories update shop --set workload.environment.WORD=cut
contains "$err" "raise the service's stop_timeout_ms"
end_upload
different "$(cat uploaded)" 200

survives 0 workload.stop_timeout_ms=120000
survives 35 workload.environment.WORD=overlapping
for change in 'ports=[8080]' 'services.third=sleep 100000' restart=on-failure stop_signal=SIGHUP 'commands=[["true"]]' \
    'files=[{"path":"%c/a","content":"a"}]' 'build.command=echo again' 'keep=["uploads/"]'; do
    survives 0 "workload.$change"
done

echo "a version that names %c/app does not overlap, so requests are held"
survives 35 workload.environment.WORD=%c/app
