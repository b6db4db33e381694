#!/bin/sh
# gpu_status.sh - status asks each of five nodes for its GPUs, and tells why one does not answer
# shellcheck disable=SC2016 # for the stand-ins
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
command -v etcd >/dev/null || skip "etcd is not installed"
cloud_machines
cd "$test_dir"

# These machines have no sshd. What a login asks runs here, on the files in far/ADDRESS, or else on those in far/well.
tool() { printf '#!/bin/sh\n%s\n' "$2" | install -D /dev/stdin "$1"; }
tool bin/ssh 'NODE=$FAR/well
    while [ $# -gt 1 ]; do [ ! -d "$FAR/${1##*@}/run" ] || NODE=$FAR/${1##*@}; shift; done
    [ ! -e "$NODE/refuses" ] || exit 255
    export NODE
    exec sh -c "$(printf %s "$1" | sed -E "s#/(sys/bus|run/|usr/local/lib|var/lib/memories|dev/nvidia-uvm ])#$NODE&#g; s#nvidia-smi (-L|>)#$NODE/&#")"'
tool bin/sudo 'shift 2 && exec "$@"'
tool bin/journalctl :
tool bin/systemctl 'case $1 in
    list-units) echo memories-etcd.service ;;
    is-active) cat "$NODE/bootstrap" ;;
    show) printf "%s\n" MainPID=1 NRestarts=0 ActiveState=active "ExecMainStartTimestamp=Wed 2026-02-25 12:34:56 UTC" ;;
    esac'
export PATH="$test_dir/bin:$PATH" FAR="$test_dir/far"

for file in usr/local/lib/memories/bootstrap var/lib/memories/data dev/nvidia-uvm; do install -D /dev/null far/well/$file; done
for number in 0 1; do
    echo pci:v000010DEd00001EB8sv000010DEsd000012A2bc03sc02i00 |
        install -D /dev/stdin far/well/sys/bus/pci/devices/$number/modalias
done
echo 2 | install -D /dev/stdin far/well/run/memories-gpus
echo active >far/well/bootstrap
tool far/well/nvidia-smi 'printf "GPU %s: Tesla T4 (UUID: GPU-1)\n" 0 1'

start_aws
cat >group.yaml <<END
topology: consensus
provider: aws
config:
  defaults: "1.2"
  region: $cloud_region
  consensus: {min_nodes: 5}
  hardware: {gpu: {type: nvidia_tesla_t4, count: 1}}
  network: {operators: [203.0.113.0/24]}
END
expect 0 memories deploy group.yaml --name group

# change NODE LINE: the node differs from a well one by what this shell line does in its directory
change() {
    address=$(cloud_ask "next(one['public'] for one in state['instance'] if one['tags']['Name'].endswith('-$1'))")
    rm -rf "far/$address"
    cp -R far/well "far/$address"
    (cd "far/$address" && eval "$2")
}
warnings() { memories status group --json | jq -r '.host_changes // [] | .[].warning'; }

# tells LINE PART
tells() {
    change node4 "$1"
    contains "$(warnings)" "node4: the GPU does not respond: $2"
}

equal "$(warnings)" ""

echo "each node is asked"
for node in node1 node2 node3 node4 node5; do change $node 'rm -r sys/bus/pci/devices/*'; done
expect 0 memories status group
for node in node1 node2 node3 node4 node5; do
    contains "$(echo "$out$err" | tr -s '\n ' ' ')" "$node: the GPU does not respond: the machine has no NVIDIA GPU on its PCI bus;"
done
contains "$(warnings)" "--node node5"

echo "also behind one that lets nobody in"
change node1 'touch refuses'
equal "$(warnings | cut -d : -f 1 | xargs)" "node2 node3 node4 node5"
rm -r far/[0-9]*

echo "the reasons"
tells 'tool nvidia-smi "echo NVIDIA-SMI has failed.; exit 9"' "nvidia-smi lists 0 of 2, and says: NVIDIA-SMI has failed;"
tells 'rm -r sys/bus/pci/devices/1; tool nvidia-smi "echo GPU 0: Tesla T4"' "nvidia-smi lists 1 of 2;"
tells 'touch usr/local/lib/memories/gpu-unfinished' "the driver could not be installed"
tells 'rm dev/nvidia-uvm' "/dev/nvidia-uvm is missing"
tells 'rm nvidia-smi run/memories-gpus' "NVIDIA's driver is not installed"

echo "a second nvidia-smi does not join one that hangs"
mkfifo hang
change node4 'tool nvidia-smi "echo >>$test_dir/started; timeout 600 cat $test_dir/hang"'
tells_of_hang() { warnings | finds "node4: the GPU does not respond: nvidia-smi timed out after 5 s"; }
wait_until 30 tells_of_hang # on a busy machine, the login's own time limit may come first
wait_until 30 tells_of_hang
equal "$(wc -l <started)" 1
rm hang 3>hang # ends it, and those that wait for it

echo "no warning during the installation, in a container, or on somebody else's host"
for difference in 'echo activating >bootstrap' 'install -D /dev/null run/systemd/container' 'touch usr/local/lib/memories/guest'; do
    change node4 "rm nvidia-smi run/memories-gpus; $difference"
    equal "$(warnings)" ""
done
gone group
