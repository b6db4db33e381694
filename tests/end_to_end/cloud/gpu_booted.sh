#!/bin/sh
# gpu_booted.sh - a node with a GPU reboots for its driver within `deploy`, and a service that is not root finds the devices at
# each boot. The GPU and NVIDIA's packages are stand-ins. The mirror has no logrotate, which holds nothing up.
# shellcheck disable=SC2016,SC2119 # for the machine's shell; no function here takes the arguments of the test
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/cloud_booted.sh"

command -v ssh >/dev/null || skip "ssh is not installed (apt-get install openssh-client)"
cloud_booted_machines
start_aws
cloud_seen_as 203.0.113.1
machine_of() { ls "$MEMORIES_TEST_MACHINES"; }
console() { cat "$MEMORIES_TEST_MACHINES/$(machine_of)/console"; }

# put PATH LINE…: into the image
put() {
    path=$MEMORIES_TEST_MACHINES/.image$1
    shift
    printf '%s\n' "$@" | install -D /dev/stdin "$path"
}
put /gpu/devices '511 nvidia-uvm'
put /gpu/pci/devices/0/modalias pci:v000010DEd00001EB8sv000010DEsd000012A2bc03sc02i00
put /gpu/nvidia-smi '#!/bin/sh' 'cat /gpu/answer'
put /gpu/answer 'GPU 0: Tesla T4'
put /etc/systemd/system/cloud-init-local.service.d/gpu.conf '[Service]' \
    'ExecStartPre=mount --bind /gpu/devices /proc/devices' 'ExecStartPre=mount --bind /gpu/pci /sys/bus/pci'
put /usr/local/sbin/modprobe '#!/bin/sh' '[ -e /usr/local/bin/nvidia-smi ] && [ ! -e /run/older-kernel ]'
put /usr/local/sbin/apt-get '#!/bin/sh' 'case $* in
    *logrotate) exit 100 ;;
    *"install nvidia-kernel-dkms"*) cp /gpu/nvidia-smi /usr/local/bin && touch /run/older-kernel ;;
    esac'

cat >"$test_dir/gpu.yaml" <<END
topology: standalone
provider: aws
config:
  defaults: "1.2"
  region: $cloud_region
  hardware: {gpu: {type: nvidia_tesla_t4, count: 1}}
  workload: {command: [sh, -c, "find /dev -name 'nvidia*' -writable | sort | xargs echo \$(id -un) >>%d/seen; exec sleep infinity"]}
END
seen='memories-workload /dev/nvidia-uvm /dev/nvidia-uvm-tools /dev/nvidia0 /dev/nvidiactl'
has_started() { [ "$(in_machine node1 cat /var/lib/memories/seen 2>/dev/null | wc -l)" = "$1" ]; }

expect 0 memories deploy "$test_dir/gpu.yaml" --name gpu
wait_until 90 has_started 1
equal "$(in_machine node1 cat /var/lib/memories/seen)" "$seen"
equal "$(console | grep -ac "memories: rebooting for the GPU's driver")" 1
console | lacks -a 'Failed to start.*memories'
in_machine node1 systemctl start memories-bootstrap
console | finds -a "memories: logrotate can't be installed"
say "the first start has followed the reboot"

# The services of a later boot don't wait for the bootstrap.
in_machine node1 sh -c 'mkdir /etc/systemd/system/memories-bootstrap.service.d
    printf "[Service]\nExecStartPre=sh -c \"until [ -e /run/go-on ]; do sleep 0.1; done\"\n" \
        >/etc/systemd/system/memories-bootstrap.service.d/late.conf'
in_machine node1 systemctl reboot
wait_until 90 has_started 2
equal "$(in_machine node1 uniq /var/lib/memories/seen)" "$seen"
in_machine node1 sh -c 'touch /run/go-on; systemctl start memories-bootstrap'
say "a later boot has the devices before the service"

warnings() { memories status gpu --json | jq -r '.host_changes // [] | .[].warning'; }
equal "$(warnings)" ""
in_machine node1 sh -c 'echo "No devices were found" >/gpu/answer'
contains "$(warnings)" "node1: the GPU does not respond: nvidia-smi lists 0 of 1, and says: No devices were found;"
gone gpu
