#!/bin/sh
# login_key.sh - a deployment's own key for ssh on simulated clouds: who gets one and when, where its halves go, and that no
# node is replaced for it. backup/own_key_booted.sh logs in with it.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
command -v ssh-keygen >/dev/null || skip "ssh-keygen is not installed (apt-get install openssh-client)"
cloud_alone

# In the place of ssh: a node that never answers.
mkdir "$test_dir/bin"
printf '#!/bin/sh\necho "$*" | head -n 1 >>"%s/logins"\necho "Connection timed out" >&2\nexit 255\n' "$test_dir" >"$test_dir/bin/ssh"
chmod +x "$test_dir/bin/ssh"
PATH=$test_dir/bin:$PATH

shown() { pick "$1" "$(memories show "$id" --json)"; }
machine() { shown 'next(one["outputs"]["instance_id"] for one in d["resources"] if one.get("node"))'; }
public_half() { ssh-keygen -y -f "$secrets/login.key"; }
node_has() { cloud_shows "$1" || fail "the node is not told $1"; }
told_ssh() {
    : >"$test_dir/logins"
    expect 255 memories exec "$id" -- true
    cat "$test_dir/logins"
}
ssh_sources() {
    pick '[rule["source_ranges"] for rule in d["spec"]["network"]["firewall"]["rules"] if "22" in rule["ports"]]' \
        "$(memories plan --json "$@")"
}
deployed() {
    cloud_config one "network: {operators: [203.0.113.0/24]}, $1"
    expect 0 memories deploy "$test_dir/one.yaml" --json
    id=$(pick 'd["deployment_id"]' "$out")
    secrets=$MEMORIES_STATE_DIR/secrets/$id
    first=$(machine)
}
recovered() {
    rm -r "$MEMORIES_STATE_DIR"
    expect 0 memories recover "$id" "$test_dir/one.yaml"
    echo "$out$err" | lacks "differs from the configuration"
}
refused() {
    expect 1 memories backup "$id" "$test_dir/backup"
    contains "$err" "$1"
    contains "$err" "\`memories update $id$2\` gives the nodes a login key, with a restart that keeps their data"
}

has_own_key() {
    : >"$test_dir/logins"
    deployed ''
    equal "$(wc -l <"$test_dir/logins")" 1 # it has not waited for the node to answer
    contains "$(cat "$test_dir/logins")" ConnectTimeout=
    equal "$(ssh_sources "$test_dir/one.yaml")" "[['203.0.113.0/24']]"
    key=$(public_half)
    node_has "$key"
    private=$(sed -n 2p "$secrets/login.key")
    cloud_hides "$private"
    equal "$(grep -rlF "$private" "$MEMORIES_STATE_DIR")" "$secrets/login.key"
    told=$(told_ssh)
    contains "$told" "IdentityFile=\"$secrets/login.key\""
    contains "$told" "HostKeyAlias=$first -l memories_login --"

    expect 0 memories rotate "$id"
    different "$(public_half)" "$key" "rotate has kept the key"
    node_has "$(public_half)"
    cloud_hides "$key"
    contains "$(told_ssh)" former-login.key

    key=$(public_half)
    recovered
    contains "$out$err" "login key: is lost"
    expect 0 memories resume "$id"
    node_has "$key"
    refused "the login key is lost" ''
    expect 0 memories plan --deployment "$id"
    contains "$out" "bootstrap.login"
    expect 0 memories update "$id"
    node_has "$(public_half)"
    equal "$(machine)" "$first"
    gone "$id"
}

# With the file of a deployment that an earlier version has made.
gets_it_by_update() {
    deployed 'login_key: false'
    equal "$(ssh_sources "$test_dir/one.yaml")" "[]"
    refused "the deployment has no login key" " --set login_key=true"
    cloud_config one "network: {operators: [203.0.113.0/24]}"
    recovered
    for verb in resume heal stop start; do expect 0 memories $verb "$id"; done
    cloud_hides memories_login
    refused "the deployment has no login key" ''
    expect 0 memories update "$id"
    echo "$err" | lacks "no longer to everybody"
    node_has "$(public_half)"
    equal "$(machine)" "$first"
    gone "$id"
}

start_aws
has_own_key
gets_it_by_update

echo "with defaults 1.0 a deployment gets a key only on request, and then keeps it"
deployed 'defaults: "1.0"'
equal "$(shown '[one["key"] for one in d["resources"] if one["key"].startswith("disk/")]')" "[]" # nor a data disk
equal "$(ssh_sources "$test_dir/one.yaml")" "[]"
cloud_config one "network: {operators: [203.0.113.0/24]}"
recovered # from a file without the key
contains "$err" 'the resources match defaults: "1.0"'
expect 0 memories update "$id"
refused "the configuration has no key_name" " --set login_key=true"
expect 0 memories update "$id" --set login_key=true
expect 0 memories update "$id" "$test_dir/one.yaml"
node_has "$(public_half)"
gone "$id"

echo "a key that the user names is used, unless the deployment is to have one too"
deployed 'key_name: mine'
contains "$(told_ssh)" "-l ubuntu --"
expect 0 memories update "$id" --set login_key=true
contains "$(told_ssh)" "-l memories_login --"
expect 0 memories update "$id" "$test_dir/one.yaml"
node_has "$(public_half)"
gone "$id"

echo "a rule of the user's decides who reaches the port"
cloud_config ruled 'network: {security: {rules: [{name: office, protocol: tcp, ports: ["22"], source_ranges: [192.0.2.0/24]}]}}'
equal "$(ssh_sources "$test_dir/ruled.yaml")" "[['192.0.2.0/24']]"

for cloud in gcp azure; do
    "start_$cloud"
    has_own_key
    ! is_exhaustive || gets_it_by_update
done
