#!/bin/sh
# balancer.sh - the objects of a Network Load Balancer, through changes, losses and refusals. The nodes are no machines:
# balancer_booted.sh sends requests through it.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/cloud_recover.sh"
cloud_alone "$@"

start_aws
export MEMORIES_CONSISTENT_AFTER_S=1
changes='[call for call in calls if not call.startswith(("Describe", "Get"))]'
balancer_changes="sorted(call for call in $changes if any(word in call for word in ('Balancer', 'Target', 'Listener', 'SetSubnets')))"
dns_name='state["loadBalancer"][0]["dns"]'
zones='sorted(state["loadBalancer"][0]["zones"])'
ports='sorted((one["port"], group["port"]) for one in state["listener"] for group in state["targetGroup"] if group["id"] == one["group"])'

# swarm NAME WORKERS NETWORK [KEYS]
swarm() {
    printf '{topology: swarmed, provider: aws, config: {region: us-west-2, swarm: {manager_nodes: 1, worker_nodes: %s, max_nodes: 200},
        services: [{name: web, image: nginx, ports: [{published: 80, target: 80}]}], network: {%s}, %s}}' "$2" "$3" "${4:-}" >"$test_dir/$1.yaml"
}
# change COMMAND NAME [ARGUMENT…]
change() {
    aws_forget
    expect 0 "$aws_program" "$@" --no-wait
}
all_are_members() {
    aws_is 'all(group["targets"] == {one["address"]: one["zone"] for one in state["instance"]} for group in state["targetGroup"])' True
    aws_is '{health for members in look("balancers").values() for health in members.values()}' "{'healthy'}"
}
# Whether each subnet of the balancer has a route to the internet gateway.
routed='{"gatewayId" in next((table for table in look("world")["routeTable"] if subnet in table["subnets"].values()),
    next(table for table in look("world")["routeTable"] if table["main"]))["routes"].get("0.0.0.0/0", {})
    for subnet in state["loadBalancer"][0]["zones"].values()}'

# ---- What is created ----

swarm web 2 'load_balancer: true'
aws_steer settings '{"balancer_ms": 300}'
aws_deploy 0 web
aws_steer settings '{"balancer_ms": 0}'
id=$(identity)
address=$(aws_ask "$dns_name") || fail "there is no balancer"
all_are_members
aws_is "$ports, $routed" '([(80, 80)], {True})'
aws_is "$zones == sorted({one['zone'] for one in state['instance']})" True
aws_is '{one["tags"]["memories-deployment"] for kind in ("loadBalancer", "targetGroup", "listener") for one in state[kind]}' "{'$id'}"
aws_is '[state["targetGroup"][0]["attributes"][key] for key in ("preserve_client_ip.enabled", "load_balancing.cross_zone.enabled",
    "target_health_state.unhealthy.connection_termination.enabled")]' "['true', 'true', 'false']"
aws_is 'all(["tcp", "8436", "8436", one["cidr"]] in [list(rule) for rule in state["securityGroup"][0]["rules"]]
    for one in state["subnet"] if one["id"] in state["loadBalancer"][0]["zones"].values())' True
expect 0 memories show web --json
contains "$out" "$address"
contains "$out" '"healthy"'

# ---- Changes keep the address ----

swarm web 2 'load_balancer: {ports: [80, {port: 81, to: 80}]}'
change update web "$test_dir/web.yaml"
aws_is "$balancer_changes" "['CreateListener', 'CreateTargetGroup', 'ModifyTargetGroupAttributes', 'RegisterTargets']"
all_are_members

# A node in another zone.
swarm web 3 'load_balancer: {ports: [80, {port: 81, to: 80}]}'
change scale web --worker-nodes 3
aws_is "$balancer_changes" "['RegisterTargets', 'RegisterTargets', 'SetSubnets']"
all_are_members

# A node that is lost gets a successor, and one target is taken away by somebody else.
aws_steer terminate "$(aws_ask 'json.dumps([one["id"] for one in state["instance"] if "worker-1" in str(one["tags"])])')"
aws_steer deregister "$(aws_ask 'json.dumps(next(one["address"] for one in state["instance"] if "manager-1" in str(one["tags"])))')"
change resume web --allow-data-loss
all_are_members

# Stopped instances can become members.
expect 0 "$aws_program" stop web
swarm web 3 'load_balancer: {ports: [{port: 81, to: 80}, {port: 82, to: 80}]}'
change update web "$test_dir/web.yaml"
change start web
aws_is "$ports" '[(81, 81), (82, 82)]'
all_are_members
aws_is "$dns_name" "$address"

# ---- Without a record ----

rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" "$test_dir/web.yaml"
nothing_differs
expect 0 memories plan --deployment "$id" "$test_dir/web.yaml"
contains "$out" "Plan for $id: 0 operations"
# What the configuration does not have is found, too. Interfaces and the use of a group outlast their deletion.
rm "$MEMORIES_STATE_DIR"/memories.db*
swarm other 3 'load_balancer: false'
expect 0 memories recover "$id" "$test_dir/other.yaml"
aws_steer settings '{"interface_ms": 500}'
aws_gone "$id"
aws_steer settings '{"interface_ms": 0}'

