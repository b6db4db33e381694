# other_user.sh - become_a_user lets `memories` run as a new user, who is removed at the end; sourced after tests/env.sh
# shellcheck shell=sh disable=SC2154,SC2034 # of tests/env.sh; $example is for the test

user=
remove_user() {
    delete_deployments
    [ -z "$user" ] || userdel "$user" 2>/dev/null || echo "left behind: the user $user" >&2
    MEMORIES_STATE_DIR=$test_dir/state
}

# What a user who may not read the build tree needs of it.
copy_programs() {
    tree=$test_dir/tree
    mkdir -p "$tree/plugins" "$tree/libexec"
    cp "$builddir/cli/.libs/memories" "$tree/" 2>/dev/null || cp "$builddir/cli/memories" "$tree/"
    cp "$builddir"/core/.libs/libmemories-core.so* "$tree/" 2>/dev/null || true
    cp -L "$libexec"/* "$tree/libexec/"
    find "$builddir/plugins" -path '*/.libs/*' \( -name 'provider-*.so' -o -name 'topology-*.so' \) \
        -exec cp {} "$tree/plugins/" \;
    cp -R "$MEMORIES_IMAGE_DIR" "$tree/image"
    cp "$srcdir/examples/consensus.yaml" "$tree/"
    example=$tree/consensus.yaml
    chmod -R a+rX "$tree"
}

become_a_user() {
    user=memories$$
    command -v useradd >/dev/null || skip "root without useradd"
    at_exit remove_user
    useradd -M -d "$test_dir/home" -s /bin/sh "$user" || { user=; skip "useradd has made no user"; }
    copy_programs
    chmod 711 "$test_dir"
    install -d -o "$user" -m 700 "$test_dir/home"
    MEMORIES_STATE_DIR=$test_dir/home/state
    # As after su, the working directory is one that the user can't enter.
    install -d -m 700 "$test_dir/closed"
    as_user() {
        env -C "$test_dir/closed" setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups env HOME="$test_dir/home" \
            LD_LIBRARY_PATH="$tree" MEMORIES_PLUGIN_PATH="$tree/plugins" MEMORIES_LIBEXEC_DIR="$tree/libexec" \
            MEMORIES_IMAGE_DIR="$tree/image" "$@"
    }
    memories() { as_user "$tree/memories" "$@"; }
}
