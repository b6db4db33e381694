#!/bin/sh
# only_login_swarm.sh - a swarm needs nothing but ssh
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/only_login.sh"

[ -f "$MEMORIES_IMAGE_DIR/memories-server.tar" ] || skip "the image of memories-server is not built (make image says why)"
try_client() { docker node ls; }
try_cluster swarmed 'swarm: {manager_nodes: 1, worker_nodes: 1}, server: {}' 2376 '22 8000'
