#!/bin/sh
# check.sh [SUITE…] - builds the Debian packages, and tries them on a machine that has nothing else
#
# For root, before a release: `make check-packages`. Without SUITE: bookworm and trixie (Debian 12 and 13). build.sh runs in
# one system with nothing but Debian's minimum, and life.sh in another one, which boots. Its only network is a link to a third
# one, the host of a site. life.sh runs once for each of `last_releases`, whose packages it upgrades.
#
# The packages are left in build/packages/SUITE/debs, or below MEMORIES_PACKAGES_DIR. With MEMORIES_PACKAGES_KEEP=1 the
# systems and those releases' packages are kept there too, for the next run. CCACHE_DIR: a cache for the compiler.
# MEMORIES_PACKAGES_STEPS: some of build, release and life. MEMORIES_PACKAGES_RELEASES: some of `last_releases`.
# DEB_BUILD_OPTIONS is passed on. DEB_BUILD_PROFILES=pkg.memories.cross adds the server for the other processor.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
last_releases=${MEMORIES_PACKAGES_RELEASES:-213c3b7d9 3d0748b0} # 1.1.0 and 1.0.0d
. "$root/scripts/apt.sh"
[ "$(id -u)" -eq 0 ] || fail "only root can make a system to try this in"
for program in git:git ip:iproute2 mmdebstrap:mmdebstrap systemd-nspawn:systemd-container; do
    command -v "${program%:*}" >/dev/null || fail "${program%:*} is not installed (apt-get install ${program#*:})"
done

# ---- Containers ----

