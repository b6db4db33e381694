#!/bin/sh
# maintenance.sh - the maintenance page of a standalone's site, through restarts, updates and rollbacks
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"
command -v jq >/dev/null || skip "jq is not installed"

prepare_sites "$@"
mkdir app
cp "$srcdir/tests/end_to_end/sites/named_app.py" app
# write VERSION [SITES]
write() {
    cat >memories.yaml <<END
topology: standalone
provider: local
name: shop
config:
  update: {watch_s: 0}
  network: {acme: $acme, sites: [{names: [shop.test]}${2:+, $2}]}
  workload:
    directory: ./app
    release: [sh, -c, 'echo ran >>%d/releases']
    command: [sh, -c, 'echo \$\$ >%d/pid; test ! -e %d/broken && exec python3 %p/named_app.py %a 8080 $1']
    ports: [8080]
    health: {path: /}
END
}
visit() { curl -sS -i -k --noproxy '*' --max-time 20 --connect-to "::$address:" "$@" https://shop.test/a | tr -d '\r'; }
status_of() { memories status shop --json | jq -r "$1"; }
is_on() {
    contains "$(visit)" "$1"
    equal "$(status_of '"\(.status) \(.maintenance.state)"')" "running on"
}
unchanged() { cat "$data/pid" "$data/releases" && memories releases shop --json | jq -c '[.releases[].number]'; }

echo "without a gateway it is refused"
echo '{topology: standalone, provider: local, name: bare, config: {workload: {command: [sleep, "600"]}}}' >bare.yaml
expect 0 memories deploy bare.yaml
expect 1 memories maintenance bare on
contains "$err" 'add network.domain'
expect 0 memories maintenance bare off
expect 0 memories delete bare --yes

suspended=
continue_suspended() { [ -z "$suspended" ] || kill -CONT "$suspended"; suspended=; }
at_exit continue_suspended
suspend_process() { suspended=$1 && kill -STOP "$1"; }
# postmaster.pid has the number within the node. Here the process has another one.
find_postmaster() {
    pid_file=$(find "$MEMORIES_STATE_DIR" -name postmaster.pid)
    for pid in $(pgrep -x postgres); do
        [ "$(stat -Lc %d:%i "/proc/$pid/cwd/postmaster.pid" 2>/dev/null)" = "$(stat -c %d:%i "$pid_file")" ] || continue
        if grep -qs "^NSpid:.*[[:space:]]$(head -n 1 "$pid_file")\$" "/proc/$pid/status"; then echo "$pid"; fi
    done
}

if command -v pg_ctlcluster >/dev/null; then
    echo "it works while the database is suspended"
    chmod 755 .
    cat >stock.yaml <<'END'
topology: standalone
provider: local
name: stock
config:
  defaults: "1.2"
  update: {watch_s: 0}
  workload: {directory: app, database: postgresql, release: "true", services: {web: python3 -m http.server $PORT}}
END
    expect 0 memories deploy stock.yaml
    suspend_process "$(find_postmaster)"
    expect 0 memories maintenance stock on --timeout 30
    expect 0 memories maintenance stock off --timeout 30
    continue_suspended
    expect 0 memories delete stock --yes
fi

write one
expect 0 memories deploy
route_to_authority
point_at shop shop.test new.test
await_site shop.test
data=$(memories show shop --json | jq -r '.resources[] | select(.node) | .outputs.data_directory')
before=$(unchanged)
equal "$(status_of .maintenance)" null

echo "visitors get the page, also on a connection from before; the application is left alone"
python3 - "$address" <<'END'
import http.client, ssl, subprocess, sys
connection = http.client.HTTPSConnection(sys.argv[1], context=ssl._create_unverified_context())
def status():
    connection.request("POST", "/", "order", {"Host": "shop.test"})
    response = connection.getresponse()
    response.read()
    return response.status
assert status() == 200
subprocess.run(["memories", "maintenance", "on", "--message", "<b>Bäck</b> & 100%a %{secret:x}"], check=True)
assert status() == 503
END
message='&#60;b&#62;Bäck&#60;/b&#62; &#38; 100%a %{secret:x}'
is_on "$message"
for part in ' 503' 'retry-after: 60' 'cache-control: no-store' 'content-type: text/html'; do
    contains "$(visit --data order)" "$part"
done
contains "$(memories status shop)" Maintenance
contains "$(memories logs shop --service memories-gateway)" 'cause="The site is down for maintenance."'
equal "$(unchanged)" "$before"
expect 0 memories plan --detailed-exitcode
equal "$(memories run shop -- echo works </dev/null)" works
memories export shop | lacks maintenance
contains "$(memories events shop)" "maintenance page on"

echo "it outlasts a restart, an update that orders a certificate, a rollback, and heal"
expect 0 memories stop shop
expect 0 memories start shop
route_to_authority
is_on "$message"
write two '{names: [new.test]}'
expect 0 memories deploy
is_on "$message"
wait_until 40 site_curl new.test "$address" / --no-fail -o /dev/null
expect 0 memories rollback
is_on "$message"
expect 0 memories heal
is_on "$message"
expect 1 memories update --set network=null
contains "$err" 'first turn the maintenance page off'

echo "a page of the user's, up to its limit"
python3 -c 'print("<h1>Ours</h1>".ljust(65531, "x") + "last")' >page.html
expect 0 memories maintenance on --page page.html
is_on xlast
python3 -c 'print("<h1>Ours</h1>".ljust(9000, "x") + "small")' >small.html
expect 0 memories maintenance on --page small.html
is_on xsmall
expect 0 memories maintenance on --page page.html
expect 0 memories maintenance on --page page.html --json
equal "$(echo "$out" | jq -r '"\(.state) \(.changed)"')" "on false"
echo >>page.html
expect 2 memories maintenance on --page page.html
contains "$err" "larger than"
expect 2 memories maintenance on --page page.html --message both

echo "a gateway that does not respond confirms nothing, also on a second try"
suspend_process "$(pgrep -f -- "--ingress $MEMORIES_STATE_DIR/")"
for _ in 1 2; do
    expect 1 memories maintenance off --timeout 5
    contains "$err" "the gateway on node node1 does not respond"
done
continue_suspended

echo "off; a rollback to a release from that time does not bring the page back"
expect 0 memories maintenance off
contains "$(visit)" "one 8080 shop.test/a"
expect 0 memories rollback 2
contains "$(visit)" "two 8080 shop.test/a"
equal "$(status_of .maintenance)" null

echo "it works while the application is down"
touch "$data/broken"
kill "$(cat "$data/pid")"
expect 0 memories maintenance on --timeout 60
contains "$(visit)" 'Down for maintenance'
expect 0 memories maintenance off --timeout 60
