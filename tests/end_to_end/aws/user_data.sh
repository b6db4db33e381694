#!/bin/sh
# user_data.sh - the largest configuration of each topology keeps its user data below 12,300 bytes, also after nodes have
# left and in each round of a rotation. The simulator refuses all launches, so each command tries them with what is due.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone "$@"
start_aws
other_state=$builddir/tests/end_to_end/aws/other-state
cd "$test_dir"
cloud_steer settings '{"address_limit": 50, "vpc_limit": 10}'
cloud_steer faults '[{"action": "RunInstances", "kind": "refuse", "why": "permission", "count": 0}]'

# fits WHEN COMMAND…
fits() {
    when=$1
    shift
    cloud_forget
    expect 1 "$cloud_program" "$@" --no-wait
    contains "$err" "RunInstances was refused"
    bytes=$(cloud_ask 'max(len(base64.b64decode(one["parameters"]["UserData"])) for one in launches)')
    echo "$when: $bytes bytes"
    [ "$bytes" -lt 12300 ] || fail "$when: the user data have $bytes bytes"
}

# count_in FILE TEXT: in such a file of the last launch
count_in() { cloud_ask "max(one['content'].count('$2') for one in user_data(launches[-1])['write_files'] if one['path'].endswith('$1'))"; }

# largest TOPOLOGY NETWORK KEYS [LEAVING_NODE…]
largest() {
    name=$1
    echo "{topology: $name, provider: aws, config: {region: $cloud_region, $3,
        network: {operators: [203.0.113.0/24], load_balancer: true, static_ips: true, $2},
        hardware: {memory: {swap: 2}, storage: {data_volume: {size: 100}}},
        logging: {level: warning, cloudwatch: {enabled: true}},
        monitoring: {enabled: true, metrics: [cpu_utilization, memory_usage]}}}" >"$name.yaml"
    shift 3
    fits "$name" deploy "$name.yaml" --name "$name" --keep-on-failure
    if [ $# -gt 0 ]; then
        for node; do "$other_state" "$name" revoke "$node"; done
        fits "$name, healed" update "$name" "$name.yaml"
        equal "$(count_in revoked.crl 'BEGIN X509 CRL')" 1
    fi
    for step in rotate advance; do # the last round has one authority again
        "$other_state" "$name" $step
        fits "$name, $step" resume "$name"
        equal "$(count_in /ca.crt 'BEGIN CERTIFICATE')" 2
    done
}

mkdir llama
echo '#!/bin/sh' >llama/llama-server
chmod +x llama/llama-server
echo GGUF >small.gguf
server='server: {models: [{name: small, file: small.gguf, program: llama}],
    sources: [{name: scenes, kind: stac, url: "https://example.org/stac", collection: c, measures: {red: {formula: band, bands: [red]}}}]}'
parameters='max_connections: 500, shared_buffers: 4GB, work_mem: 64MB, shared_preload_libraries: pg_stat_statements'

largest standalone 'domain: example.org' "$server"
largest swarmed 'domain: example.org' "$server, swarm: {manager_nodes: 7, worker_nodes: 3}"
largest consensus 'domain: example.org' "$server, consensus: {min_nodes: 7, quota_mib: 8000, snapshot_count: 5000}" node1 node2 node3

# The stand-in that such a node gets answers as the longer one does.
cloud_ask "next(one['content'] for one in user_data(launches[-1])['write_files'] if one['path'].endswith('bin/memories-server'))" >stand_in.py
python3 stand_in.py --listen 127.0.0.1 --port 8000 --deployment d --node node1 --role member --data . 6>&- 7>&- &
stand_in=$!
end_stand_in() { kill $stand_in; }
at_exit end_stand_in
wait_until 20 curl -sf --noproxy "*" -o /dev/null http://127.0.0.1:8000/healthz
cloud_request http://127.0.0.1:8000/v1/info | finds '"deployment":"d","node":"node1","role":"member"'
equal "$(curl -s --noproxy "*" -o /dev/null -w '%{http_code}' http://127.0.0.1:8000/v1/spaces)" 404

largest postgres '' "postgres: {nodes: 7, version: 16, synchronous_standbys: 2, parameters: {$parameters}}" node1 node2 node3

# Its shell scripts have lost their indentation, but not the Python in them.
cloud_ask "user_data(launches[-1])['bootcmd'][-1][2]" >boot.sh
sh -n boot.sh
equal "$(grep '^ ' boot.sh)" "    fcntl.ioctl(disk, 0xC0484E41, identify)"
cloud_ask "next(one['content'] for one in user_data(launches[-1])['write_files'] if one['path'].endswith('/receiver.py'))" >receiver.py
equal "$(python3 -m ast receiver.py)" "$(python3 -m ast "$builddir/node/receiver.py")"

# with_filling NAME BYTES: a cluster whose settings take about so many bytes more
with_filling() {
    filling=$(python3 -c 'import random, sys; random.seed(1); print(random.randbytes(int(sys.argv[1])).hex())' "$2")
    echo "{topology: postgres, provider: aws, config: {region: $cloud_region, network: {operators: [203.0.113.0/24]},
        postgres: {parameters: {app.filling: x$filling}}}}" >"$1.yaml"
}
has_launcher() { cloud_ask "any(one['path'].endswith('/launcher.py') for one in user_data(launches[-1])['write_files'])"; }

# A deployment of an earlier version gets the present revision, since its own is too large with today's launcher.
with_filling s10 10
expect 1 "$cloud_program" deploy s10.yaml --name s10 --keep-on-failure --no-wait
"$other_state" s10 earlier
cloud_forget
expect 1 "$cloud_program" scale s10 --group member=5 --no-wait
contains "$err" "RunInstances was refused"
equal "$(has_launcher)" False
contains "$err" "a rolling restart gives the nodes this version's instructions"

# A first deployment is checked with what its first heal and rotation add.
told_bytes() { printf '%s\n' "$err" | sed -n 's/.* is \([0-9]*\) bytes compressed.*/\1/p'; }
with_filling full 12000
expect 3 memories plan full.yaml --set postgres.nodes=5
first=$(told_bytes)
expect 3 memories plan s10 full.yaml --set postgres.nodes=5
[ "$first" -gt $(($(told_bytes) + 800)) ] || fail "a new deployment counts as $first bytes, one that exists as $(told_bytes)"
