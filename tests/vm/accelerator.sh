# shellcheck shell=sh
# accelerator.sh - exports MEMORIES_VM_ACCELERATOR, which QEMU tries before it emulates the CPU; sourced

# Some sandboxes have a /dev/kvm without the CPU's support, on which an ordinary kernel hangs.
if grep -qwE 'vmx|svm' /proc/cpuinfo; then
    export MEMORIES_VM_ACCELERATOR="${MEMORIES_VM_ACCELERATOR:-kvm}"
else
    export MEMORIES_VM_ACCELERATOR="${MEMORIES_VM_ACCELERATOR:-tcg}"
fi
