#!/bin/sh
# join.sh - network.join: the nodes of one deployment reach those of another, by name and by address
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"

# A cloud can't: said before anybody is asked.
expect 3 memories validate "$srcdir/examples/standalone.yaml" --set network.join='[cache]'
contains "$err" "the provider aws can't connect the networks of different deployments"
contains "$err" config.network.join

command -v curl >/dev/null || skip "curl is not installed (apt-get install curl)"
command -v python3 >/dev/null || skip "python3 is not here to read JSON"
can_isolate || skip "namespace isolation: not possible here ($why_not)"

# deploy NAME [OPTION…] - one node with memories-server
deploy() {
    name=$1
    shift
    expect 0 memories deploy "$srcdir/examples/standalone.yaml" --provider local --name "$name" --set isolation=namespace "$@"
}
# address NAME - where this machine, and who is joined, reaches its node
address() {
    memories show "$1" --json | python3 -c 'import json, sys
print(next(one["outputs"]["address"] for one in json.load(sys.stdin)["resources"] if one["key"] == "node/node1"))'
}
# asks CALLER HOST - who answers a program on CALLER's node at HOST, as curl prints it; or how curl ends
asks() {
    memories exec "$1" -- curl -sS --noproxy '*' --max-time 5 "http://$2:8000/v1/info" 2>/dev/null |
        grep -o '"deployment":"[^"]*"' || echo "no answer"
}
reaches() { [ "$(asks "$1" "$2")" = "\"deployment\":\"$(id_of "$3")\"" ]; }
reaches_not() { [ "$(asks "$1" "$2")" = "no answer" ]; }
id_of() { memories show "$1" --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["id"])'; }
boot_of() { memories exec "$1" -- cat /proc/1/stat | cut -d ' ' -f 22; }

# What can't be joined is refused before anything is created.
expect 3 memories deploy "$srcdir/examples/standalone.yaml" --provider local --name web --set isolation=namespace \
    --set network.join='[cache]'
contains "$err" "can't join the network of the deployment \"cache\": there is no deployment of this name or id"
contains "$err" config.network.join
equal "$(memories list --json)" "[]"
expect 0 memories deploy "$srcdir/examples/standalone.yaml" --provider local --name plain --set isolation=process
expect 3 memories deploy "$srcdir/examples/standalone.yaml" --provider local --name web --set isolation=namespace \
    --set network.join='[plain]'
contains "$err" 'that deployment has `isolation: process`'
contains "$err" "isolation: namespace"
expect 0 memories update plain --set network.join='[plain]'
contains "$err" "network.join is not needed"
expect 0 memories delete plain

# The one that names the other reaches it, by name and by address, though both have the same private addresses.
deploy cache
deploy web --set network.join='[cache]'
cache=$(address cache)
reaches web cache cache || fail "web does not reach cache: $(asks web cache)"
reaches web node1.cache cache || fail "web does not reach node1.cache"
reaches web "$cache" cache || fail "web does not reach $cache"
reaches web node1 web || fail "node1 is not web's own node any more"
reaches_not cache "$(address web)" || fail "cache reaches web, which it does not name"

# A chain does not reach through, and both may name each other.
deploy front --set network.join='[web]'
reaches front web web || fail "front does not reach web"
reaches_not front "$cache" || fail "front reaches cache, which it does not name"
started=$(boot_of cache) other=$(boot_of web)
expect 0 memories update cache --set network.join='[web]'
reaches cache web web || fail "cache does not reach web after the update"
reaches web cache cache || fail "web does not reach cache any more"
expect 0 memories update cache --set network.join='[]'
reaches_not cache "$(address web)" || fail "cache reaches web, which it names no more"
reaches_not cache web || fail "cache still knows the name web"
reaches web cache cache || fail "web lost cache with the link of the other direction"
equal "$(boot_of cache) $(boot_of web)" "$started $other"

# The other one's firewall holds: it lets in this machine, and then the joined deployment too.
block() { address "$1" | sed 's|[0-9]*$|0/24|'; }
rules() {
    printf '[{name: some, protocol: tcp, ports: ["8000"], source_ranges: [%s]}]' "$1"
}
expect 0 memories update cache --timeout 60 --set network.security.rules="$(rules "$(block cache)")"
reaches_not web cache || fail "cache's firewall does not hold"
has_rules() { memories exec cache -- nft list chain inet memories incoming | grep established; }
for verb in flush delete; do
    expect 0 memories exec cache -- nft $verb table inet memories
    wait_until 10 has_rules
done
reaches_not web cache || fail "cache's firewall has not come back"
warns_of_firewall() { memories status cache --json | finds "can't be reloaded"; }
saved=$(memories show cache --json | jq -er '.resources[] | select(.node) | .outputs.data_directory')/../../../firewall.nft
mv "$saved" "$saved.away"
expect 0 memories exec cache -- nft flush table inet memories
wait_until 10 warns_of_firewall
mv "$saved.away" "$saved"
expect 0 memories restart cache --node node1
expect 1 warns_of_firewall
expect 0 memories exec cache -- nft insert rule inet memories incoming accept
reaches web cache cache || fail "cache's firewall was not opened"
expect 0 memories restart cache
reaches_not web cache || fail "a restart does not load cache's firewall again"
expect 0 memories update cache --timeout 60 --set network.security.rules="$(rules "$(block cache), $(block web)")"
reaches web cache cache || fail "web does not reach cache, whose rules admit it"

# Stopped and started; deleted, and deployed again under the same name.
expect 0 memories stop cache
reaches_not web cache || fail "a stopped cache answers"
expect 0 memories start cache
reaches web cache cache || fail "web does not reach cache after its start"
expect 0 memories stop web
expect 0 memories start web
reaches web cache cache || fail "web does not reach cache after its own start"
machine_names cache >"$test_dir/names"
expect 0 memories delete cache
machine_is_clean "$test_dir/names"
reaches_not web cache || fail "a deleted cache answers"
expect 0 memories update web --set logging.level=debug
contains "$err" "the joined deployment cache no longer exists"
deploy cache
reaches web cache cache || fail "web does not reach the new cache"

# What is deleted leaves nothing with the others.
machine_names web >"$test_dir/names"
machine_has "$test_dir/names" process namespace route file
expect 0 memories delete web
machine_is_clean "$test_dir/names"
cache_space=mem-$(machine_names cache | sed -n 3p)
left=$(ip -n "$cache_space" -o link show type veth | grep -c ': f' || true)
equal "$left" 0
