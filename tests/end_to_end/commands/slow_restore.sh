#!/bin/sh
# slow_restore.sh - with the defaults 1.2, --timeout ends a compiled topology's restore, and the previous data stay
. "${srcdir:-.}/tests/env.sh"
command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
command -v etcdctl >/dev/null || skip "etcdctl is not installed (apt-get install etcd-client)"
cd "$test_dir"

echo '{topology: consensus, name: one, config: {defaults: "1.2", isolation: process}}' >one.yaml
expect 0 memories deploy one.yaml
eval "$(memories env one)"
expect 0 memories backup one one.backup
expect 0 etcdctl put colour green

printf '#!/bin/sh\nexec sleep 900\n' | install -D /dev/stdin hanging/etcdutl
expect 1 env PATH="$PWD/hanging:$PATH" timeout 60 memories restore one one.backup --timeout 5
contains "$err" 'is still running its callback "restore"'
expect 0 memories status one --exit-code
equal "$(etcdctl get colour --print-value-only)" green
expect 0 memories delete one
