# application.sh - a standalone named `a` from the directory `app`, for tests of what the node makes of it; sourced
# shellcheck shell=sh disable=SC2154 # $test_dir is of the test that sources this

mkdir "$test_dir/app"
cd "$test_dir" || exit 1

# configure LINE… - the workload's keys; $provider and $provider_keys may name another provider
configure() {
    {
        printf '%s\n' "name: a" "topology: standalone" "provider: ${provider:-local}" "config:" \
            "  ${provider_keys:-isolation: process}" "  update: {watch_s: 0}" "  workload:" "    directory: app"
        printf '    %s\n' "$@"
    } >a.yaml
}
data() { memories show a --json | jq -r '.resources[] | select(.node) | .outputs.data_directory'; }
endpoint() { memories env a --json | jq -r ".. | .MEMORIES_ENDPOINT? // empty"; }
# get PATH [OPTION OF curl…]
get() {
    path=$1
    shift
    curl -s --noproxy '*' -m 20 "$@" "$(endpoint)$path"
}
# logged PATTERN COUNT - so many lines of the receiver's log match
logged() { equal "$(matching "$1" <"$(data)/../log/memories-receiver.log" | wc -l)" "$2"; }

needs_conda_forge() {
    command -v micromamba >/dev/null || skip "micromamba is not installed"
    MAMBA_ROOT_PREFIX=$test_dir/mamba timeout 120 micromamba search --no-rc -c conda-forge nodejs >/dev/null 2>&1 ||
        skip "conda-forge can't be reached"
}

# base_image FILE - an archive of a small Debian, by debootstrap; the machines' root file system is one already
base_image() {
    machine_root
    # shellcheck disable=SC2046 # a list of words
    tar -C "$MEMORIES_MACHINE_ROOT/" -cf "$1" --exclude=./usr/share --exclude=systemd --exclude=udev --exclude=gconv \
        --exclude='perl*' --exclude=dist-packages --exclude=__pycache__ --exclude='libapt*' --exclude=openssh \
        ./bin ./etc $(env -C "$MEMORIES_MACHINE_ROOT" find . -maxdepth 1 -name "lib*") ./sbin ./usr
}
