#!/bin/sh
# life.sh [download|host] - within a bare system of check.sh: installs, uses and purges the packages of /debs,
# and upgrades those of /release to them
#
# `download` comes first, with a network, and so does `host` in the system that will have the site. All else runs in the
# booted machine, which reaches only that host.
set -eu
export DEBIAN_FRONTEND=noninteractive LANG=C.UTF-8
cd /root
say() { printf '\n---- %s\n' "$*"; }
run() { echo "\$ $*"; "$@"; }
fail() { echo "FAILED: $*"; exit 1; }
packages=$(sed -n '/^Package: .*-dbgsym$/d; s/^Package: //p' /debs/Packages)
images=/var/lib/memories/images
deployments='single cluster shop site' # those that live through the upgrade
own_address=10.0.0.1 host_address=10.0.0.2 domain=shop.example.org

# get ARGUMENT… - apt-get, of whose output only the sums and our own words are shown
get() {
    echo "\$ apt-get $*"
    apt-get -y "$@" >apt.log 2>&1 || fail "$(tail -n 30 apt.log)"
    grep -E 'newly installed|^After this|^Assembling|^memories(-[a-z]*)?: |warning.*memories' apt.log || :
}

# refused PART COMMAND… - it fails, and says this
refused() {
    part=$1
    shift
    if run "$@" >refusal 2>&1; then fail "it has succeeded: $(cat refusal)"; fi
    cat refusal
    grep -Fq -- "$part" refusal || fail "it does not say: $part"
}

# api ID PATH OPTION…
api() (
    eval "$(memories env "$1")"
    path=$2
    shift 2
    curl -fsS --cacert "$MEMORIES_CA_CERTIFICATE" -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" "$@" "$MEMORIES_SERVER_URL$path"
)
store_note() { api "$1" /v1/memories/hail -X PUT --json '{"text": "Hail; a third of the maize is down"}'; }
find_note() { api "$1" /v1/search --json '{"query": "maize"}' | grep '"hail"' || fail "$1 does not find its note"; }
nodes() { pgrep -x 'memories-node|memories-server|memories-gatewa|etcd' | paste -sd ' '; }
programs() { for pid in $(nodes); do readlink "/proc/$pid/exe" || :; done; }
as_ann() { runuser -u ann -- env -C /home/ann XDG_RUNTIME_DIR="/run/user/$(id -u ann)" "$@"; }
agents() {
    systemctl show --value --property=MainPID memories-agent
    as_ann systemctl --user show --value --property=MainPID memories-agent
}

# Waits until root's agent has checked the four deployments, and found them running.
agent_finds_all_well() {
    for _ in $(seq 120); do
        curl -sS --oauth2-bearer "$(cat .local/state/memories/agent/metrics.token)" http://127.0.0.1:9470/metrics >metrics || :
        [ "$(grep -c '^memories_deployment_up{.* 1$' metrics)" != 4 ] || return 0
        sleep 1
    done
    fail "the agent says: $(cat metrics)"
}

# begin_load ID - clients that never try again: they read and write notes, or visit the application
begin_load() {
    (
        eval "$(memories env "$1")"
        set -- --ready "$1.ready" --written "$1.written" --pause 0.25
        [ -n "${MEMORIES_SERVER_URL:-}" ] || exec python3 /test-lib/load.py "$@" --body SERIAL "$MEMORIES_ENDPOINT"
        LOAD_TOKEN=$MEMORIES_SERVER_TOKEN exec python3 /test-lib/load.py "$@" --body '{"memories": [{"text": "SERIAL"}]}' \
            --authority "$MEMORIES_CA_CERTIFICATE" "$MEMORIES_SERVER_URL/v1/memories?space=load"
    ) >"$1.load" &
    echo $! >"$1.pid"
    until [ -e "$1.ready" ]; do
        kill -0 $! || fail "the load on $1 has ended"
        sleep 0.1
    done
}

# no_request_lost ID - ends its load
no_request_lost() {
    kill "$(cat "$1.pid")"
    wait "$(cat "$1.pid")"
    echo "load on $1: $(cat "$1.load")"
    grep -q '"failed": 0,' "$1.load" || fail "$1 has lost requests"
}

no_note_lost() {
    find_note "$1"
    api "$1" '/v1/memories?space=load&f=jsonl' | sed 's/.*"text":"\([0-9]*\)".*/\1/' | sort >stored
    sort "$1.written" | diff - stored || fail "$1 has not the notes that it has acknowledged"
}

visitors() (
    eval "$(memories env shop)"
    curl -fsS "$MEMORIES_ENDPOINT" | sed 's/.*visitor //'
)

