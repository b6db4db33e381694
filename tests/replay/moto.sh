#!/bin/sh
# moto.sh - a trial on moto, an emulator of AWS that others wrote, is replayed, and its replies are held against our simulator's
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
[ -z "$SANITIZE" ] || skip "Python can't load a provider with sanitizers"
[ -e "$builddir/plugins/providers/aws/.libs/provider-aws.so" ] || skip "the providers are not shared objects"
cloud_alone
start_moto
refuse_logins

# moto has no machines. In this network of loopback alone, one server answers at all the addresses that it invents.
ip route add local 54.214.0.0/16 dev lo
mkdir "$test_dir/node"
touch "$test_dir/node/healthz"
python3 -m http.server --directory "$test_dir/node" 8000 >"$test_dir/node.log" 2>&1 &
node=$!
stop_node() { kill "$node"; }
at_exit stop_node

# Nor has it Canonical's parameter of Ubuntu's image.
image=$(cloud_request -H 'Authorization: AWS4-HMAC-SHA256 Credential=test/20260101/us-west-2/ec2/aws4_request' "$cloud_url" \
    -d 'Action=DescribeImages&Version=2016-11-15&Filter.1.Name=name&Filter.1.Value.1=ubuntu*amd64*' |
    grep -o 'ami-[0-9a-f]\{8,\}' | sed -n 1p)
report=$test_dir/report.json
# moto decodes the user data of ModifyInstanceAttribute twice, so the step "change" fails: a finding for the replay.
expect 1 memories doctor aws --trial --yes --set image="$image" --report "$report"
contains "$out" "left: no resource with the deployment's tags remains"
lacks -e 123456789012 -e '54[.-]214[.-]' -e "$image" -e AKIA -e H4sI <"$report"

expect 1 sh "$srcdir/tests/replay/replay.sh" "$report"
printf '%s\n' "$out" | tee "$test_dir/found"
finds '^\([0-9]*\) of \1 replies fed' "$test_dir/found"
equal "$(sed -n 's/^slot .* node.node1: //p' "$test_dir/found" | sort -u)" \
    "invalid, as in the trial; ModifyInstanceAttribute was refused: InvalidUserData.Malformed: Invalid BASE64 encoding of user data."
contains "$out" "accepted: ec2 RunInstances ["
contains "$out" "refused: ec2 ModifyInstanceAttribute [InstanceId, UserData]"
contains "$out" "ec2 DescribeInstanceTypes: only the report has"
lacks -E ', in the simulator |only the report has .* (code|origin|ownerId|privateDnsName)(,|$)' "$test_dir/found"
