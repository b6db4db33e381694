#!/bin/sh
# only_login_consensus.sh - a consensus needs nothing but ssh
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/only_login.sh"

try_client() { etcdctl put key value; }
try_cluster consensus 'consensus: {min_nodes: 3}' 2379 22
