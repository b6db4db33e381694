#!/bin/sh
# firewall.sh - a firewall rule is enforced, or the user is warned; the provider's scaffold passes rules and sizes on
. "$srcdir/tests/env.sh"
[ -x /usr/bin/python3 ] || skip "python3 is not installed"
cd "$test_dir"
mkdir -m 700 plugins
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH

# sheet SED_SCRIPT - installs the example provider
sheet() {
    sed "$1" "$srcdir/examples/plugins/provider-sheet.exec" >plugins/provider-sheet.exec
    chmod 755 plugins/provider-sheet.exec
}
warnings() { printf '%s\n' "$err" | matching 'warning: .*firewall rules'; }
# warns_once TEXT
warns_once() {
    contains "$(warnings)" "$1"
    equal "$(warnings | wc -l)" 1
}

cat >site.yaml <<'END'
topology: standalone
provider: sheet
name: site
config:
  update: {watch_s: 0}
  workload: {command: [sleep, infinity]}
  network:
    security:
      rules:
        - {name: office, protocol: tcp, ports: ["8080", "9000-9010"], source_ranges: [198.51.100.7/32]}
END

echo "each command that applies a configuration warns, also with --quiet"
sheet ''
ignored='config.network.security.rules: provider sheet does not enforce firewall rules'
for command in "validate site.yaml" "plan site.yaml" "deploy site.yaml --quiet" "update site --set update.watch_s=1" \
    "update site --set network.security.rules[0].source_ranges[0]=198.51.100.8/32" "update site site.yaml" "update site site.yaml"; do
    set -f
    # shellcheck disable=SC2086
    expect 0 memories $command
    set +f
    warns_once "$ignored"
done
expect 0 memories stop site
equal "$(warnings)" ""
expect 0 memories delete site

echo "the topology's own rules count too"
expect 0 memories plan "$srcdir/examples/consensus.yaml" --provider sheet --set network={}
warns_once 'config.network: provider sheet does not enforce'

echo "a provider that declares nothing is not accused"
sheet 's/"enforces_firewall": False,//'
expect 0 memories plan site.yaml
warns_once 'does not declare whether it enforces firewall rules'
expect 0 memories-plugin check --only firewall plugins/provider-sheet.exec
contains "$out" 'advice firewall: describe: the description lacks `enforces_firewall`'

echo "no warning with a declaration, or with a firewall among the types; check holds the provider to both"
for declaration in 's/"enforces_firewall": False/"enforces_firewall": True/' \
    's/"enforces_firewall": False,//; s/{TYPE: /{"sheet.firewall": {"admits": True}, TYPE: /'; do
    sheet "$declaration"
    expect 0 memories plan site.yaml
    equal "$(warnings)" ""
    expect 1 memories-plugin check --only firewall plugins/provider-sheet.exec
    contains "$out" "a change of a rule's \`source_ranges\` changes no resource"
done
expect 0 memories plan site.yaml --provider local --set isolation=process
equal "$(warnings)" ""
contains "$err" 'other machines can reach a program that listens on all addresses'

echo "a topology that drops the user's rules is named"
${CC:-cc} -D_GNU_SOURCE -shared -fPIC -I"$srcdir/include" "$srcdir/examples/plugins/topology-pair.c" -ljson-c -o plugins/topology-pair.so
sed '/workload/d' site.yaml >pair.yaml
expect 0 memories plan pair.yaml --topology pair
warns_once 'topology pair does not pass these firewall rules to the provider, so they have no effect: office;'

echo "the scaffold's service gets the rules and the size"
command -v pkg-config >/dev/null || skip_rest "pkg-config is not installed"
export MEMORIES_TEMPLATE_DIR="$srcdir/sdk/templates" PKG_CONFIG_PATH="$builddir/core"
memories-plugin new provider cloudlet >/dev/null
cat >tell.c <<'END'
    for (size_t i = 0; i < order->rule_count; i++)
        fprintf(stderr, "rule %s %s %s\n", order->rules[i].protocol, order->rules[i].ports ?: "all", order->rules[i].source);
    if (object->address)
        fprintf(stderr, "%s in %s\n", text, order->network);
END
sed -i '/"%zu firewall rules"/r tell.c' provider-cloudlet/cloud.c
build() {
    make -s -C provider-cloudlet -f plain.mk CC="${CC:-cc}" CFLAGS='-O0 -w' >/dev/null
    install -m 644 provider-cloudlet/provider-cloudlet.so plugins
}
build
cat >>site.yaml <<'END'
        - {name: ping, protocol: icmp, source_ranges: [198.51.100.0/24, 203.0.113.0/24]}
  machine_type: cx22
  hardware: {cpu: {vcpus: 3}, memory: {ram: 1.5}, storage: {root_volume: {size: 40}}}
END
expect 0 memories deploy site.yaml --provider cloudlet
warns_once 'provider cloudlet does not enforce firewall rules'
for line in 'rule tcp 8080 198.51.100.7/32' 'rule tcp 9000-9010 198.51.100.7/32' 'rule icmp all 198.51.100.0/24' \
    'rule icmp all 203.0.113.0/24' 'type cx22, 3 vCPUs, 1.5 GB, disk of 40 GB in network-1'; do
    contains "$err" "$line"
done
expect 0 memories delete site

sed -i '/^#define CLOUD_ENFORCES_FIREWALL/s/false/true/' provider-cloudlet/cloud.h
build
expect 0 memories-plugin check --only firewall,update plugins/provider-cloudlet.so
contains "$out" '3 passed'
expect 0 memories plan site.yaml --provider cloudlet
equal "$(warnings)" ""
