#!/bin/sh
# encrypted.sh - services of real Docker Engines in a network that is encrypted between nodes: a kernel that can't do that is
# named, and turning it on or off moves the services
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm

configuration() {
    cat <<END
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1, encrypted: $1}
  update: {watch_s: 2}
  services:
    - {name: web, image: memories-server, mode: global, ports: [{published: 8000}]}
END
}
configuration true >"$test_dir/on.yaml"
configuration false >"$test_dir/off.yaml"
# networks - what services are in, and whether it is encrypted
networks() {
    pick 'sorted((n["Name"], "encrypted" in (n["Options"] or {})) for n in d if "memories.deployment" in (n["Labels"] or {}))' \
        "$(engine manager-1 /networks)"
}

key="src 127.0.0.1 dst 127.0.0.1 proto esp spi 1 mode transport aead rfc4106(gcm(aes)) 0x$(printf '%040d' 1) 64"
# shellcheck disable=SC2086 # words
if unshare -n ip xfrm state add $key 2>/dev/null; then
    echo "the kernel has ESP"
else
    expect 1 memories deploy "$test_dir/on.yaml" --name refused
    contains "$err" "config.swarm.encrypted needs ESP, which the kernel of this node lacks"
    skip_part "traffic between the nodes, for which this kernel has no ESP; from here on the engines are told that it has"
    mkdir "$test_dir/bin"
    # shellcheck disable=SC2016 # for that shell
    printf '#!/bin/sh\n[ "$1" != xfrm ] || exit 0\nexec %s "$@"\n' "$(command -v ip)" >"$test_dir/bin/ip"
    chmod +x "$test_dir/bin/ip"
    PATH=$test_dir/bin:$PATH
fi

expect 0 memories deploy "$test_dir/on.yaml" --name swarm
id=$(id_in "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id
equal "$(networks)" "[('memories-encrypted', True)]"
expect 0 memories update swarm "$test_dir/off.yaml"
equal "$(networks)" "[('memories', False)]"
expect 0 memories update swarm "$test_dir/on.yaml"
equal "$(networks)" "[('memories-encrypted', True)]"
wait_until 60 is_running
