#!/bin/sh
# life.sh [download] - within a bare system of check.sh: installs the packages of /debs, uses, upgrades and purges them
#
# `download` comes first, with a network. All else runs in the booted machine, which has none.
set -eu
export DEBIAN_FRONTEND=noninteractive LANG=C.UTF-8
cd /root
say() { printf '\n---- %s\n' "$*"; }
run() { echo "\$ $*"; "$@"; }
fail() { echo "FAILED: $*"; exit 1; }
packages=$(sed -n '/^Package: .*-dbgsym$/d; s/^Package: //p' /debs/Packages)
images=/var/lib/memories/images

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
nodes() { pgrep -x 'memories-node|memories-server|etcd' | paste -sd ' '; }
as_ann() { runuser -u ann -- env -C /home/ann XDG_RUNTIME_DIR="/run/user/$(id -u ann)" "$@"; }
agents() {
    systemctl show --value --property=MainPID memories-agent
    as_ann systemctl --user show --value --property=MainPID memories-agent
}

download() {
    echo 'deb [trusted=yes] file:/debs ./' >/etc/apt/sources.list.d/memories.list
    get update
    # shellcheck disable=SC2086 # a list of words
    get install --download-only --reinstall $packages curl libgomp1 libpcre2-8-0
}

smallest_installation() {
    say "The least that can be installed says what is missing"
    get install --no-install-recommends memories
    echo '{topology: standalone, provider: local, config: {}}' >one.yaml
    refused 'apt-get install memories-provider-aws' memories plan one.yaml --provider aws
    refused 'apt-get install memories-topology-consensus' memories plan /usr/share/doc/memories/examples/server.yaml
    refused 'apt-get install memories-server' memories deploy one.yaml
    get purge --autoremove memories
}

from_the_last_release() {
    say "A deployment of the last release, which is in /usr/local"
    get install --no-install-recommends curl etcd-server iproute2 libjson-c5 libltdl7 libmicrohttpd12 libsqlite3-0 libxml2 \
        libyaml-0-2 netbase nftables
    cp -R /release/usr/local /usr
    ldconfig
    echo '{topology: consensus, provider: local, config: {}}' >three.yaml
    run /usr/local/bin/memories deploy one.yaml --name old
    run /usr/local/bin/memories deploy three.yaml --name cluster
    before=$(nodes)

    say "The packages take over, as install.md says"
    get install memories
    grep -q 'another installation in /usr/local' apt.log || fail "no warning of /usr/local"
    sed -n '/^    cd \/usr\/local$/,/^$/p' /usr/share/doc/memories/install.md | sed 's/sudo //' | sh -e
    left=$(cd /release && find usr/local ! -type d | while read -r file; do [ ! -e "/$file" ] || echo "$file"; done)
    [ -z "$left" ] || fail "left of the last release: $left"
    run memories list
    [ "$(nodes)" = "$before" ] || fail "the nodes were $before, and are $(nodes)"
    run memories update old
    run memories update cluster --set 'server={}'
    run memories restart old
    for id in old cluster; do
        store_note $id
        find_note $id
    done
    for pid in $(nodes); do
        case $(readlink "/proc/$pid/exe") in /usr/local/*) fail "the last release still runs: $(readlink "/proc/$pid/exe")" ;; esac
    done
}

first_use() {
    say "A new deployment, by root and by a user"
    useradd --create-home ann
    loginctl enable-linger ann
    systemctl start "user@$(id -u ann)"
    run /debs/tests/notes
    run as_ann /debs/tests/notes
    tar -xOf $images/memories-server.tar --wildcards '*/layer.tar' | tar -t ./haproxy ./usr/share/doc/haproxy/copyright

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

upgrade() {
    say "The server and the library are upgraded together or not at all"
    refused 'would break libmemories-core0' dpkg --unpack /debs/next/memories-server_*.deb
    refused 'would break memories-' dpkg --unpack /debs/next/libmemories-core0_*.deb

    say "Nodes and agents outlive an upgrade"
    run memories agent --install
    run as_ann memories agent --install
    before=$(nodes) former_agents=$(agents)
    get install /debs/next/*.deb
    [ "$(nodes)" = "$before" ] || fail "the nodes were $before, and are $(nodes)"
    for pid in $(agents); do
        [ "$(readlink "/proc/$pid/exe")" = /usr/libexec/memories/memories-agent ] ||
            fail "the agents were $former_agents; $pid is not a new one"
    done
    find_note old
    find_note cluster

    say "What nodes get follows the libraries of this machine"
    get install --reinstall libpcre2-8-0
    [ "$(grep -cE '^Assembling .*-(server|worker)' apt.log)" = 2 ] || fail "not both were assembled"
    get install --reinstall libltdl7
    ! grep -q "^Assembling $images/memories-server.tar" apt.log || fail "the image has no libltdl, and was assembled"
    get install --reinstall libgomp1
    grep -q "^Assembling $images/memories-worker" apt.log || fail "the worker's folder has the former libgomp"
}

removal() {
    say "Nothing is left"
    run memories delete old
    run memories delete cluster
    # As after an upgrade that was interrupted.
    run dpkg --unpack /debs/next/memories-worker_*.deb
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

if [ "${1:-}" = download ]; then
    download
    exit
fi
systemctl is-system-running --wait >/dev/null || :
grep PRETTY_NAME /etc/os-release
smallest_installation
from_the_last_release
first_use
upgrade
removal
: >passed
