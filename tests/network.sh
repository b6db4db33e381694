# shellcheck shell=sh
# network.sh - a network with no way out, for simulators and browsers; sourced

# with_loopback_only COMMAND…: runs it in a network of its own, where that is possible. Then MEMORIES_TEST_ALONE is set, and
# 192.0.2.1 is an address of the machine that does not look like loopback.
with_loopback_only() {
    made='ip link set lo up && ip address add 192.0.2.1/32 dev lo'
    for way in -n -rn; do
        unshare $way sh -c "$made" 2>/dev/null || continue
        MEMORIES_TEST_ALONE=yes unshare $way sh -c "$made"' && exec "$@"' sh "$@"
        return
    done
    "$@"
}
