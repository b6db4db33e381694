#!/bin/sh
# consensus.sh - the server beside each member of a cluster on this machine
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

cd "$test_dir" || exit 1
echo '{topology: consensus, provider: local, config: {server: {}, update: {watch_s: 0}}}' >three.yaml
servers() { memories status three --json | grep -o '"address":"https://[^"]*:2379"' | cut -d '"' -f 4 | sed 's/2379$/8000/'; }
all_recall() { for url in $(servers); do recalls "$1" "$2"; done; url=; }

expect 3 memories validate three.yaml --set consensus.client_port=8000
contains "$err" "port 8000 is already used by config.server"
expect 3 memories validate three.yaml --set server.replicas=2
for topology in consensus standalone swarmed; do
    memories plan three.yaml -t $topology --spec --set server.exact_search=false | finds approximate-search
    memories plan three.yaml -t $topology --spec --set server.exact_search=true | lacks 'approximate-search\|KEEPS_BOTH\|NEEDS_COUNT\|EMPTY_FILTERS'
    MEMORIES_DEFAULTS=1.0 memories plan three.yaml -t $topology --spec | finds 'KEEPS_BOTH": "false'
    MEMORIES_DEFAULTS=1.2 memories plan three.yaml -t $topology --spec | finds 'NEEDS_COUNT": "true'
    MEMORIES_DEFAULTS=1.2 memories plan three.yaml -t $topology --spec | finds 'EMPTY_FILTERS": "true'
done

echo "what one has acknowledged, all have"
expect 0 memories deploy three.yaml --name three
connect three
equal "$(servers | wc -l)" 3
remember hail 'Hail on the maize'
all_recall maize hail

echo "a new member has the notes"
expect 0 memories heal three --node node2
all_recall maize hail

echo "the servers leave a running cluster, and come to it, in turns"
echo '{topology: consensus, provider: local, config: {}}' >bare.yaml
expect 0 memories update three bare.yaml
expect 0 memories update three three.yaml
connect three
all_recall maize hail

echo "a restore takes them all back"
expect 0 memories backup three three.backup
remember frost 'Frost on the maize'
all_recall maize 'frost hail'
expect 0 memories restore three three.backup --yes
all_recall maize hail

echo "a server that hangs is told of, and clients are sent to another"
pid=$(pgrep -of "memories-server .*--deployment $MEMORIES_DEPLOYMENT --node node1")
hanging=$MEMORIES_SERVER_URL
kill -STOP "$pid"
expect 0 memories status three
connect three
kill -CONT "$pid"
contains "$out" "Status: degraded"
contains "$out" node1
[ "$MEMORIES_SERVER_URL" != "$hanging" ] || fail "env names the server that hangs"
recalls maize hail
