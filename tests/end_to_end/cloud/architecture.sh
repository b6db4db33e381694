#!/bin/sh
# architecture.sh - nodes get the programs for their processor; others are refused before anything is created
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone

# archive NAME ARCHITECTURE: as much of an image as a plan reads
archive() {
    digest=$(printf '%064d' 1)
    mkdir -p "$test_dir/$1/blobs/sha256"
    printf '{"architecture": "%s"}' "$2" >"$test_dir/$1/blobs/sha256/$digest"
    printf '[{"Config": "blobs/sha256/%s"}]' "$digest" >"$test_dir/$1/manifest.json"
    tar -C "$test_dir/$1" -cf "$test_dir/$1.tar" blobs manifest.json
}
archive memories-server amd64
archive arm arm64
archive mainframe s390x
export MEMORIES_IMAGE_DIR="$test_dir"

# swarm EXIT_CODE COMMAND PROVIDER KEYS [OPTION]
swarm() {
    printf '{swarm: {manager_nodes: 1, worker_nodes: 1}, %s}' "$4" >"$test_dir/swarm.yaml"
    expect "$1" memories "$2" --topology swarmed --provider "$3" "$test_dir/swarm.yaml" ${5:+"$5"}
}
web() { echo "services: [{name: web, image: web, image_archive: $1.tar, ${2:-}}]"; }
arm='hardware: {cpu: {architecture: arm64}}'

echo "what needs no cloud"
for provider in aws gcp azure; do
    swarm 3 validate $provider "$arm"
    contains "$err" "service memories-api, which is included with memories, is for x86_64 CPUs, and manager-1 is arm64"
    swarm 0 validate $provider "$arm, $(web arm)"
    swarm 3 validate $provider "$(web arm)"
    contains "$err" "config.services[0].image_archive: the image of service web is for arm64 CPUs"
done
swarm 3 validate aws 'instance_type: m6gd.large'
swarm 0 validate aws 'instance_type: g4dn.xlarge'
swarm 3 validate gcp 'machine_type: t2a-standard-1'
swarm 0 validate gcp 'machine_type: t2d-standard-1'
swarm 3 validate azure 'vm_size: Standard_D2ps_v5'
swarm 0 validate azure 'vm_size: Standard_D2s_v5'

echo "only the nodes count on which the service may run"
mixed="node_specs: {worker_specs: {$arm}}"
swarm 3 validate aws "$mixed, $(web arm)"
swarm 0 validate aws "$mixed, $(web arm 'placement: {role: worker}')"
swarm 3 validate aws "$mixed, $(web arm 'placement: {node: manager-1}')"
swarm 0 validate aws "$mixed, $(web arm 'placement: {constraints: [node.platform.arch==aarch64]}')"

echo "a workload is built once, so all nodes need the builder's"
mkdir "$test_dir/app"
echo 'FROM scratch' >"$test_dir/app/Dockerfile"
workload='workload: {directory: app, build: dockerfile, services: {mail: mail}}'
swarm 0 validate aws "$arm, $workload"
swarm 3 validate aws "$mixed, $workload"
contains "$err" "the workload's image, which manager-1 builds for all nodes, is for x86_64 CPUs, and worker-1 is arm64"

echo "nodes on this machine have its processor, whatever is asked for"
if [ "$(uname -m)" = x86_64 ]; then
    swarm 0 validate local "$arm"
    swarm 3 validate local "$arm, $(web arm)"
    contains "$err" "is for arm64 CPUs, and this machine is x86_64"
    archive old 386
    swarm 0 validate local "$(web old)"
    if setarch i686 true; then
        expect 0 setarch i686 memories validate --topology swarmed --provider local "$test_dir/swarm.yaml"
    fi
fi

echo "what the core ships"
# program PATH E_MACHINE: as much of one as a plan reads
program() {
    mkdir -p "$(dirname "$test_dir/$1")"
    printf "\177ELF%14s$2\0%44s" '' '' >"$test_dir/$1"
}
rm -r "$test_dir/memories-server"
program memories-server '\076'
program memories-gateway '\076'
program memories-worker/memories-worker '\076'
program memories-worker/haproxy '\076'
# one EXIT_CODE TOPOLOGY KEYS
one() {
    printf '{%s}' "$3" >"$test_dir/one.yaml"
    expect "$1" memories validate --topology "$2" --provider aws "$test_dir/one.yaml"
}
balanced='network: {load_balancer: true}, server: {}'
with_models='server: {models: [{name: large, url: "https://api.example.com/v1", model: large}]}'
for topology in standalone consensus; do
    one 0 $topology "$arm, server: {}"
    contains "$out$err" "is arm64, so it answers only /healthz and /v1/info; install the build for arm64"
