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

# base_image FILE - an archive with a shell, Python and a few tools, from the machines' root file system. Every build, backup and
# restore copies and compresses it, so it has nothing else.
base_image() {
    machine_root
    chroot "$MEMORIES_MACHINE_ROOT" /usr/bin/env -i PATH=/usr/bin:/usr/sbin sh -ec '
        programs=$(which cat chmod chown cp env grep groupadd id ls mkdir python3 setpriv sh sleep stat test touch true useradd wc)
        for file in $programs $(ldd $programs | sed -n "s,.*[[:space:]]\(/[^ ]*\) (.*,\1,p" | sort -u); do
            echo "$(realpath "${file%/*}")/${file##*/}"
            realpath "$file"
        done
        ls -d /bin /etc /lib* /sbin /usr/lib/python3.*' | sed 's/^/./' | sort -u >"$test_dir/image-files"
    tar -C "$MEMORIES_MACHINE_ROOT/" -cf "$1" --exclude=__pycache__ --exclude=lib-dynload --exclude=lib2to3 --exclude=pydoc_data \
        --exclude=systemd --exclude=ssl --files-from "$test_dir/image-files"
}