# Without systemd nobody gives a container cgroups of its own. Prints where they belong, below those of this process.
own_cgroups() {
    [ ! -d /run/systemd/system ] || return 0
    sed -n 's,^0::,unified,p; s,^[0-9]*:name=systemd:,systemd,p' /proc/self/cgroup | while read -r place; do
        [ -d "/sys/fs/cgroup/${place%%/*}" ] || place=${place#unified}
        echo "/sys/fs/cgroup/$place/memories-packages-$$"
    done
}

# become_container TREE ARGUMENT… - replaces this shell
become_container() {
    tree=$1 name=${1##*/}
    shift
    for cgroup in $cgroups; do mkdir -p "$cgroup/$name" && echo 0 >"$cgroup/$name/cgroup.procs"; done
    SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec systemd-nspawn --quiet --register=no ${cgroups:+--keep-unit} --directory="$tree" \
        --machine="memories-packages-$$-$name" --link-journal=no --timezone=off --console=pipe --setenv=LANG=C.UTF-8 \
        --setenv=DEBIAN_FRONTEND=noninteractive --setenv=http_proxy="${http_proxy:-}" \
        --bind-ro="$root/scripts/packages:/scripts" --bind="$work/debs:/debs" ${release:+"--bind=$work/release/$release:/release"} \
        --bind="$work/archives:/var/cache/apt/archives" --bind-ro="$root/tests/end_to_end/lib:/test-lib" "$@" </dev/null
}

# systemd-nspawn leaves its empty directory behind where /run is on a disk.
remove_leftovers() {
    rmdir "/run/systemd/nspawn/propagate/memories-packages-$$"-* 2>/dev/null || :
    for cgroup in $cgroups; do [ ! -d "$cgroup" ] || find "$cgroup" -depth -type d -exec rmdir {} +; done
}

run_in() {
    (become_container "$@")
    remove_leftovers
}

# boot TREE - sets $init to the process id of its systemd
boot() {
    become_container "$1" --boot --private-network >"$1.console" 2>&1 &
    machine=$! machines="$machines $!"
    until init=$(pgrep -P "$machine" -x systemd) && [ -S "/proc/$init/root/run/dbus/system_bus_socket" ]; do
        kill -0 "$machine" 2>/dev/null || fail "$1 does not boot: $(tail -n 5 "$1.console")"
        sleep 0.2
    done
}

# plug_in INIT ADDRESS
plug_in() { nsenter --net --target "$1" sh -c "ip address add $2/24 dev eth0 && ip link set eth0 up"; }

shut_down() {
    for machine in $machines; do { kill "$machine" && wait "$machine"; } || :; done
    machines=
}

# ---- The steps ----

make_base() {
    [ ! -d "$work/base" ] || return 0
    rm -rf --one-file-system "$work/base.new"
    debian_sources "$suite" | mmdebstrap --quiet --variant=apt --include=dbus,libpam-systemd,procps,systemd-sysv --skip=cleanup/apt/lists \
        --dpkgopt=force-unsafe-io --aptopt='Acquire::Check-Valid-Until "false"' \
        "$suite" "$work/base.new" -
    mv "$work/base.new" "$work/base"
}

# build new|release - from the tar of the sources on stdin
build() {
    [ -d "$work/builder" ] || cp -a "$work/base" "$work/builder"
    rm -rf "$work/builder/build/$1"
    mkdir -p "$work/builder/build/$1/memories"
    tar -C "$work/builder/build/$1/memories" -xf -
    [ "$1" = release ] || "$root/scripts/commit.sh" "$root" >"$work/builder/build/$1/memories/.commit"
    run_in "$work/builder" ${CCACHE_DIR:+"--bind=$CCACHE_DIR:/ccache"} --setenv=DEB_BUILD_OPTIONS="${DEB_BUILD_OPTIONS:-}" \
        --setenv=DEB_BUILD_PROFILES="${DEB_BUILD_PROFILES:-}" /scripts/build.sh "$1"
}

step_build() {
    release=
    git -C "$root" ls-files -z --cached --others --exclude-standard | tar -C "$root" --null -T - -cf - | build new
}

step_release() {
    for release in $last_releases; do
        [ ! -e "$work/release/$release/built" ] || continue
        rm -rf "$work/release/$release"
        mkdir "$work/release/$release"
        git -C "$root" archive "$release" | build release
        : >"$work/release/$release/built"
    done
}

# Runs life.sh in new systems, with the packages of $release.
live() {
    rm -rf --one-file-system "$work/bare" "$work/host"
    cp -a "$work/base" "$work/bare"
    cp -a "$work/base" "$work/host"
    run_in "$work/bare" /scripts/life.sh download
    run_in "$work/host" --bind="$work/bare/root:/operator" /scripts/life.sh host
    boot "$work/host"
    host_init=$init
    boot "$work/bare"
    ip link add eth0 netns "$init" type veth peer name eth0 netns "$host_init"
    plug_in "$init" 10.0.0.1
    plug_in "$host_init" 10.0.0.2
    # By a unit, so that all is in the machine's cgroups, and has nothing of this environment.
    nsenter --all --target "$init" systemd-run --quiet --wait --pipe --setenv=HOME=/root /scripts/life.sh </dev/null 2>&1 | cat
    [ -e "$work/bare/root/passed" ] || fail "the packages have failed in $suite, with the release $release"
}

step_life() {
    for release in $last_releases; do
        echo "==== $suite: life, with an upgrade from $release"
        live
        shut_down
        remove_leftovers
    done
}

clean_up() {
    shut_down
    remove_leftovers
    [ -n "${MEMORIES_PACKAGES_KEEP:-}" ] ||
        (cd "$work" && rm -rf --one-file-system archives bare base base.new builder host release ./*.console)
}

try() {
    suite=$1 machines=
    mkdir -p "${MEMORIES_PACKAGES_DIR:=$root/build/packages}/$suite"
    work=$(cd "$MEMORIES_PACKAGES_DIR/$suite" && pwd)
    mkdir -p "$work/archives" "$work/debs" "$work/release"
    trap clean_up EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM HUP
    make_base
    for step in ${MEMORIES_PACKAGES_STEPS:-build release life}; do
        echo "==== $suite: $step"
        "step_$step"
    done
}

cgroups=$(own_cgroups)
[ $# -gt 0 ] || set -- bookworm trixie
for suite; do (try "$suite"); done
echo "check.sh: all went well"