orders() { curl -fsS "https://$domain/orders" | sort; }
no_order_lost() { [ "$(orders)" = "$(echo tea | sort - site.written)" ] || fail "the site has not the orders that it has acknowledged"; }
site_says() { [ "$(curl -fsS "https://$domain")" = "$1" ] || fail "the site does not say: $1"; }
site_protocol() { await -o /dev/null -w '%{http_version}' "https://$domain"; }
on_host() { ssh -n $host_address "$@"; }
site_processes() { on_host "pgrep -x 'gunicorn|memories-server|memories-gatewa'; pgrep -ox postgres" | paste -sd ' '; }

# Pebble stands in for Let's Encrypt, and this machine trusts the certificates that it issues.
start_authority() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble \
        -addext subjectAltName=IP:$own_address -keyout pebble.key -out pebble.pem 2>/dev/null
    cat >pebble.json <<END
{"pebble": {"listenAddress": "$own_address:14000", "managementListenAddress": "$own_address:15000",
            "certificate": "pebble.pem", "privateKey": "pebble.key", "httpPort": 80, "tlsPort": 443}}
END
    pebble-challtestsrv -http01 '' -https01 '' -tlsalpn01 '' -defaultIPv4 $host_address -defaultIPv6 '' \
        -dns01 $own_address:8053 -management 127.0.0.1:8055 >dns.log 2>&1 &
    PEBBLE_VA_NOSLEEP=1 pebble -config pebble.json -dnsserver $own_address:8053 >pebble.log 2>&1 &
    await --cacert pebble.pem -o /usr/local/share/ca-certificates/pebble.crt https://$own_address:15000/roots/0
    update-ca-certificates >/dev/null
    echo "$host_address $domain" >>/etc/hosts
}

# await ARGUMENT… - curl, until it succeeds
await() { curl -fs --retry 120 --retry-delay 1 --retry-all-errors "$@" || fail "no answer to: curl $*"; }

# The booted host reaches no mirror, so it gets now what the site would install. /operator is root's home on the other machine.
prepare_host() {
    echo 'create_main_cluster = false' | install -D -m 644 /dev/stdin /etc/postgresql-common/createcluster.d/none.conf
    get update
    get install --no-install-recommends ca-certificates gunicorn haproxy iproute2 lego logrotate nftables openssh-server \
        postgresql python3-psycopg2
    systemctl --quiet disable haproxy postgresql
    install -d -m 700 .ssh /operator/.ssh
    ssh-keygen -q -t ed25519 -N '' -f /operator/.ssh/id_ed25519
    cp /operator/.ssh/id_ed25519.pub .ssh/authorized_keys
    echo "$host_address $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/operator/.ssh/known_hosts
}

download() {
    echo 'deb [trusted=yes] file:/debs ./' >/etc/apt/sources.list.d/memories.list
    get update
    get install --download-only /release/*.deb
    # shellcheck disable=SC2086 # a list of words
    get install --download-only --reinstall $packages curl etcd-server haproxy libgomp1 libpcre2-8-0 pebble redis-server
}

smallest_installation() {
    say "The least that can be installed says what is missing"
    get install --no-install-recommends memories
    echo '{topology: standalone, provider: local, config: {}}' >one.yaml
    refused 'apt-get install memories-provider-aws' memories plan one.yaml --provider aws
    refused 'apt-get install memories-topology-consensus' memories plan /usr/share/doc/memories/examples/server.yaml
    refused 'apt-get install memories-server' memories deploy one.yaml

    say "A site needs the gateway, and no server"
    get install --no-install-recommends memories-gateway python3 curl
    mkdir site
    echo hello >site/index.html
    echo '{topology: standalone, provider: local, config: {isolation: process, network: {load_balancer: true},
        workload: {directory: site, ports: [8080], command: [python3, -m, http.server, -b, "%a", -d, "%p", "8080"]}}}' >site.yaml
    refused 'apt-get install haproxy' memories deploy site.yaml --name site
    get install --no-install-recommends haproxy
    run memories deploy site.yaml --name site
    (eval "$(memories env site)" && curl -fsS "$MEMORIES_ENDPOINT") | grep hello || fail "the site does not answer"
    run memories delete site
    get purge --autoremove haproxy memories memories-gateway
}

usual_installation() {
    say "The package memories brings what a site on a rented server needs"
    get install memories curl
    for package in ca-certificates memories-gateway memories-provider-ssh memories-server memories-topology-postgres openssh-client; do
        dpkg-query --show $package | grep '[0-9]' || fail "$package is not installed"
    done
    run /debs/tests/plain

    say "Nodes on this machine need HAProxy and etcd, and the images then get a copy of HAProxy"
    echo '{topology: consensus, provider: local, config: {server: {}, network: {load_balancer: true}}}' >three.yaml
    refused 'apt-get install etcd-server' memories deploy three.yaml
    get install haproxy
    tar -xOf $images/memories-server.tar --wildcards '*/layer.tar' | tar -t ./haproxy ./usr/share/doc/haproxy/copyright
    tar -xOf $images/memories-gateway.tar --wildcards '*/layer.tar' | tar -t ./lego

    say "A new deployment, by root and by a user"
    useradd --create-home ann
    loginctl enable-linger ann
    systemctl start "user@$(id -u ann)"
    run /debs/tests/notes
    run as_ann /debs/tests/notes
}

optional_packages() {
    say "Maps need the worker"
    cp -R /usr/share/doc/memories/examples/fields .
    echo '{topology: standalone, provider: local,
        config: {server: {sources: [{name: parcels, kind: vector, path: fields/parcels.geojson}]}}}' >maps.yaml
    refused 'apt-get install memories-worker' memories deploy maps.yaml --name maps
    get install memories-worker
    run memories deploy maps.yaml --name maps
    api maps /v1/sources/parcels/items | grep -o '"numberReturned":[1-9][0-9]*' || fail "there are no parcels"
    run "$(dpkg -L memories-worker | grep '/images/memories-worker$')/run" --version
    run memories delete maps

    say "Programs and plugins of one's own"
    get install libmemories-kit-dev python3-memories
    run /debs/tests/library
}

