# shellcheck shell=sh disable=SC2034 # variables are used by the scripts that source this
# apt.sh - installs Debian's packages, and says what it does; sourced, not run
set -eu

say() { printf '\n\033[1m==> %s\033[0m\n' "$*" | if [ -t 1 ] && [ -z "${NO_COLOR:-}" ]; then cat; else sed 's/\x1b\[[0-9;]*m//g'; fi; }
run() { printf '    $ %s\n' "$*"; "$@"; }
fail() { printf '%s: %s\n' "$0" "$*" >&2; exit 1; }

has_gcc_16() { [ "$(gcc -dumpversion 2>/dev/null | cut -d . -f 1)" -ge 16 ] 2>/dev/null || command -v gcc-16 >/dev/null; }

# The sources need GCC 16, which Debian 12 and 13 lack, or else Clang 22 (m4/compiler.m4).
compiler_packages=gcc
has_gcc_16 || compiler_packages='gcc clang-22'

# The compiler for nodes with the other architecture. Clang takes its linker and runtime from Debian's cross GCC.
case $(uname -m) in
x86_64) cross_packages='clang-22 gcc-aarch64-linux-gnu libc6-dev-arm64-cross' ;;
aarch64) cross_packages='clang-22 gcc-x86-64-linux-gnu libc6-dev-amd64-cross' ;;
*) cross_packages= ;;
esac

# debian_sources SUITE - prints the lines of sources.list for a new system, with the mirrors that this machine's apt uses.
# Debian 12 has clang-22 only among its security updates.
debian_sources() {
    echo "deb $(debian_mirror debian) $1 main"
    echo "deb $(debian_mirror debian-security) $1-security main"
}

# debian_mirror ARCHIVE
debian_mirror() {
    apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Component: main' | grep -m 1 "/$1/*\$" ||
        echo "http://deb.debian.org/$1"
}

# The packages out of "$@" that are not installed.
missing_packages() {
    for package in "$@"; do
        dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || printf '%s ' "$package"
    done
}

install_packages() {
    command -v apt-get >/dev/null || fail "apt-get not found: this script is for Debian; see HACKING.md for what is needed"
    missing=$(missing_packages "$@")
    if [ -z "$missing" ]; then
        say "All packages are installed"
        return
    fi
    say "Installing Debian packages: $missing"
    sudo=
    if [ "$(id -u)" -ne 0 ]; then
        command -v sudo >/dev/null || fail "run as root, or install sudo, to install: $missing"
        sudo=sudo
    fi
    run $sudo apt-get update -q
    # The tests need PostgreSQL's programs only: its package is not to create and start a cluster of the system.
    no_cluster=
    case " $missing" in *" postgresql "*) no_cluster=/etc/postgresql-common/createcluster.d/memories-tests.conf ;; esac
    [ -z "$no_cluster" ] || echo 'create_main_cluster = false' | $sudo install -D -m 644 /dev/stdin "$no_cluster"
    installed=0
    # shellcheck disable=SC2086 # a list of words on purpose
    run $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends $missing || installed=$?
    [ -z "$no_cluster" ] || $sudo rm -f "$no_cluster"
    # Nor is nginx to take this machine's port 80.
    case " $missing" in *" nginx "*) [ ! -d /run/systemd/system ] || $sudo systemctl disable --now nginx || : ;; esac
    return $installed
}
