#!/bin/sh
# switches.sh - each part builds, installs and uninstalls without the others, also with --enable-static-plugins
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/second_build.sh"
use_installation

# installs PROGRAMS PLUGINS SWITCH…
installs() {
    programs=$1 plugins=$2
    shift 2
    echo "configure $*"
    find . -mindepth 1 -delete
    expect 0 "$srcdir/configure" --cache-file="$test_dir/cache" --prefix="$prefix" --without-cross-server CFLAGS=-O0 "$@"
    copy_objects agent cli common core node operations plugins sdk server
    expect 0 build -s install

    equal "$(find "$prefix/libexec" -type f -printf '%f\n' | sed -En 's/^memories-(agent|gateway|server)$/\1/p' | words)" "$programs"
    expect 0 memories plugins
    equal "$(echo "$out" | awk '/^(provider|topology) .* ok / { print $2 }' | words)" "$plugins"
}

uninstalls() {
    expect 0 build -s uninstall
    equal "$(find "$prefix" ! -type d)" ''
}

installs gateway 'local standalone' --disable-server --disable-agent --with-plugins=local,standalone --enable-static-plugins
uninstalls
installs server 'gcp swarmed' --disable-gateway --disable-agent --with-plugins='swarmed, gcp'
uninstalls
installs agent '' --disable-server --disable-gateway --without-plugins --enable-static-plugins

# A complete build that is installed over a partial one removes the list of omitted parts.
test -f "$prefix/lib/memories/images/omitted"
installs 'agent gateway server' 'aws azure consensus gcp local postgres ssh standalone swarmed' --enable-static-plugins
test ! -e "$prefix/lib/memories/images/omitted"
uninstalls
