# shellcheck shell=sh disable=SC2154,SC2034 # what tests/env.sh and acme.sh define, and what tests use
# sites.sh - deployments with sites on local, in a network that has its own authority and /etc/hosts; sourced
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"

# prepare_sites [ARGUMENT…] - first of all; the script goes on with these arguments. $acme is the value of network.acme.
prepare_sites() {
    need_acme
    command -v haproxy >/dev/null || skip "haproxy is not installed"
    cloud_alone "$@"
    cd "$test_dir" || exit 1
    echo "127.0.0.1 localhost" >hosts
    mount --bind hosts /etc/hosts || skip "/etc/hosts can't be replaced"
    ip address add 192.0.2.1/32 dev lo
    start_acme 192.0.2.1
    acme="{directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}"
}

# point_at DEPLOYMENT NAME… - makes their records. $addresses are those of the balancer or the nodes, $address the first.
point_at() {
    addresses=$(memories show "$1" --json | python3 -c 'import json, sys
resources = json.load(sys.stdin)["resources"]
def of(kind): return [one["outputs"]["address"] for one in resources if one["type"] == kind]
print(*of("local.balancer") or of("local.node"))')
    address=${addresses%% *}
    shift
    printf '127.0.0.1 localhost\n%s\n' "$address $*" >hosts
    # shellcheck disable=SC2086 # a list
    for pointed; do set_records a "$pointed" $addresses; done
}

# await_site NAME [PATH] - at each address
await_site() {
    for awaited in $addresses; do wait_until 40 site_curl "$1" "$awaited" "${2:-/}" -o /dev/null; done
}

# route_to_authority - after `deploy`: nodes in namespaces know the test's machine only by an address beside their own
route_to_authority() {
    ip -brief -4 address 2>/dev/null | while read -r link _ beside _; do
        case $link in mem*) link=${link%@*} ;; *) continue ;; esac
        ip -netns "mem-${link#mem}" route replace "$acme_address" via "$beside"
    done
}
