# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# local_balancer.sh - a standalone with shop.c behind the balancer of local; sourced

for program in haproxy curl python3; do
    command -v "$program" >/dev/null || skip "$program is not installed"
done

# shop_config ISOLATION PROGRAM BALANCER: prints the configuration. The workload has the port 18080.
shop_config() {
    cat <<END
topology: standalone
provider: local
config:
  isolation: $1
  network: {load_balancer: $3}
  update: {watch_s: 0}
  workload: {command: ["$2", "%a", "18080", one], ports: [18080]}
END
}

# These read what `memories show --json` prints.
# resources: "KEY STATE" of each
resources() {
    python3 -c 'import json, sys
for resource in json.load(sys.stdin)["resources"]:
    print(resource["key"], resource["state"])'
}
# output KEY NAME
output() {
    python3 -c 'import json, sys
print(next(one["outputs"][sys.argv[2]] for one in json.load(sys.stdin)["resources"] if one["key"] == sys.argv[1]))' "$@"
}

# serves ADDRESS: fails the test unless the workload answers the first request there, and leaves the answer in $out
serves() {
    expect 0 curl -fsS --noproxy '*' --max-time 100 "http://$1:18080/"
    contains "$out" "one "
}
