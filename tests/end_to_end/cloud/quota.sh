#!/bin/sh
# quota.sh - an account with 4 vCPUs: doctor tells what fits, a refusal's advice works, and the README's example runs
. "${srcdir:-.}/tests/env.sh"
if [ $# -eq 0 ]; then
    for cloud in aws gcp azure; do sh "$0" $cloud; done
    exit
fi
# shellcheck source=tests/end_to_end/lib/aws.sh
. "$srcdir/tests/end_to_end/lib/$1.sh"
. "$srcdir/tests/end_to_end/lib/cloud_recover.sh"
cloud_alone "$@"
"start_$1"

# former: what earlier releases chose for 2 vCPUs
case $1 in
aws)
    key=instance_type default=t3.medium small=t2.small former=c7i.large
    limit() { cloud_steer settings "{\"vcpu_limit\": $1}"; }
    types='[one["type"] for one in state["instance"]]'
    ;;
gcp)
    key=machine_type default=e2-medium small=n1-standard-1 former=e2-highcpu-2
    limit() { cloud_steer settings "{\"quotas\": {\"CPUS_ALL_REGIONS\": $1}}"; }
    types='[one["machineType"].rpartition("/")[2] for one in state["instances"]]'
    ;;
azure)
    key=vm_size default=Standard_D2s_v5 small=Standard_F1als_v7 former=Standard_F2s_v2
    limit() { cloud_steer settings "{\"quotas\": {\"cores\": $1}}"; }
    types='[one["properties"]["hardwareProfile"]["vmSize"] for one in state["virtualMachines"]]'
    ;;
esac
cd "$test_dir" || exit
# planned CODE FILE [OPTION…]
planned() {
    planned_code=$1
    shift
    expect "$planned_code" memories plan --provider "$cloud_name" --set "region=$cloud_region" "$@"
}

limit 4
expect 0 memories doctor "$1" --region "$cloud_region"
contains "$out" "warning: quota: allows 2 more nodes of the default type in $cloud_region"
printf '%s\n' "$out" | lacks "all 1 are"
if [ "$1" = aws ]; then
    contains "$out" "desired-value 6 "
else
    expect 1 memories doctor "$1" --region nowhere-1
    contains "$out" "has no region nowhere-1"
    echo "$out" | lacks "region: nowhere-1"
fi

echo "a type, and an odd number of members"
sed -n '/^```yaml notes.yaml/,/^```$/{/^```/!p}' "$srcdir/README.md" >notes.yaml
planned 1 notes.yaml
contains "$err" "set \`$key: $small\`, or use \`consensus.min_nodes: 1\`, or request a quota increase"
planned 0 notes.yaml --set "$key=$small"
planned 1 notes.yaml --set hardware.cpu.vcpus=2
echo "$err" | lacks "$key:"
echo '{topology: consensus, config: {node_specs: [{id: a}, {id: b}, {id: c}]}}' >listed.yaml
planned 1 listed.yaml
contains "$err" "use 1 member instead of 3, or "
echo '{topology: postgres}' >postgres.yaml
planned 1 postgres.yaml
echo "$err" | lacks postgres.nodes

echo "both, where neither is enough"
limit 1
planned 1 notes.yaml
contains "$err" "set \`$key: $small\` and use \`consensus.min_nodes: 1\`, or request a quota increase"
planned 0 notes.yaml --set "$key=$small" --set consensus.min_nodes=1
limit 4

echo "workers go before managers, down to the least that is allowed"
echo '{topology: swarmed, config: {swarm: {manager_nodes: 3, worker_nodes: 20}}}' >swarm.yaml
planned 1 swarm.yaml
contains "$err" "use \`swarm.manager_nodes: 1\` and \`swarm.worker_nodes: 1\`, or "
planned 1 swarm.yaml --set swarm.min_nodes=2
contains "$err" "$small\` and use \`swarm.manager_nodes: 1\` and \`swarm.worker_nodes: 2\`, or "
limit 19
planned 1 swarm.yaml
contains "$err" "use \`swarm.worker_nodes: 6\`, or "
planned 0 swarm.yaml --set swarm.worker_nodes=6

echo "nodes that exist are counted, and are not advised to change"
expect 0 "$cloud_program" deploy --no-wait swarm.yaml --name grown --provider "$1" --set "region=$cloud_region" \
    --set swarm.manager_nodes=1 --set swarm.worker_nodes=1
expect 1 memories plan --deployment grown --set swarm.worker_nodes=9
contains "$err" "  use \`swarm.worker_nodes: 8\`, or "
cloud_gone grown

echo "the README's example"
limit 4
options=$(sed -n 's/^    memories deploy notes.yaml --provider aws --set region=[^ ]*//p' "$srcdir/README.md")
# shellcheck disable=SC2086 # several words
expect 0 "$cloud_program" deploy --no-wait notes.yaml --provider "$1" --set "region=$cloud_region" $options
cloud_is "$types" "['$default']"
expect 0 memories doctor "$1" --region "$cloud_region"
contains "$out" "allows 1 more node of the default type in"
contains "$out" "2 of 4 in use"
cloud_gone notes

echo "hardware takes the default, and a node that has another type keeps it"
cloud_config sized 'hardware: {cpu: {vcpus: 2}}'
limit 19
planned 0 notes.yaml --set hardware.cpu.vcpus=2
[ "$(echo "$out$err" | grep -c "selected $default:")" = 1 ] || fail "not one note for three nodes: $out$err"
limit 4
cloud_config old "hardware: {cpu: {vcpus: 2}}, $key: $former"
cloud_deploy 0 old
id=$(memories __complete delete standalone- | cut -f 1)
expect 0 "$cloud_program" update --no-wait old sized.yaml
cloud_is "$types" "['$former']"
expect 0 "$cloud_program" heal --no-wait old --node node1 --allow-data-loss
cloud_is "$types" "['$former']"
recover_from sized.yaml
expect 0 "$cloud_program" update --no-wait "$id" sized.yaml
cloud_is "$types" "['$former']"
cloud_gone "$id"

if [ "$1" = gcp ]; then
    echo "beyond the sizes of E2, the next cheapest series"
    cloud_steer settings '{"quotas": {"CPUS_ALL_REGIONS": 48, "N2_CPUS": 48, "N2D_CPUS": 48}}'
    planned 0 sized.yaml --set hardware.cpu.vcpus=48
    contains "$out$err" "selected n2d-standard-48"
fi
