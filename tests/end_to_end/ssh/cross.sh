#!/bin/sh
# cross.sh - a host with the other architecture gets its own gateway and server, which answer under qemu-user
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"
. "$srcdir/tests/end_to_end/lib/packages.sh"
other=$MEMORIES_CROSS_ARCHITECTURE
[ -z "${MEMORIES_TEST_TARBALL:-}" ] || other=$(uname -m | sed 's/x86_64/arm64/; s/aarch64/x86_64/')
case $other in
arm64) cpu=aarch64 ;;
x86_64) cpu=x86_64 ;;
*) skip "no programs for the other architecture were built (make install-cross)" ;;
esac
emulator=$(command -v "qemu-$cpu-static") || skip "qemu-user-static is not installed"
need_acme

host_count=2
start_host shop.test
start_acme 10.0.0.1
set_records a shop.test "$host"
export CURL_CA_BUNDLE="$acme_trusted"
cc -shared -fPIC -DOTHER_CPU="\"$cpu\"" -o other_cpu.so "$srcdir/tests/end_to_end/ssh/other_cpu.c"

# give_other_cpu N
give_other_cpu() {
    on_host "$1" 'install /dev/stdin /usr/local/lib/other_cpu.so' <other_cpu.so
    on_host "$1" 'install /dev/stdin /usr/local/bin/qemu' <"$emulator"
    on_host "$1" 'umask 022 && echo /usr/local/lib/other_cpu.so >/etc/ld.so.preload'
    on_host "$1" systemctl daemon-reexec
    equal "$(ssh "host$1" uname -m)" $cpu
}
give_other_cpu 1
is_emulated() { on_host 1 "pgrep -f '^/usr/local/bin/qemu .*/$1 '" >/dev/null; }

# site NAME HOSTS PORT NETWORK
site() {
    echo "{name: $1, topology: standalone, provider: ssh, config: {hosts: [$2], update: {watch_s: 0}, network: {$4},
           workload: {directory: ./pages, command: [python3, -m, http.server, --directory, '%p', '$3'], ports: [$3],
                      health: {path: /}}}}" >"$1.yaml"
}
shows() { [ "$(curl -s -m 30 "$1")" = "$2" ]; }
mkdir pages
echo first >pages/index.html

echo "without the programs for it, no node moves to such a spare"
site blog 'host2, host1' 8090 'load_balancer: {ports: [{port: 8000, to: 8090}]}'
expect 0 memories deploy blog.yaml
mkdir native
ln -s "$MEMORIES_IMAGE_DIR"/memories-* native
expect 2 env MEMORIES_IMAGE_DIR="$test_dir/native" memories heal blog --node node1 --allow-data-loss
contains "$err" "and the host host1 is $other"
shows "http://$(host_address 2):8000" first

echo "a site gets its certificate, and an update"
use_chosen_installation
expect 0 memories doctor ssh --set 'hosts=[host1]'
printf %s "$out" | lacks gateway
site shop host1 8080 "domain: shop.test, acme: {directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}"
expect 0 memories deploy shop.yaml
wait_until 150 shows https://shop.test first
is_emulated memories-gateway
echo second >pages/index.html
expect 0 memories update shop shop.yaml
shows https://shop.test second

echo "the server keeps a note"
echo '{name: notes, topology: standalone, provider: ssh, config: {hosts: [host1], server: {}}}' >notes.yaml
expect 0 memories deploy notes.yaml
is_emulated memories-server
eval "$(memories env notes)"
ask() { curl -sSf --cacert "$MEMORIES_CA_CERTIFICATE" -H "Authorization: Bearer $MEMORIES_SERVER_TOKEN" "$@"; }
ask -X PUT --json '{"text": "Hail on the maize"}' "$MEMORIES_SERVER_URL/v1/memories/hail" | finds revision
ask --json '{"query": "maize"}' "$MEMORIES_SERVER_URL/v1/search" | finds Hail

echo "a swarm's images are chosen by the hosts"
for name in blog notes; do expect 0 memories delete $name; done
give_other_cpu 2
echo '{topology: swarmed, provider: ssh, config: {hosts: [host1, host2], swarm: {manager_nodes: 1, worker_nodes: 1}}}' >swarm.yaml
expect 0 memories plan swarm.yaml --json
contains "$out" "\"architecture\":\"$other\",\"haproxy\":\"node\""
