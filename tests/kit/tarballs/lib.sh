# shellcheck shell=sh disable=SC2154 # srcdir, builddir, test_dir: of tests/env.sh
# lib.sh - builds plugins from their tarballs against an installed SDK; sourced after tests/env.sh, and used after cloud_alone

. "$srcdir/tests/end_to_end/lib/cloud.sh"
unset MAKEFLAGS MAKELEVEL
export CCACHE_DISABLE=1 # the paths differ in each run, so a cache would only cost time
umask 022

make_in_build() { make -s -C "$builddir" -o Makefile -o ask-for-commit "$@"; }
configured() { make_in_build --eval "print-value: ; @echo '$1'" print-value; }

# install_sdk - installs this build's library, commands and headers, with no plugin and no kit. The test uses them from here on.
install_sdk() {
    stage=$test_dir/stage
    configured '$(bindir):$(includedir):$(pkgconfigdir):$(plugindir):$(imagedir):$(VERSION):$(builtin_plugins)' >"$test_dir/configured"
    IFS=: read -r bindir includedir pkgconfigdir plugindir imagedir version builtin_plugins <"$test_dir/configured"
    [ -z "$builtin_plugins" ] || skip "the plugins are linked into the library"
    finds pcfiledir "$builddir/core/memories-core.pc" || skip "an installation with this prefix can't be moved"

    expect 0 make_in_build DESTDIR="$stage" install-libLTLIBRARIES install-binPROGRAMS install-pkglibexecPROGRAMS \
        install-pkgincludeHEADERS install-pkgconfigDATA
    plugindir=$stage$plugindir imagedir=$stage$imagedir
    mkdir -p "$plugindir" "$imagedir" "$stage$includedir/memories/kit"

    # A later SDK has another version and another kit, so a tarball must use neither.
    for header in version.h kit.h $(env -C "$srcdir/include/memories" find kit -name '*.h'); do
        echo '#error "the tarball must use its own copy of this header"' >"$stage$includedir/memories/$header"
    done

    in_tree_plugin_path=$MEMORIES_PLUGIN_PATH
    unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_EXAMPLE_DIR LD_LIBRARY_PATH
    export PATH="$stage$bindir:$PATH" PKG_CONFIG_PATH="$stage$pkgconfigdir${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}"
    cd "$test_dir" || exit 1
}

# without_checkout COMMAND… - runs it where the source tree and the build directory are empty
without_checkout() {
    unshare -m sh -ec 'mount -t tmpfs empty "$1"; mount -t tmpfs empty "$2"; shift 2; exec "$@"' sh "$builddir" "$srcdir" "$@"
}

# install_tarball KIND-NAME - packs, builds and installs the plugin. Its sources stay in $unpacked, and its file is $plugin.
install_tarball() {
    echo "== $1"
    unpacked=$test_dir/memories-$1-$version plugin=$plugindir/$1.so
    expect 0 make_in_build "dist-$1" tarball_directory="$test_dir"
    tar -C "$test_dir" -xf "$unpacked.tar.xz"
    lacks -rF -e "$srcdir/plugins" -e "$builddir/plugins" "$unpacked"

    find "$stage" ! -type d >"$test_dir/installed_before"
    expect 0 without_checkout env -C "$unpacked" ACLOCAL=false AUTOCONF=false AUTOMAKE=false \
        sh -c './configure --disable-dependency-tracking CFLAGS="-O0 -pipe -Werror" && make && make check && make install'
    equal "$(find "$stage" ! -type d | matching -vxFf "$test_dir/installed_before")" "$plugin"

    expect 0 memories-plugin doctor "${1#*-}"
    contains "$out" "$plugin: loads"
}

# check_cloud - the provider that was installed last passes every case against the running simulator
check_cloud() {
    expect 0 memories-plugin check "$plugin"
    contains "$out" " 0 failed, 0 skipped"
    cloud_is state '{}'
}

plan_without_id() { memories plan --json "$1" | sed -E 's/[0-9]{8}-[0-9]{6}/ID/g' | python3 -m json.tool; }

# check_same_plan FILE - the installed plugins plan what this build's plugins plan, including the files for the nodes
check_same_plan() {
    (
        export MEMORIES_PLUGIN_PATH="$in_tree_plugin_path" MEMORIES_IMAGE_DIR="$imagedir"
        plan_without_id "$1" >"$test_dir/in_tree_plan"
    )
    finds '"bootstrap"' "$test_dir/in_tree_plan"
    plan_without_id "$1" | diff -u "$test_dir/in_tree_plan" -
}
