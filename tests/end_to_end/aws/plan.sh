#!/bin/sh
# plan.sh - what a configuration becomes on AWS: golden files; and what can't be is said before anything is made
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/golden.sh"

start_aws

# ---- Golden files ----

golden aws "$srcdir"/examples/standalone.yaml "$srcdir"/examples/custom-hardware.yaml "$srcdir"/examples/monitoring.yaml \
    "$srcdir"/tests/golden/aws/*.yaml

# Who tells clients the node's address needs one that is known before.
printf '{region: us-west-2, workload: {command: [server, --advertise, "%%r:9000"], packages: [{name: server}]}}' >"$test_dir/config.yaml"
expect 0 memories plan --topology standalone --provider aws "$test_dir/config.yaml"

# The gateway that a node would be sent is a program for this machine, unless there is one for the node's processor.
case $(uname -m) in x86_64) foreign=arm64 ;; *) foreign=x86_64 ;; esac
echo "{region: us-west-2, hardware: {cpu: {architecture: $foreign}}, network: {load_balancer: true}}" >"$test_dir/config.yaml"
expect 3 env MEMORIES_IMAGE_DIR="$test_dir" memories plan --topology standalone --provider aws "$test_dir/config.yaml"
contains "$err" "the gateway of this installation is for"

# ---- Choices that are told ----

notes() { # notes CONFIG: of a plan for the standalone topology
    expect 0 memories plan --topology standalone --provider aws --json "$1"
    printf '%s' "$out" | python3 -c 'import json, sys; [print(n["where"], n["text"], sep=": ") for n in json.load(sys.stdin)["notes"]]'
}
config() { cat >"$test_dir/config.yaml"; }

config <<'END'
{region: us-west-2, network: {security: {rules: [{name: office, protocol: tcp, ports: ["22"], source_ranges: [203.0.113.0/24]}, {name: web, protocol: tcp, ports: ["80", "443"], source_ranges: [0.0.0.0/0]}]}}}
END
contains "$(notes "$test_dir/config.yaml")" "firewall: open to the whole internet: tcp 80, 443 (web); tcp 8000 (memories-workload); tcp 8437 (memories-receiver). To restrict access, add rules"

config <<'END'
{region: us-west-2, hardware: {cpu: {vcpus: 4}, memory: {ram: 16}}}
END
contains "$(notes "$test_dir/config.yaml")" "node node1: selected t3.xlarge: a low-cost type of the current generation"
config <<'END'
{region: us-west-2, hardware: {cpu: {vcpus: 2, architecture: arm64}, memory: {ram: 8}}}
END
contains "$(notes "$test_dir/config.yaml")" "selected m7g.large"
config <<'END'
{region: us-west-2, hardware: {gpu: {type: nvidia_tesla_t4, count: 1, memory: 16}}}
END
contains "$(notes "$test_dir/config.yaml")" "selected g4dn.xlarge"
config <<'END'
{region: us-west-2, machine_type: n2-standard-2, storage: {type: pd-ssd}}
END
contains "$(notes "$test_dir/config.yaml")" "machine_type n2-standard-2 is ignored: on AWS, set instance_type"
contains "$(notes "$test_dir/config.yaml")" "the disk type pd-ssd is ignored: on AWS the type gp3 is used instead"
config <<'END'
{region: us-west-2, instance_type: t2.micro, monitoring: {enabled: true, metrics: [disk_io]}}
END
contains "$(notes "$test_dir/config.yaml")" "EC2 has no disk metrics for a t2.micro"
unset AWS_REGION AWS_DEFAULT_REGION
config <<'END'
{zone: us-west-2b}
END
contains "$(memories plan --topology standalone --provider aws --resources "$test_dir/config.yaml")" '"region": "us-west-2"'

# ---- What can't be ----

# refused EXIT_CODE MESSAGE: the configuration on standard input
refused() {
    config
    expect "$1" memories plan --topology standalone --provider aws "$test_dir/config.yaml"
    contains "$err" "$2"
}
refused 3 "no region is given" <<'END'
{}
END
AWS_REGION=us-west-2
export AWS_REGION

# What is too much for user data, compressed as it is; less than that is not.
told() { python3 -c 'import hashlib, json, sys; print(json.dumps({"workload": {"command": ["echo", "".join(
    hashlib.sha256(b"%d" % number).hexdigest() for number in range(int(sys.argv[1])))]}}))' "$1"; }
told 600 >"$test_dir/much.json"
aws_forget
for command in plan deploy; do
    expect 3 memories $command --topology standalone --provider aws "$test_dir/much.json"
    contains "$err" "node/node1: the node's user data (its first-boot configuration) is"
    contains "$err" "bytes compressed, but AWS accepts at most 16384; the largest parts are: service workload (38"
    contains "$err" "shorten the user data, or download large files with a bootstrap command"
done
aws_is '[call for call in calls if not call.startswith(("Describe", "Get"))]' "[]"
told 300 >"$test_dir/less.json"
expect 0 memories plan --topology standalone --provider aws "$test_dir/less.json"

refused 3 "us-west-2a is a zone, not a region" <<'END'
{region: us-west-2a}
END
contains "$err" "set the region to us-west-2; to use only this zone, add \`zone: us-west-2a\`"
expect 3 env AWS_REGION=us-west-2a memories recover --provider aws
contains "$err" "us-west-2a is a zone, not a region"
refused 3 "t3.medium is not offered in us-east-1a, but in us-west-2a" <<'END'
{zone: us-east-1a, region: us-west-2}
END
refused 3 "The following supplied instance types do not exist: [t9.huge]" <<'END'
{instance_type: t9.huge}
END
refused 3 "m7i.large does not meet the hardware requirements: \
the machine type has 2 vCPUs, fewer than the required 4" <<'END'
{instance_type: m7i.large, hardware: {cpu: {vcpus: 4}}}
END
refused 3 "the machine type has 8192 MiB of memory, less than the required 16 GB" <<'END'
{instance_type: m7i.large, hardware: {memory: {ram: 16}}}
END
refused 3 "it is x86_64, not arm64" <<'END'
{instance_type: m7i.large, hardware: {cpu: {architecture: arm64}}}
END
refused 3 "it has no nvidia_tesla_v100 GPU" <<'END'
{instance_type: g4dn.xlarge, hardware: {gpu: {type: nvidia_tesla_v100}}}
END
refused 3 "the machine type's GPUs have 16384 MiB of memory, less than the required 32 GB" <<'END'
{instance_type: g4dn.xlarge, hardware: {gpu: {memory: 32}}}
END
refused 3 "g4dn.xlarge is not offered in us-west-2d, but in us-west-2a, us-west-2b, us-west-2c" <<'END'
{instance_type: g4dn.xlarge, zone: us-west-2d}
END
refused 3 "z9.large is not offered in us-west-2" <<'END'
{instance_type: z9.large}
END
refused 3 "no instance type of the current generation in us-west-2 meets the hardware" <<'END'
{hardware: {cpu: {vcpus: 2}, memory: {ram: 5000}}}
END
refused 3 "the image ami-0a64000000000002 does not support x86_64" <<'END'
{image: ami-0a64000000000002}
END
refused 4 "The image ID 'ami-00000000000000bad' does not exist" <<'END'
{image: ami-00000000000000bad}
END
refused 3 "AWS does not support a network of size /8" <<'END'
{network: {cidr: 10.0.0.0/8}}
END
refused 3 "192.168.1.0/24 is not within the network's CIDR block" <<'END'
{network: {subnets: {public: {cidr: 10.1.0.0/24}, private: {cidr: 192.168.1.0/24}}}}
END
refused 3 "a disk of type gp2 does not support the setting iops" <<'END'
{storage: {type: gp2, iops: 4000}}
END
refused 3 "a machine can't boot from a disk of type st1" <<'END'
{storage: {type: st1}}
END
refused 3 "gp3, throughput must be between 125 and 2000, not 9000" <<'END'
{hardware: {storage: {data_volume: {size: 10, throughput: 9000}}}}
END
refused 3 "a disk of type gp3 with a size of 20 GB supports at most 10000 iops, not 16000" <<'END'
{storage: {type: gp3, size: 20, iops: 16000}}
END
contains "$err" "set at most 10000 iops, or increase the disk's size to 32 GB"
refused 3 "a disk of type io1 with a size of 20 GB supports at most 1000 iops, not 5000" <<'END'
{hardware: {storage: {data_volume: {type: io1, size: 20, iops: 5000}}}}
END
refused 3 "a disk with 3000 iops does not support a throughput of 1000" <<'END'
{storage: {type: gp3, size: 500, throughput: 1000}}
END
contains "$err" "add \`iops: 4000\`"
refused 3 "the image ami-0123456789abcdef1 includes a disk at /dev/sdf, which is the device for the data volume of node1" <<'END'
{image: ami-0123456789abcdef1, hardware: {storage: {data_volume: {size: 20}}}}
END
refused 1 "vpc_id requires subnet_ids" <<'END'
{vpc_id: vpc-0123456789abcdef0}
END
refused 4 "The subnet ID 'subnet-0123456789abcdef0' does not exist" <<'END'
{subnet_ids: [subnet-0123456789abcdef0]}
END

# 59 ports and the two of the built-in server are 61 rules; those for IPv6 are counted apart.
ports() { seq -f '"%g"' -s, "$1" "$2"; }
refused 1 "the firewall needs 61 rules, one for each combination of address block and port range, but a security group of this account allows 60" <<END
{network: {security: {rules: [{name: many, protocol: tcp, ports: [$(ports 1 59)], source_ranges: [10.0.0.0/8]}]}}}
END
contains "$err" "request-service-quota-increase --service-code vpc --quota-code L-0EA8095F --desired-value 61"
config <<END
{network: {security: {rules: [{name: many, protocol: tcp, ports: [$(ports 1 58)], source_ranges: [10.0.0.0/8, "::/0", "0::/0"]}]}}}
END
expect 0 memories plan --topology standalone --provider aws "$test_dir/config.yaml"

aws_steer settings '{"vcpu_limit": 1}'
refused 1 "the account may run 1 vCPUs of these instance types in us-west-2 (quota L-1216C47A), 0 are in use, and the nodes need 2 more" <<'END'
{}
END
contains "$err" "request-service-quota-increase"
aws_steer settings '{"vcpu_limit": 640}'

# Who may not see quotas is told so, and goes on; who may not see anything is told what is missing.
aws_steer faults '[{"action": "GetServiceQuota", "kind": "refuse", "code": "AccessDeniedException", "count": 0}]'
config <<'END'
{}
END
contains "$(notes "$test_dir/config.yaml")" "the quota L-1216C47A could not be checked (AccessDeniedException)"
aws_steer faults '[{"action": "DescribeInstanceTypes", "kind": "refuse", "count": 0}]'
refused 1 "UnauthorizedOperation: You are not authorized to perform this operation." <<'END'
{}
END

# What may pass is asked again.
aws_steer faults '[{"action": "DescribeInstanceTypes", "kind": "throttle"}, {"action": "GetParameters", "kind": "reset_before"}]'
expect 0 memories plan --topology standalone --provider aws "$test_dir/config.yaml"
aws_steer faults '[]'

equal "$(aws_look state)" '{}'

# ---- Subnets leave room for what comes later, where they can ----

blocks() { printf '%s' "$1" | python3 -c 'import json, sys
print(*(r["inputs"]["cidr"] for r in json.load(sys.stdin) if r["type"] == "aws.subnet"))'; }
for sizes in "10.0.1.0/28 10.0.1.0/28" "10.0.1.0/27 10.0.1.0/28" "10.0.1.0/24 10.0.1.0/27"; do
    config <<END
{network: {subnets: {public: {cidr: ${sizes% *}}}}}
END
    expect 0 memories plan --resources --topology standalone --provider aws "$test_dir/config.yaml"
    equal "$(blocks "$out")" "${sizes#* }"
done
# A small network is used whole, in pieces of at least 16 addresses.
for case in "swarmed swarm:{manager_nodes:3,worker_nodes:3} 10.20.30.0/24 28*6" "consensus consensus:{algorithm:raft,min_nodes:3} 10.20.30.0/25 28*3" \
    "consensus consensus:{algorithm:raft,min_nodes:3} 10.20.30.0/26 28*3" "standalone zone:us-west-2a 10.20.30.0/27 28*1" \
    "standalone public_ip:false 10.20.30.0/27 28*2" "standalone zone:us-west-2a 10.20.30.0/28 28*1"; do
    # shellcheck disable=SC2086 # four words
    set -- $case
    case $2 in public_ip*) own="" network=", public_ip: false" ;; *) own="$(echo "$2" | sed 's/[:,]/& /g')," network= ;; esac
    printf '{topology: %s, provider: aws, config: {region: us-west-2, %s network: {cidr: %s%s}}}' "$1" "$own" "$3" "$network" >"$test_dir/small.yaml"
    expect 0 memories plan --resources "$test_dir/small.yaml"
    equal "$3: $(blocks "$out" | python3 -c 'import ipaddress, sys
nets = [ipaddress.ip_network(word) for word in input().split()]
assert not any(a.overlaps(b) for a in nets for b in nets if a is not b), nets
print(*{net.prefixlen for net in nets}, len(nets), sep="*")')" "$3: $4"
done
swarm() {
    printf '{topology: swarmed, provider: aws, config: {region: us-west-2, swarm: {manager_nodes: %d, worker_nodes: %d},
        network: {subnets: {public: {cidr: 10.0.1.0/24}}}}}' "$1" "$1" >"$test_dir/swarm.yaml"
}
swarm 1
expect 0 "$builddir/tests/end_to_end/memories-crash" deploy --no-wait --name grows "$test_dir/swarm.yaml"
swarm 3
expect 0 memories plan --resources --deployment grows "$test_dir/swarm.yaml"
equal "$(blocks "$out")" "10.0.1.0/27 10.0.1.32/27 10.0.1.64/27 10.0.1.96/27 10.0.1.128/27 10.0.1.160/27"
# An image that is named is for new nodes only.
sed -i 's/{region/{image: ami-0123456789abcdef0, region/' "$test_dir/swarm.yaml"
expect 0 memories plan --resources --deployment grows "$test_dir/swarm.yaml"
equal "$(printf '%s' "$out" | python3 -c 'import json, sys
print(*(r["node"] + ":" + r["inputs"]["image"][-1] for r in json.load(sys.stdin) if r["type"] == "aws.instance"))')" \
    "manager-1:1 manager-2:0 manager-3:0 worker-1:1 worker-2:0 worker-3:0"
expect 0 memories delete grows

# The same for one that grows out of what was its part; nothing that is there moves.
sed -i 's/subnets: {public: {cidr: 10.0.1.0.24}}/cidr: 10.0.1.0\/24/; s/image: [^,]*, //' "$test_dir/swarm.yaml"
sed 's/_nodes: 3/_nodes: 1/g' "$test_dir/swarm.yaml" >"$test_dir/swarm1.yaml"
expect 0 "$builddir/tests/end_to_end/memories-crash" deploy --no-wait --name grows "$test_dir/swarm1.yaml"
before=$(aws_ask 'sorted(one["cidr"] for one in state["subnet"])')
expect 0 memories plan --resources --deployment grows "$test_dir/swarm.yaml"
equal "$(blocks "$out" | tr ' ' '\n' | sort -u | wc -l)" 6
equal "$(aws_ask "[cidr for cidr in $before if cidr not in '$(blocks "$out")'.split()]")" "[]"
expect 0 memories plan --deployment grows "$test_dir/swarm.yaml"
case $out in *replace* | *delete*) fail "something is made anew: $out" ;; esac
expect 0 memories delete grows

# ---- Disks that an image brings go with the instance, and are encrypted; processors' credits ----

printf '{topology: standalone, provider: aws, config: {region: us-west-2, image: ami-0123456789abcdef1, cpu_credits: standard,
    hardware: {storage: {keep_data: false}}}}' >"$test_dir/own.yaml"
expect 0 "$builddir/tests/end_to_end/memories-crash" deploy --no-wait --name own "$test_dir/own.yaml"
aws_is 'sorted(launches[-1]["parameters"]["BlockDeviceMapping"][1]["Ebs"].items())' "[('DeleteOnTermination', 'true'), \
('Encrypted', 'true'), ('Iops', '200'), ('SnapshotId', 'snap-2'), ('VolumeSize', '50'), ('VolumeType', 'io1')]"
aws_is 'len(launches[-1]["parameters"]["BlockDeviceMapping"]), launches[-1]["parameters"]["CreditSpecification"]' "(2, {'CpuCredits': 'standard'})"
expect 0 memories delete own

# ---- Addresses that are taken ----

# The NAT gateway stands among nodes with addresses of their own, and gets none of those.
sed -i 's/cidr: 10.0.1.0.24/&, nat: true, subnets: {public: {enabled: true}, private: {enabled: true}}/' "$test_dir/swarm1.yaml"
aws_forget
expect 0 "$builddir/tests/end_to_end/memories-crash" deploy --no-wait --name natted "$test_dir/swarm1.yaml"
aws_is '[one["parameters"]["PrivateIpAddress"] for one in requests if one["action"] == "CreateNatGateway"]' "['10.0.1.14']"
aws_is '"10.0.1.14" in [one["address"] for one in state["instance"]]' False
expect 0 memories plan --deployment natted "$test_dir/swarm1.yaml"
contains "$out" " 0 operations"

# In an existing subnet others may have several addresses, and blocks of them for containers: members get the last free ones.
subnet=$(aws_ask 'next(one for one in state["subnet"] if one["cidr"].startswith("10.0.1.0/"))["id"]')
group=$(aws_ask 'next(one for one in state["securityGroup"] if one["name"] != "default")["id"]')
vpc=$(aws_ask 'state["vpc"][0]["id"]')
aws_steer stranger "{\"vpc\": \"$vpc\", \"subnet\": \"$subnet\", \"group\": \"$group\", \"others\": [\"10.0.1.13\"], \"prefixes\": [\"10.0.1.8/30\"]}"
printf '{topology: consensus, provider: aws, config: {region: us-west-2, subnet_ids: [%s], security_group_ids: [%s],
    consensus: {algorithm: raft, min_nodes: 3}}}' "$subnet" "$group" >"$test_dir/guests.yaml"
expect 0 memories plan "$test_dir/guests.yaml"
case $err in *"can reach"* | *"open to the whole internet"*) fail "the existing group says who can: $err" ;; esac
expect 0 memories plan --resources "$test_dir/guests.yaml"
aws_steer stranger '{}'
equal "$(printf '%s' "$out" | python3 -c 'import json, sys
print(*(r["inputs"]["address"] for r in json.load(sys.stdin) if r["type"] == "aws.instance"))')" "10.0.1.14 10.0.1.12 10.0.1.7"
expect 0 memories delete natted
