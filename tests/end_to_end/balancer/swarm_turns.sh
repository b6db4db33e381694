#!/bin/sh
# swarm_turns.sh - the keys of a swarm are rotated under load, which restarts its nodes in turns, and no request or note is lost
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/load_notes.sh"
need_swarm
build_shop_image

deploy_shop_and_server
nothing_lost_by rotate memories rotate swarm
equal "$(pick '{m["availability"] for m in d["members"]}' "$(status)")" "{'active'}"
equal "$(pick '[(s["running"], s["replicas"]) for s in d if s["name"] in ("shop", "memories-gateway")]' "$(services)")" \
    "[(2, 2), (1, 1)]"
