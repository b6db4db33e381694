#!/bin/sh
# ipv6_only.sh - the life of a site with a database, and of the Memories Server, on a host that has only IPv6
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"

need_acme
need_ipv6
start_host unused.test
host_drop_ipv4 1
echo "fd00::11 shop.test server.test" >>names
start_acme fd00::1
export CURL_CA_BUNDLE="$acme_trusted"
acme="acme: {directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}"

cat >app/web.py <<'END'
import http.server, socket, sys

address, _, port = sys.argv[1].rpartition(":")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{address} - {self.headers['X-Forwarded-For']}\n".encode())

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.do_GET()


class Server(http.server.ThreadingHTTPServer):
    address_family = socket.AF_INET6 if address[0] == "[" else socket.AF_INET


Server((address.strip("[]"), int(port)), Handler).serve_forever()
END
# site ADDRESS: that on which the program listens
site() {
    cat >shop.yaml <<END
topology: standalone
provider: ssh
name: shop
config:
  hosts: ["ssh://admin@[fd00:0::11]:22"]
  update: {watch_s: 0}
  network: {domain: shop.test, $acme}
  workload: {directory: ./app, database: postgresql, services: {web: 'python3 web.py "$1:\$PORT"'}}
END
}
status_has() { memories status "$1" 2>&1 | tr -s ' \n' ' ' | finds -F "$2"; }

echo "a program that listens on 0.0.0.0"
site 0.0.0.0
mv "$hosts_dir/known_hosts" known_hosts
expect 1 memories plan shop.yaml
contains "$(echo "$err" | tr -s ' \n' ' ')" "ssh -oPort=22 admin@fd00:0::11"
mv known_hosts "$hosts_dir"
expect 0 memories deploy shop.yaml
contains "$(echo "$out" | tr -s ' ')" "shop.test AAAA fd00::11"
wait_until 60 status_has shop "has no AAAA record in DNS: create an AAAA record that points to fd00::11"
set_records aaaa shop.test fd00::12
wait_until 60 status_has shop "points to fd00::12, whose port 80 does not respond to the node"
set_records a shop.test 192.0.2.1 # a proxy for visitors without IPv6, which the host can't reach
set_records aaaa shop.test fd00::11
wait_until 150 serves shop.test 0.0.0.0 fd00::1

echo "another program gets no visitors by listening at the same port of the IPv6 address"
port=$(on_host 1 "ss -Hltnp | sed -n 's/.* 0.0.0.0:\([0-9]*\) .*python3.*/\1/p'")
on_host 1 "systemd-run --quiet --unit owners python3 -m http.server --bind fd00::11 --directory /mnt $port"
wait_until 30 on_host 1 "ss -Hltn | grep -qF '[fd00::11]:$port '"
for _ in $(seq 20); do serves shop.test 0.0.0.0 fd00::1; done
on_host 1 systemctl stop owners

echo "updates to one on its own address, and back"
begin_load https://shop.test --authority "$acme_trusted"
site %a
expect 0 memories update shop shop.yaml
serves shop.test '[fd00::11]' fd00::1
expect 0 memories rollback shop
serves shop.test 0.0.0.0 fd00::1
nothing_lost "between 0.0.0.0 and the IPv6 address; $(acme_orders) orders"
status_has shop running

echo "the data"
# shellcheck disable=SC2016 # for the node
sql() { memories run shop -- sh -c 'psql "$DATABASE_URL" -qAtc "$0"' "$1"; }
sql "CREATE TABLE orders AS SELECT 7"
expect 0 memories backup shop shop.backup
sql "DELETE FROM orders"
expect 0 memories restore shop shop.backup --yes
equal "$(sql 'TABLE orders')" 7

echo "a plain port is of IPv6, and a program that listens on 0.0.0.0 is told so"
cat >plain.yaml <<'END'
{topology: standalone, provider: ssh, name: plain, config: {hosts: [{ssh: server.test, address: "FD00:0::11"}],
  workload: {directory: ./app, command: [python3, "%p/web.py", "0.0.0.0:9000"], ports: [9000], health: {path: /}}}}
END
printf 'Host server.test\n    HostKeyAlias fd00::11\n' >>"$hosts_dir/ssh_config"
expect 1 memories deploy plain.yaml
contains "$err" "make the service listen on :: or on %a"
sed -i 's/0.0.0.0:/%a:/' plain.yaml
expect 0 memories deploy plain.yaml
contains "$out" "http://[fd00::11]:9000"
equal "$(plain_status 'http://[fd00::11]:9000')" 200

echo "the Memories Server without a domain, also after the state directory is lost"
echo '{topology: standalone, provider: ssh, name: notes, config: {hosts: [server.test]}}' >notes.yaml
expect 0 memories deploy notes.yaml
connect notes
equal "$MEMORIES_SERVER_URL" "https://[fd00::11]:8000"
remember hail 'Hail on the maize'
id=$(memories show notes --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["id"])')
(
    export MEMORIES_STATE_DIR="$test_dir/elsewhere"
    expect 0 memories recover "$id" notes.yaml
    expect 0 memories rotate notes --ca
    connect notes
    recalls maize hail
)
