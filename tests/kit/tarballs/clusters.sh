#!/bin/sh
# clusters.sh - the topologies with several nodes build from their tarballs, pass their checks, and plan as in this build
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/kit/tarballs/lib.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
[ -f "$MEMORIES_IMAGE_DIR/memories-server.tar" ] || skip "the image of memories-server is not built (make image says why)"

cloud_alone
start_aws
install_sdk
cp "$builddir/plugins/providers/aws/.libs/provider-aws.so" "$plugindir"
cp "$builddir/server/image/memories-server.tar" "$imagedir"

# check_topology NAME KEYS
check_topology() {
    echo "{topology: $1, provider: aws, config: {region: $cloud_region, $2}}" >"$1.yaml"
    install_tarball "topology-$1"
    expect 0 memories-plugin check --config "$1.yaml" "$plugin"
    check_same_plan "$1.yaml"
}
check_topology consensus 'consensus: {min_nodes: 3}'
check_topology postgres ''
check_topology swarmed 'swarm: {manager_nodes: 1, worker_nodes: 1}'

echo "swarmed takes its images from the SDK's installation"
rm "$imagedir/memories-server.tar"
expect 0 memories plan swarmed.yaml
contains "$err" "lacks the package memories-server"
echo server >"$imagedir/omitted"
expect 1 memories plan swarmed.yaml
contains "$err" "built without the Memories Server"
