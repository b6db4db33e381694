#!/bin/sh
# blocked_port.sh - a command names a port that a firewall blocks, and does not wait for it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
command -v nft >/dev/null || skip "nft is not installed"
cloud_alone "$@"
nft add table inet blocked || skip "the kernel has no nftables"
cd "$test_dir" || exit 1

block() { nft "flush table inet blocked; table inet blocked { chain input { type filter hook input priority 0; tcp dport $1 $2; }; }"; }
configure() {
    mkdir -p app
    echo "$1" >app/version
    echo "{topology: standalone, provider: local, config: {isolation: process, update: {watch_s: 0}, workload: {directory: app,
        command: [python3, -m, http.server, --bind, '%a', --directory, '%p', '8131'], ports: [8131], health: {path: /}}}}" >site.yaml
}

configure 1
expect 0 memories deploy site.yaml --name site

echo "the receiver's"
block 8437 drop
configure 2
expect 1 memories update site site.yaml --timeout 300
contains "$err" "memories: port 8437 of node1 is blocked: "
contains "$err" "ufw allow 8437/tcp"

echo "that of the health check"
block 8131 reject
expect 1 memories update site site.yaml --timeout 300 --no-rollback
contains "$err" "memories: port 8131 of node1 is blocked: workload listens on "

nft delete table inet blocked
expect 0 memories update site site.yaml
