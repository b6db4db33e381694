#!/bin/sh
# swarm.sh - a swarm of each release keeps its behaviour
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

need_swarm
need docker
replay swarm "$@"
