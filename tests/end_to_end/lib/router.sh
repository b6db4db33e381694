# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# router.sh - applications with sites on one booted host, $host; sourced after tests/env.sh
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

# start_host NAME… - these names lead to it, in the test's own namespaces. $host_count may ask for more hosts
start_host() {
    # shellcheck disable=SC2119 # these tests have no arguments
    hosts_network
    hosts_start "${host_count:-1}"
    host=$(host_address 1)
    cd "$test_dir" || exit 1
    printf '%s\n' "127.0.0.1 localhost" "$host $*" >names
    mount --bind names /etc/hosts
    export no_proxy='*'
    build_shop app/shop
}

# application NAME PORT NETWORK - writes NAME.yaml
application() {
    cat >"$1.yaml" <<END
topology: standalone
provider: ssh
name: $1
config:
  hosts: [admin@host1]
  update: {watch_s: 0}
  network: {$3}
  workload: {directory: ./app, command: ["%p/shop", 0.0.0.0, "$2", $1], ports: [$2], health: {path: /}}
END
}

# serves NAME WORD [CLIENT] - with a certificate of $CURL_CA_BUNDLE, and the client's true address
serves() {
    [ "$(curl -s -m 30 --interface "${3:-10.0.0.1}" "https://$1" | cut -d ' ' -f 1,3)" = "$2 ${3:-10.0.0.1}" ]
}

plain_status() { curl -s -m 30 -o /dev/null -w '%{http_code}' "$@"; }

# is_closed ADDRESS PORT - to a program of the host that is not root. Root gets in, so somebody listens.
is_closed() {
    connects="timeout 1 bash -c ': </dev/tcp/$1/$2'"
    wait_until 30 on_host 1 "$connects"
    expect 124 on_host 1 "setpriv --reuid guest $connects"
}

inner_ports() { on_host 1 "sed -n 's/^port 443 //p' /var/lib/memories.guests/*/sites"; }