done
one 3 consensus "$arm, $balanced"
contains "$err" "the gateway of this installation is for x86_64 CPUs, and node1 is arm64"
contains "$err" '`sudo apt-get install memories-server-cross`, or choose a machine type'
program arm64/memories-server '\267'
program arm64/memories-gateway '\267'
one 0 consensus "$arm, $balanced"
printf %s "$out$err" | lacks arm64
one 3 standalone "$arm, $with_models"
contains "$err" "the worker of this installation is for x86_64 CPUs, and node1 is arm64"
program memories-gateway '\267'
one 3 consensus "$balanced"
contains "$err" "the gateway of this installation is for arm64 CPUs, and node1 is x86_64"

echo "a swarm gets the image for its processor, if it has one kind"
sh "$srcdir/server/image.sh" --haproxy-of-node "$test_dir/arm64/memories-server" "$test_dir/arm64/memories-server.tar" \
    memories-server:1 >"$test_dir/id"
archive memories-gateway-slim amd64
swarm 3 validate aws "$arm, $balanced"
contains "$err" "service memories-gateway, which is included with memories, is for x86_64 CPUs, and manager-1 is arm64"
sh "$srcdir/server/image.sh" --haproxy-of-node "$test_dir/arm64/memories-gateway" \
    "$test_dir/arm64/memories-gateway-slim.tar" memories-gateway-slim:1
swarm 0 validate aws "$arm, $balanced"
swarm 0 validate gcp 'machine_type: t2a-standard-1'
swarm 0 validate azure 'vm_size: Standard_D2ps_v5'
swarm 3 validate aws "$mixed"
contains "$err" "use the same CPU architecture for all nodes"
swarm 3 validate aws "$arm, $with_models"
contains "$err" "service memories-worker, which is included with memories, is for x86_64 CPUs, and worker-1 is arm64"
program arm64/memories-worker/memories-worker '\267'
program arm64/memories-worker/haproxy '\267'
swarm 0 validate aws "$arm, $with_models"
one 0 standalone "$arm, $with_models"

echo "the cloud knows the other types"
start_aws
swarm 0 validate aws "region: us-west-2, instance_type: t3.small, $(web mainframe)"
swarm 3 deploy aws "region: us-west-2, instance_type: t3.small, $(web mainframe)"
contains "$err" "is for s390x CPUs, and manager-1 is x86_64"
cloud_is state '{}'
swarm 0 plan aws "region: us-west-2, instance_type: m7g.large, $(web arm)"

echo "only nodes whose image has no HAProxy install it"
swarm 0 plan aws "region: us-west-2, instance_type: m7g.large" --json
contains "$out" "{\"image_id\":\"$(sed 's/.* is //' "$test_dir/id")\",\"architecture\":\"arm64\",\"haproxy\":\"node\"}"
contains "$out" '{"name":"haproxy","commands":["haproxy"]}'
swarm 0 plan aws "region: us-west-2, instance_type: t3.small" --json
printf %s "$out" | lacks haproxy

echo "a package that this machine lacks is named before anything is created"
export MEMORIES_IMAGE_DIR="$test_dir/none"
# cluster EXIT_CODE COMMAND KEYS
cluster() {
    printf '{region: us-west-2, %s}' "$3" >"$test_dir/one.yaml"
    expect "$1" memories "$2" --topology consensus --provider aws "$test_dir/one.yaml"
}
cluster 0 validate "$balanced"
cluster 1 deploy "$balanced"
contains "$err" "config.network.load_balancer: this machine lacks the package memories-gateway, which node1 needs"
cluster 1 deploy "$with_models"
contains "$err" "install it: apt-get install memories-worker"
cloud_is state '{}'
cluster 0 plan 'server: {}'
contains "$out$err" "lacks the package memories-server, which node1 needs, so it answers only /healthz and /v1/info"
swarm 0 validate aws "region: us-west-2"
contains "$out$err" "lacks the package memories-server, which has the image of service memories-api"
swarm 0 validate aws "$(web arm), $arm"
printf %s "$out$err" | lacks "lacks the package"
swarm 0 validate aws "$(web arm 'ports: [{published: 80, target: 80}]'), $arm, network: {load_balancer: true}"
contains "$out$err" "lacks the package memories-gateway, which has the image of service memories-gateway"
program none/x86_64/memories-gateway '\076'
cluster 0 plan "$balanced"
contains "$out$err" "lacks the package memories-server"
program none/x86_64/memories-server '\076'
cluster 0 plan "$balanced"
printf %s "$out$err" | lacks "lacks the package"
