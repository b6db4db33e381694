#!/bin/sh
# install-clients.sh [--all] DIRECTORY - puts other people's clients and peers there, for the tests; run-tests.sh calls it
#
# They are npm's packages in tests/end_to_end/server/clients/package-lock.json, and promtool.
# What can't be installed is no failure: the tests that need it are skipped. They look in
# $MEMORIES_CLIENTS_DIR, or else in clients/ beside their build.
# --all adds SeaweedFS, Azurite, a newer PostgreSQL, llama-server and node-postgres; and gcloud and moto_server
# unless they are installed, in DIRECTORY/bin, which belongs in PATH. For root, it also runs fetch-story.sh.
set -eu
all=
if [ "${1:-}" = --all ]; then all=yes && shift; fi
[ $# -eq 1 ] || { echo "usage: $0 [--all] DIRECTORY" >&2; exit 2; }
scripts=$(cd "$(dirname "$0")" && pwd)
tests=$scripts/../tests/end_to_end
mkdir -p "$1"
cd "$1"
trap 'rm -rf download' EXIT

# install_npm_packages FOLDER - those that are pinned in this folder of the tests
install_npm_packages() {
    pinned=$tests/$1
    [ -d node_modules ] && cmp -s "$pinned/package-lock.json" package-lock.json && return
    rm -rf download node_modules && mkdir download && cp "$pinned/package.json" "$pinned/package-lock.json" download &&
        (cd download && timeout 300 npm ci --engine-strict --ignore-scripts --no-audit --no-fund --no-update-notifier) &&
        mv download/package.json download/package-lock.json download/node_modules .
}

# Installing Debian's package would start a service, so the program is taken out of it.
install_promtool() {
    [ -x promtool ] && return
    rm -rf download && mkdir download &&
        (cd download && timeout 300 apt-get download -q prometheus &&
            dpkg-deb --fsys-tarfile prometheus_*.deb | tar -xf - ./usr/bin/promtool) &&
        mv download/usr/bin/promtool .
}

# from_conda_forge DIRECTORY PACKAGE…
from_conda_forge() {
    prefix=$PWD/$1
    shift
    timeout 600 micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$@" ||
        { rm -rf "$prefix" && false; }
}

# install_program PROGRAM PACKAGE… - with the Python of its packages
install_program() {
    [ -x "bin/$1" ] || command -v "$1" && return
    from_conda_forge "$@" && mkdir -p bin &&
        printf '#!/bin/sh\nPATH="%s/bin:$PATH" exec "%s/bin/%s" "$@"\n' "$prefix" "$prefix" "$1" >"bin/$1" && chmod +x "bin/$1"
}

# Debian has none. It takes 1 GB with its libraries, so it is installed only for the model that its tests need.
install_llama_server() {
    [ -x llama/bin/llama-server ] || [ -n "${MEMORIES_LLAMA_SERVER:-}" ] || command -v llama-server && return
    [ -d "${MEMORIES_SHARED_DIR:-/nonexistent}/specs/server/model" ] && command -v micromamba || return 0
    from_conda_forge llama 'llama.cpp=9222=cpu_*'
}

install_seaweedfs() { [ -x seaweedfs/bin/weed ] || from_conda_forge seaweedfs seaweedfs=4.18; }

# It runs only where tests/end_to_end/lib/postgres_newer.sh mounts it, and there under any account.
install_postgresql() (
    umask 022
    [ -x postgresql/bin/postgres ] ||
        from_conda_forge postgresql --relocate-prefix /usr/lib/postgresql/17 postgresql=17.10 pgvector=0.8.1 postgis=3.6.0
)

[ -z "$all" ] || {
    install_llama_server >llama.log 2>&1 || echo "llama-server is not installed. See $PWD/llama.log"
    install_seaweedfs >seaweedfs.log 2>&1 || echo "SeaweedFS is not installed; it needs micromamba. See $PWD/seaweedfs.log"
    install_postgresql >postgresql.log 2>&1 || echo "PostgreSQL 17 is not installed; it needs micromamba. See $PWD/postgresql.log"
} &
[ -z "$all" ] || (mkdir -p azurite && cd azurite && install_npm_packages buckets/azurite) >azurite.log 2>&1 ||
    echo "Azurite is not installed; it needs Node.js 26 and npm. See $PWD/azurite.log"
[ -z "$all" ] || (mkdir -p drivers && cd drivers && install_npm_packages postgres/drivers) >drivers.log 2>&1 ||
    echo "node-postgres is not installed; it needs Node.js and npm. See $PWD/drivers.log"
install_npm_packages server/clients >npm.log 2>&1 ||
    echo "The MCP SDKs, OpenAI's client and the OpenAPI validator are not installed; they need Node.js 26 and npm. See $PWD/npm.log"
install_promtool >promtool.log 2>&1 || echo "promtool is not installed; apt-get update may help. See $PWD/promtool.log"
[ -z "$all" ] || [ "$(id -u)" -ne 0 ] || "$scripts/fetch-story.sh" story >story.log 2>&1 ||
    echo "The hosts and the project of examples/story.sh are missing; they need debootstrap, npm and micromamba. See $PWD/story.log"
wait
[ -z "$all" ] || { install_program gcloud google-cloud-sdk=588.0.0 && install_program moto_server moto=5.1.22 flask flask-cors; } \
    >clouds.log 2>&1 || echo "gcloud or moto_server is not installed; they need micromamba. See $PWD/clouds.log"