triggers() {
    say "What nodes get follows the libraries of this machine"
    get install --reinstall libpcre2-8-0
    [ "$(grep -cE '^Assembling .*-(server|gateway|worker)' apt.log)" = 4 ] || fail "not all four were assembled"
    get install --reinstall libltdl7
    ! grep -q "^Assembling $images/memories-server.tar" apt.log || fail "the image has no libltdl, and was assembled"
    get install --reinstall libgomp1
    grep -q "^Assembling $images/memories-worker" apt.log || fail "the worker's folder has the former libgomp"

    say "It also follows the removal and the installation of HAProxy"
    get purge haproxy
    run /debs/tests/plain
    [ ! -e $images/memories-worker/haproxy ] || fail "the worker's folder still has HAProxy"
    get install haproxy
    [ -x $images/memories-worker/haproxy ] || fail "the worker's folder has no HAProxy"
}

# The last release was built for /usr: its files get the places of the default prefix, and variables lead to them.
from_usr_local() {
    say "The packages take over from /usr/local, as installing-from-source.md says"
    tar -C /release/installed -c . |
        tar -C /usr/local -x --transform 's,^\./lib/[^/]*-linux-[^/]*,./lib,;s,zsh/vendor-completions,zsh/site-functions,'
    ldconfig
    hash -r
    rm -rf .local/state/memories
    export MEMORIES_LIBEXEC_DIR=/usr/local/libexec/memories MEMORIES_PLUGIN_PATH=/usr/local/lib/memories/plugins-1
    run /usr/local/bin/memories deploy one.yaml --name built
    store_note built
    unset MEMORIES_LIBEXEC_DIR MEMORIES_PLUGIN_PATH
    programs | grep ^/usr/local/ || fail "nothing runs from /usr/local"

    get install --reinstall memories
    grep -q 'another installation in /usr/local' apt.log || fail "no warning of /usr/local"
    sed -n '/^    cd \/usr\/local$/,/^$/p' /usr/share/doc/memories/sdk/installing-from-source.md | sed 's/sudo //' | sh -e
    left=$(find /usr/local -ipath '*memories*')
    [ -z "$left" ] || fail "left of the last release: $left"
    hash -r
    run memories update built
    run memories restart built
    find_note built
    ! programs | grep ^/usr/local/ || fail "the last release still runs"
    run memories delete built
}

