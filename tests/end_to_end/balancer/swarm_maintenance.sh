#!/bin/sh
# swarm_maintenance.sh - each gateway of a swarm serves the maintenance page, and the service's tasks stay
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
need_swarm
build_shop_image

# write VERSION
write() {
    echo "{topology: swarmed, provider: local,
           config: {swarm: {manager_nodes: 1, worker_nodes: 1}, update: {watch_s: 0}, network: {load_balancer: true},
                    services: [$(shop_service shop "$1" 1 80)]}}" >swarm.yaml
}
is_on() {
    for _ in 1 2 3 4; do contains "$(ask "http://$address/")" 'Back at 100%a'; done
    equal "$(pick 'd["status"], d["maintenance"]["state"]' "$(status)")" "('running', 'on')"
}

write v1
deploy_swarm swarm.yaml
secrets=$MEMORIES_STATE_DIR/secrets/$id
tasks=$(containers shop)

expect 0 memories maintenance swarm on --message 'Back at 100%a'
is_on
equal "$(containers shop)" "$tasks"

write v2
expect 0 memories update swarm swarm.yaml
is_on

expect 0 memories maintenance swarm off
for _ in 1 2 3 4; do serves v2 "http://$address/"; done