# ---- Private nodes; on, internal, and off ----

swarm inside 1 'public_ip: false, nat: false'
aws_deploy 0 inside
aws_is '[call for call in calls if "Balancer" in call or "Target" in call]' '[]'
before=$(aws_ask '{kind: len(things) for kind, things in sorted(state.items())}')
change update inside --set network.load_balancer=true
aws_is "state['loadBalancer'][0]['scheme'], $routed" "('internet-facing', {True})"
all_are_members
change update inside --set 'network.load_balancer={internal: true}'
contains "$err" "the load balancer will be replaced: its address changes"
aws_is "state['loadBalancer'][0]['scheme'], 'internetGateway' in state" "('internal', False)"
all_are_members
change update inside --set network.load_balancer=false
aws_is '{kind: len(things) for kind, things in sorted(state.items())}' "$before"
aws_gone inside

# ---- A zone without capacity: the balancer follows the nodes ----

swarm moved 1 'load_balancer: true'
aws_deploy 0 moved '{"action": "RunInstances", "kind": "capacity", "zone": "us-west-2a", "count": 0}'
aws_is '"us-west-2a" in {one["zone"] for one in state["instance"]}' False
all_are_members
aws_gone moved

# ---- A new node gets the address of another one that was lost ----

swarm heirs 2 'load_balancer: true' 'zone: us-west-2a'
aws_deploy 0 heirs
workers='[one for one in state["instance"] if "worker-1" in str(one["tags"])]'
first=$(aws_ask "json.dumps({key: ${workers}[0][key] for key in ('vpc', 'subnet', 'address')})")
aws_steer terminate "$(aws_ask "json.dumps([one['id'] for one in $workers])")"
aws_steer stranger "$first"
change resume heirs --allow-data-loss
all_are_members
aws_is "[[target['Id'] for target in one['parameters']['Targets']] for one in requests if one['action'] == 'DeregisterTargets']
    == [[${first}['address']]]" True
aws_steer stranger '{}'
aws_gone heirs

# ---- In an existing VPC ----

swarm host 2 'load_balancer: true'
aws_deploy 0 host
subnets() { aws_ask "', '.join(one['id'] for one in state['subnet'] if one['tags']['memories-key'].startswith('$1'))"; }
nodes="subnet_ids: [$(subnets subnet/)]" public="load_balancer_subnet_ids: [$(subnets balancer/)]"
refused() {
    swarm guest 1 "$1" "$2"
    aws_deploy 3 guest
    contains "$err" "$3"
    aws_is "$changes" '[]'
}
refused 'load_balancer: true, public_ip: false' "$nodes" "a public load balancer needs public subnets"
refused 'load_balancer: true' "$public" "with subnets of the load balancer's VPC"
refused 'load_balancer: true' "$nodes, load_balancer_subnet_ids: [$(subnets balancer/subnet/us-west-2a)]" \
    "nodes may be placed in the zone us-west-2b"
refused 'load_balancer: true' "$nodes, load_balancer_subnet_ids: [$(subnets subnet/)]" \
    "subnets are in the same zone, us-west-2a"
refused 'load_balancer: true, cidr: 10.0.0.0/27' 'zone: us-west-2a' \
    "the network has no free /28 block for the load balancer"

swarm guest 1 'load_balancer: {ports: [80, {port: 81, to: 80}]}, public_ip: false' \
    "$nodes, $public, security_group_ids: [$(aws_ask 'state["securityGroup"][0]["id"]')]"
aws_deploy 0 guest
contains "$err" "none of the security groups opens TCP port 81"
case $err in *"TCP port 80"* | *"TCP port 8436"*) fail "these are open: $err" ;; esac
aws_is 'len({json.dumps(one["zones"], sort_keys=True) for one in state["loadBalancer"]}), len(state["loadBalancer"])' '(1, 2)'
expect 0 "$aws_program" delete guest
swarm guest 1 'load_balancer: {internal: true}, public_ip: false' "$nodes"
aws_deploy 0 guest
aws_is '{health for members in look("balancers").values() for health in members.values()}' "{'healthy'}"
expect 0 "$aws_program" delete guest
aws_gone host

# ---- What AWS refuses ----

swarm web 1 'load_balancer: true'
aws_deploy 1 web '{"action": "CreateLoadBalancer", "kind": "refuse", "code": "OperationNotPermitted", "status": 400,
    "message": "This AWS account currently does not support creating load balancers."}'
contains "$err" "ask AWS Support to allow load balancers"
aws_is state '{}'
aws_deploy 1 web '{"action": "balancer", "kind": "launch", "count": 0}'
contains "$err" "AWS could not set up the load balancer: An internal error occurred"
aws_is state '{}'

# ---- Calls do not grow with the nodes ----

swarm few 3 'load_balancer: true'
cloud_count few "$test_dir/few.yaml" 52 12
swarm many 100 'load_balancer: true'
cloud_count many "$test_dir/many.yaml" 52 12