last_release() {
    say "Deployments and agents of the last release's packages"
    # shellcheck disable=SC2086 # a list of words
    get purge --autoremove $packages haproxy
    rm -rf .local/state/memories
    get install /release/*.deb pebble redis-server
    cp -R /usr/share/doc/memories/examples/application shop
    sed -i 's/^ThreadingHTTPServer/Handler.do_POST = lambda self: (self.rfile.read(int(self.headers["Content-Length"])), self.do_GET())\n&/' \
        shop/app/server.py
    run memories deploy one.yaml --name single
    run memories deploy three.yaml --name cluster
    run memories deploy shop/memories.yaml
    start_authority
    cp -R /scripts/site orders
    run memories deploy orders/memories.yaml
    await "https://$domain"
    protocol=$(site_protocol)
    curl -fsS "https://$domain" -d tea
    store_note single
    store_note cluster
    for id in $deployments; do run memories backup "$id" "$id.old"; done
    run memories agent --install --listen 9470
    run as_ann memories agent --install
}

upgrade() {
    say "The server and the library are upgraded together or not at all"
    refused 'would break libmemories-core0' dpkg --unpack /debs/memories-server_*.deb
    refused 'would break memories-' dpkg --unpack /debs/libmemories-core0_*.deb

    say "An upgrade loses no request, and restarts only the agents"
    before=$(nodes) site_before=$(site_processes)
    for id in $deployments; do begin_load "$id"; done
    get upgrade --with-new-pkgs
    for package in $packages; do
        case $package in *-cross) continue ;; esac
        [ "$(dpkg-query --show --showformat '${Version}' "$package")" = "$(dpkg-deb --field /debs/memories_*.deb Version)" ] ||
            fail "the upgrade has not brought $package"
    done
    [ "$(apt-mark showauto etcd-server haproxy | wc -l)" = 2 ] || fail "the last release has not brought etcd-server and haproxy"
    ! apt-get --simulate autoremove | grep -E '^Remv (etcd-server|haproxy) ' || fail "autoremove takes what the nodes need"
    for pid in $(agents); do
        [ "$(readlink "/proc/$pid/exe")" = /usr/libexec/memories/memories-agent ] || fail "the agent $pid is not a new one"
    done
    agent_finds_all_well
    for id in $deployments; do run memories status "$id"; done
    [ "$(nodes)" = "$before" ] || fail "the nodes were $before, and are $(nodes)"
    no_request_lost single
    no_request_lost shop
}

site_after_the_upgrade() {
    say "The site is planned, updated and backed up, and gets a new version, without a lost request"
    run memories plan site >site.plan
    cat site.plan
    ! grep -q node/ site.plan || fail "the plan changes the node"
    run memories update site
    [ "$(site_processes)" = "$site_before" ] || fail "the site's processes were $site_before, and are $(site_processes)"
    run memories backup site site.busy
    sed -i 's/first version/second version/' orders/orders.py
    run memories update site orders/memories.yaml
    site_says 'second version'
    run memories rollback site
    site_says 'first version'
    run memories status site --exit-code
    no_request_lost site
    no_order_lost
}

after_the_upgrade() {
    say "The nodes get the new programs; behind a balancer, that loses no request either"
    for id in $deployments; do
        run memories update "$id"
        run memories restart "$id"
    done
    no_request_lost cluster
    # The balancer's supervisor outlives a rolling restart.
    [ "$(programs | grep '(deleted)$')" = '/usr/libexec/memories/memories-node (deleted)' ] || fail "these run: $(programs)"
    run memories stop cluster
    run memories start cluster
    ! programs | grep '(deleted)$' || fail "the last release still runs"
    on_host pgrep -x memories-gatewa || fail "the site has not the new gateway"
    # The site keeps the protocol that its release offered, except where HAProxy truncates responses of HTTP/2.
    if on_host /usr/sbin/haproxy -v | grep -q 'version 2[.]6'; then protocol=1.1; fi
    [ "$(site_protocol)" = "$protocol" ] || fail "the site does not speak HTTP/$protocol"
    [ "$(grep -c 'Issued certificate' pebble.log)" = 1 ] || fail "the site has ordered another certificate"

    say "Backups of both releases can be restored"
    for id in $deployments; do
        run memories backup "$id" "$id.new"
        run memories restore "$id" "$id.old"
    done
    find_note single
    find_note cluster
    [ "$(visitors)" = 1 ] || fail "the shop has not the data of its old backup"
    [ "$(orders)" = tea ] || fail "the site has not the data of its old backup"
    for id in $deployments; do run memories restore "$id" "$id.new"; done
    no_note_lost single
    no_note_lost cluster
    no_order_lost
    [ "$(visitors)" -gt "$(wc -l <shop.written)" ] || fail "the shop has lost visitors"
}

removal() {
    say "Nothing is left"
    for id in $deployments; do run memories delete "$id"; done
    ! on_host ps -eo comm | grep -E '^(memories|gunicorn|haproxy|postgres)' || fail "the site still runs"
    # As after an upgrade that was interrupted.
    run dpkg --unpack /debs/memories-worker_*.deb
    run dpkg --remove memories-worker
    # shellcheck disable=SC2086 # a list of words
    get remove $packages
    [ -z "$(pgrep '^memories')" ] || fail "still running: $(pgrep -a '^memories')"
    get purge '~c'
    rm /etc/apt/sources.list.d/memories.list
    left=$(find /etc /usr /var -path /var/cache/apt -prune -o -iname '*memories*' -print)
    [ -z "$left" ] || fail "left: $left"
    echo "find /etc /usr /var -iname '*memories*' finds nothing"
}

case ${1:-} in
download) download; exit ;;
host) prepare_host; exit ;;
esac
systemctl is-system-running --wait >/dev/null || :
grep PRETTY_NAME /etc/os-release
smallest_installation
usual_installation
optional_packages
triggers
from_usr_local
last_release
upgrade
site_after_the_upgrade
after_the_upgrade
removal
: >passed
