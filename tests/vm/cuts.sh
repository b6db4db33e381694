# shellcheck shell=sh disable=SC2154 # of tests/env.sh and machine.sh
# cuts.sh - power cuts at seeded points of an operation; sourced after machine.sh
#
# A point is a number of the machine's disk flushes, so it does not depend on the emulator's speed.
#
#     each_cut FUNCTION            calls it for each cut: right after the operation, and then at one point within it, or at
#                                  three with MEMORIES_TEST_EXHAUSTIVE=1. MEMORIES_TEST_SEED chooses other points
#     cut_during COMMAND…          runs it, cuts the power, boots the machine, and lets the command end, with $cut_code
#     begin_writes FUNCTION        a client calls it with a new number each second
#     end_writes; lost_writes      the latter prints the acknowledged numbers that its standard input lacks

each_cut() {
    cut_round=0 cut_point=1000000
    "$1"

    all_flushes=$cut_flushes
    rounds=1
    ! is_exhaustive || rounds='1 2 3'
    for cut_round in $rounds; do
        random=$(echo "${MEMORIES_TEST_SEED:-1} $1 $cut_round" | sha256sum | cut -c 1-7)
        cut_point=$((0x$random % all_flushes + 1))
        "$1"
    done
}

cut_during() {
    rm -f "$vm/ended"
    {
        code=0
        "$@" >"$vm/output" 2>&1 </dev/null || code=$?
        echo $code >"$vm/ended"
    } &
    operation=$!

    cut_flushes=$(python3 "$srcdir/tests/vm/monitor.py" "$vm/control" count "$cut_point" "$vm/ended")
    vm_cut_power
    moment=during
    [ ! -e "$vm/ended" ] || moment=after
    echo "power cut $moment $*, at flush $cut_flushes; its last line was: $(tail -n 1 "$vm/output")"

    vm_boot
    wait "$operation"
    cut_code=$(cat "$vm/ended")
    echo "it has exited with $cut_code"
    [ "$cut_code" = 0 ] || tail -n 12 "$vm/output"
    [ $moment = during ] || equal "$cut_code" 0
}

begin_writes() {
    touch "$vm/writing" "$vm/acknowledged"
    number=$(($(tail -n 1 "$vm/acknowledged") + 1000))
    while [ -e "$vm/writing" ]; do
        number=$((number + 1))
        ! "$1" $number >/dev/null 2>&1 || echo $number >>"$vm/acknowledged"
        sleep 1
    done &
    writer=$!
    await_writes 1
}

count_writes() { wc -l <"$vm/acknowledged"; }
has_writes() { [ "$(count_writes)" -ge "$1" ]; }
await_writes() { wait_until 120 has_writes $(($(count_writes) + $1)); }

end_writes() {
    rm "$vm/writing"
    wait "$writer"
    echo "acknowledged writes: $(count_writes)"
}

lost_writes() { matching -vxFf - "$vm/acknowledged"; }
