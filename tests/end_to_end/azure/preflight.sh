#!/bin/sh
# preflight.sh - what the preflight accepts, Azure accepts; for what it refuses, it names a way out
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure
# refused KEYS TEXT…
refused() {
    cloud_config bad "$1"
    shift
    expect_failure memories plan "$test_dir/bad.yaml"
    for text; do contains "$err" "$text"; done
}
expect_failure() {
    if err=$("$@" 2>&1 </dev/null); then fail "$* has succeeded: $err"; fi
}

refused 'vm_size: Standard_D2_v5' 'does not support premium disks' 'vm_size: Standard_D2s_v5'
refused 'vm_size: Standard_D2_v3, hardware: {storage: {root_volume: {size: 30, type: Standard_LRS}}}' 'generation 1'
ultra='hardware: {storage: {data_volume: {size: 8, type: UltraSSD_LRS}}}'
refused "vm_size: Standard_B2s, $ultra" 'does not support ultra disks in this region' 'vm_size: Standard_D2s_v5'
refused "vm_size: Standard_D2s_v5, zone: '1', $ultra" "does not support ultra disks in the node's zone"
refused 'ssh_keys: [ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBBo90wMpNF670bfwHWqyNLCUkyOKsvP6IrbMDmiplZCaJp9TECN8Uk0UiL4ayn1kfy+PbZ/pF5YoQADZJQdoay0=]' \
    'config.ssh_keys[0]: the SSH key is neither Ed25519 nor RSA of at least 2048 bits'
refused 'ssh_keys: [ssh-rsa AAAA me]' 'the SSH key is truncated or damaged'
echo '{topology: standalone, provider: azure}' >"$test_dir/bad.yaml"
expect 0 memories plan "$test_dir/bad.yaml" --set 'network.location=West Europe'
cloud_is 'any("/locations/westeurope/" in one["path"] for one in requests[-4:])' True
key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEMfDNW3aSmOYD6eTtT565qryzglGIegnKZ2MR82v1G5 me'
expect 0 memories plan "$test_dir/bad.yaml" --resources --set 'region=West Europe' \
    --set "ssh_keys=[\" $key\\r\\n\"]"
contains "$out" '"westeurope"'
contains "$out" "\"$key\""
one_bit_short='ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAABAG4sJ8JlrNDuZSWCs/vhSrtZLMx/CQHZXspIkTexL0cDHNbl4/s+6splQSxvCghvZYekmvki4D09k+iOUfLckKNcg/w0/De6RgcoxuOr8aRSJZuwBf5KJX+yRqPES6Is6kS7FU69Ei7Rj0Dmyt87tcf0fWPN8rL90Y/toTVlrcJUFKyoLYVMPDyGpzjeBxqRD8XnavEwxcnLxddkS2bD3Q+gXv/OV0s0vw8ymlqT4XLYHs8pdYqQHO1zjSMBAvVPneNpiMCbg91e2vwpDonRmcZcmnk4lWds0sfXYwAzjSKyXlUsLFPHc82COuj42h0PnAMcaKL560LoLi8k/RQ6NNk='
expect 0 memories plan "$test_dir/bad.yaml" --set region=westeurope --set "ssh_keys=[$one_bit_short]"

# The default if it will do, or else a size that is not rationed.
cloud_config small 'hardware: {cpu: {vcpus: 1}}'
expect 0 memories plan "$test_dir/small.yaml"
contains "$out$err" "selected Standard_D2s_v5"
cloud_config small 'hardware: {cpu: {vcpus: 4}, memory: {ram: 8}}'
expect 0 memories plan "$test_dir/small.yaml"
contains "$out$err" "selected Standard_D4s_v5"

cloud_steer settings '{"quotas": {"StandardSkuPublicIpAddresses": 0}}'
refused '' 'quota allows 0 StandardSkuPublicIpAddresses'
refused 'network: {public_ip: false}' 'quota allows 0 StandardSkuPublicIpAddresses' 'need 1 more'
cloud_steer settings '{"quotas": {"standardDSv5Family": 0, "standardDSv3Family": 4, "StandardDsv6Family": 0}}'
refused 'vm_size: Standard_D2s_v5' 'quota allows 0 standardDSv5Family' 'vm_size: Standard_E2s_v5' # no new subscription has v3
cloud_config sized 'hardware: {cpu: {vcpus: 2}, memory: {ram: 8}}'
expect 0 memories plan "$test_dir/sized.yaml"
contains "$out$err" "selected Standard_E2s_v5"

# The default is a size with quota.
cloud_steer settings '{"quotas": {"standardDSv5Family": 0, "StandardDsv6Family": 2}}'
cloud_config usual ''
cloud_deploy 0 usual
cloud_is 'list(look("sizes").values())' "[['Standard_D2s_v6', True]]"
cloud_gone usual
cloud_steer settings '{"quotas": {"standardDSv3Family": 4}}'

# Ranges within others are left out, and an ultra disk is enabled.
cloud_config one 'vm_size: Standard_D2s_v3, hardware: {storage: {data_volume: {size: 8, type: UltraSSD_LRS}}}, network: {security: {rules: [
    {name: office, protocol: tcp, ports: ["22"], source_ranges: [192.0.2.7/32, 192.0.2.0/24]}]}}'
cloud_deploy 0 one
cloud_is 'state["virtualMachines"][0]["zones"]' "['2']"

# A size that can't be had switches nothing off. One within the quota counts by the difference.
cloud_forget
expect_failure "$cloud_program" update one --no-wait --set vm_size=Standard_D8s_v3
contains "$err" "2 are in use, and the nodes need 6 more"
expect_failure "$cloud_program" update one --no-wait --set vm_size=Standard_D2s_v6
contains "$err" "use the disk controller type SCSI"
cloud_is '"virtualMachines.deallocate" in calls' False
expect 0 "$cloud_program" update one --no-wait --set vm_size=Standard_D4s_v3

# The subnets move to a security group with another name before the former one goes.
expect 0 "$cloud_program" update one --no-wait --set network.firewall_name=other
cloud_is '[one["name"] for one in state["networkSecurityGroups"]], look("launched")' "(['other'], 2)"
cloud_gone one

cloud_steer settings '{"quotas": {}, "restricted": ["westeurope-1", "westeurope-2", "westeurope-3"]}'
cloud_config zoneless ''
cloud_deploy 0 zoneless
contains "$err" "is not placed in an availability zone"
cloud_is '["zones" in one for one in state["virtualMachines"]]' '[False]'
cloud_gone zoneless
equal "$(cat "$test_dir/azure.log")" ""
