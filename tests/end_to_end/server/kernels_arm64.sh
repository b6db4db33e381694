#!/bin/sh
# kernels_arm64.sh - the kernels for NEON under qemu-user, on a CPU with SDOT and on one without
. "${srcdir:-.}/tests/env.sh"
[ "$MEMORIES_CROSS_ARCHITECTURE" = arm64 ] || skip "this build has no compiler for arm64 (configure --with-cross-server)"
emulator=$(command -v qemu-aarch64-static || command -v qemu-aarch64) || skip "qemu-user-static is not installed"

$CROSS_CC "$C_STANDARD" -O2 -Wall -Wextra -Werror -static -I"$srcdir" -o "$test_dir/test_kernels" \
    "$srcdir/tests/unit/server/index/test_kernels.c" "$srcdir/server/index/vectors/kernels.c"

expect 0 "$emulator" -cpu max "$test_dir/test_kernels"
contains "$out" "NEON with SDOT: right"

expect 0 "$emulator" -cpu cortex-a53 "$test_dir/test_kernels"
contains "$out" "NEON with SDOT: not supported"
contains "$out" "NEON: right"
