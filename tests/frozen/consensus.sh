#!/bin/sh
# consensus.sh - an etcd cluster of each release keeps its behaviour
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

need etcd etcdctl
replay consensus "$@"
