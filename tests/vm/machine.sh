# shellcheck shell=sh disable=SC2154 # srcdir, test_dir: of tests/env.sh
# machine.sh - a server with its own kernel, two CPUs, 1 GB and no swap, under QEMU; sourced
#
# It is `server` to ssh, at 10.0.0.11, in a network of the script's own. MEMORIES_VM_DIR has image/, from scripts/vm-image.sh.
#
#     vm_create; vm_boot           a new machine
#     vm_save DIRECTORY            copies the running machine
#     vm_resume DIRECTORY          runs such a copy from where it was saved, and sets its clock
#     vm_cut_power                 whatever it has not flushed to its disk is lost
#     on_vm LINE…                  runs a shell line there, as root
#     vm_kills                     prints the names of the processes that its kernel has killed for lack of memory
#     knows_machine ID             whether `status` has got the machine's answer; its output is in $told
. "$srcdir/tests/end_to_end/lib/cloud.sh"
. "$srcdir/tests/vm/accelerator.sh"

# A test may set vm_cpu=aarch64 before it sources this file.
vm_image=${MEMORIES_VM_DIR:-/nonexistent}/image
case ${vm_cpu:=x86_64} in
x86_64) vm_model="-accel $MEMORIES_VM_ACCELERATOR -accel tcg -cpu Nehalem" vm_console=ttyS0 ;;
aarch64) vm_model='-machine virt -accel tcg -cpu cortex-a72' vm_console=ttyAMA0 vm_image=$vm_image-arm64 ;;
esac
[ -e "$vm_image/recipe" ] || skip "there is no image of a virtual machine: run ./run-tests.sh --vm"
command -v "qemu-system-$vm_cpu" >/dev/null || skip "qemu-system-$vm_cpu is not installed: run ./run-tests.sh --vm"
if [ -z "${MEMORIES_TEST_VM:-}" ]; then
    export MEMORIES_TEST_VM=yes MEMORIES_ADDRESS_URL=
    in_namespaces 'ip link set lo up && ip tuntap add server mode tap && ip link set server address 02:00:0a:00:00:01 up &&
        ip address add 10.0.0.1/24 dev server'
fi

vm=$test_dir/vm
mkdir -p "$vm/bin"
cat >"$vm/ssh_config" <<END
Host server
    HostName 10.0.0.11
    User root
    IdentityFile $vm_image/key
    UserKnownHostsFile $vm_image/known_hosts
    KexAlgorithms curve25519-sha256
END
printf '#!/bin/sh\nexec %s -F "%s" "$@"\n' "$(command -v ssh)" "$vm/ssh_config" >"$vm/bin/ssh"
chmod +x "$vm/bin/ssh"
PATH=$vm/bin:$PATH
unset SSH_AUTH_SOCK

# One connection serves all calls, since ufw limits new ones.
on_vm() {
    ssh -n -o BatchMode=yes -o ConnectTimeout=30 -o ServerAliveInterval=20 -o ControlMaster=auto -o ControlPath="$vm/login" \
        -o ControlPersist=300 server "$@"
}

vm_kills() { on_vm "dmesg | sed -n 's/.*Killed process [0-9]* (\([^)]*\)).*/\1/p' | xargs"; }

# An emulated machine may take longer than `status` waits for its answer; the command then has to say so.
knows_machine() {
    told=$(memories status "$1" 2>&1) || fail "status has failed: $told"
    echo "$told" | lacks "are unknown"
}

# vm_run [OPTION of QEMU…]. With cache=unsafe, QEMU's file has all that the machine has written, but this machine's disk may not.
# Without random addresses, an emulator can reuse its translation of a program.
vm_run() {
    # shellcheck disable=SC2086 # a list of words
    "qemu-system-$vm_cpu" $vm_model -smp 2 -m 1024 -nodefaults -display none \
        -kernel "$vm_image/kernel" -initrd "$vm_image/initrd" \
        -append "root=/dev/vda ro console=$vm_console quiet norandmaps mitigations=off tsc=reliable cryptomgr.notests" \
        -drive "if=virtio,file=$vm/disk.qcow2,cache=unsafe" -device virtio-rng-pci \
        -nic tap,ifname=server,script=no,downscript=no,model=virtio-net-pci \
        -serial "file:$vm/console" -qmp "unix:$vm/control,server=on,wait=off" "$@" </dev/null 2>"$vm/errors" &
    vm_pid=$!
}

vm_accepts_logins() {
    kill -0 "$vm_pid" || fail "QEMU has ended: $(cat "$vm/errors")"
    ping_port 22 && on_vm true 2>/dev/null
}
ping_port() { timeout 2 bash -c ": </dev/tcp/10.0.0.11/$1" 2>/dev/null; }

vm_create() { qemu-img create -q -f qcow2 -F raw -b "$vm_image/disk.raw" "$vm/disk.qcow2"; }

vm_boot() {
    vm_run
    wait_until 120 vm_accepts_logins
}

vm_monitor() { prints_nothing python3 "$srcdir/tests/vm/monitor.py" "$vm/control" run "$1"; }

vm_save() {
    vm_monitor stop
    vm_monitor 'savevm saved'
    cp "$vm/disk.qcow2" "$1"
    vm_monitor cont
}

vm_resume() {
    cp "$1/disk.qcow2" "$vm"
    vm_run -loadvm saved
    wait_until 60 vm_accepts_logins
    on_vm "date --set @$(date +%s)" >/dev/null
}

vm_cut_power() {
    [ -n "${vm_pid:-}" ] || return 0
    kill -KILL "$vm_pid"
    wait "$vm_pid" 2>/dev/null || :
    vm_pid=
    ssh -o ControlPath="$vm/login" -O exit server 2>/dev/null || :
}

# The deployments end with the machine.
vm_end() {
    [ "$test_status" = 0 ] || tail -n 20 "$vm/console"
    vm_cut_power
    rm -f "$MEMORIES_STATE_DIR/memories.db"
}
at_exit vm_end
