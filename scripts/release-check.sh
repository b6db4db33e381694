#!/bin/sh
# release-check.sh [STEP…] - runs all that a release has to pass, in a clean clone of HEAD (HACKING.md, "Release")
#
# For root. Each step appends "COMMIT STEP passed|failed SECONDS" to results.txt in build/release, or in
# MEMORIES_RELEASE_DIR. A step that has passed on this commit is not run again.
# A step also fails if run-tests.sh reports an unsteady test or an unlisted skip; findings.txt collects those.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
steps='all-1 all-2 all-3 all-4 vm distcheck portable fresh-minimal root-bookworm user-bookworm root-trixie user-trixie packages-bookworm packages-trixie'
fail() { echo "release-check.sh: $*" >&2; exit 1; }

# make_in_copy ARGUMENT… - in a copy, since autoreconf writes into the sources and the other steps need them clean.
make_in_copy() {
    rm -rf ../distcheck && git clone --quiet . ../distcheck && cd ../distcheck &&
        autoreconf -i && mkdir build && cd build && ../configure && make -j "$(nproc)" "$@"
}

# The tests run without `make check`, which would accept a skipped one.
check_portable() {
    rm -rf ../tarballs && scripts/portable.sh ../tarballs || return
    tarball=$(realpath ../tarballs/memories-*-linux-"$(uname -m | sed s/aarch64/arm64/)".tar.xz) || return

    export MEMORIES_TEST_TARBALL="$tarball" MEMORIES_MACHINE_ROOT="${MEMORIES_MACHINE_ROOT:-$clone/build/machine-root}"
    plugins/providers/local/machine/memories-machine-root --package nftables || return
    export MEMORIES_CLOUD_ROOT="${MEMORIES_CLOUD_ROOT:-$clone/build/cloud-root}"
    scripts/cloud-root.sh "$MEMORIES_CLOUD_ROOT" || return
    make_in_copy for-tests || return

    for name in portable/bare portable/image end_to_end/aws/django_booted end_to_end/ssh/cross; do
        tests/run "tests/$name.sh" || return
    done
}

run_step() (
    cd "$clone" || exit
    case $1 in
    all-*) ./run-tests.sh --all --part "${1#*-}/4" ;;
    vm) ./run-tests.sh --vm --release ;;
    distcheck | fresh-minimal) make_in_copy "$1" ;;
    portable) check_portable ;;
    root-*) scripts/fresh.sh "${1#*-}" ;;
    user-*) scripts/fresh.sh --user "${1#*-}" ;;
    packages-*) scripts/packages/check.sh "${1#*-}" ;;
    esac
)

# check_step STEP - runs it, and fails also for what run-tests.sh only reports
check_step() {
    code=0
    run_step "$1" </dev/null >"$logs/$1.log" 2>&1 || code=$?

    findings=$(sed -En "s/^(unsteady|unlisted): /$commit $1 &/p" "$logs/$1.log") || return
    [ -n "$findings" ] || return $code
    printf '%s\n' "$findings" | tee -a "$directory/findings.txt"
    return 1
}

# shellcheck disable=SC2086 # a list of words
[ $# -gt 0 ] || set -- $steps
for step; do
    case " $steps " in *" $step "*) ;; *) fail "\"$step\" is not a step; these are: $steps" ;; esac
done
[ "$(id -u)" -eq 0 ] || fail "run this as root: the steps make systems and boot machines"

commit=$(git -C "$root" rev-parse --short=12 HEAD)
directory=$(realpath -m "${MEMORIES_RELEASE_DIR:-$root/build/release}")
clone=$directory/memories logs=$directory/$commit results=$directory/results.txt
export MEMORIES_SHARED_DIR="${MEMORIES_SHARED_DIR:-$(dirname "$root")/shared}"
git -C "$root" diff --quiet HEAD || echo "Changes that are not committed are not checked."
[ ! -e "$clone" ] || [ "$(git --git-dir="$clone/.git" config remote.origin.url)" = "$root" ] ||
    fail "$clone is not a clone of $root: set MEMORIES_RELEASE_DIR to another directory"
# All commits have their clone at one path: its builds take gigabytes, and a compiler's cache goes by the path.
[ -d "$clone/.git" ] && [ "$(git -C "$clone" rev-parse --short=12 HEAD)" = "$commit" ] ||
    { rm -rf --one-file-system "$clone" && git clone --quiet --no-checkout "$root" "$clone"; }
git -C "$clone" checkout --quiet --force --detach "$commit"
mkdir -p "$logs"

failed=
for step; do
    if grep -s "^$commit $step passed " "$results"; then continue; fi
    echo "Running $step; its output is in $logs/$step.log"
    began=$(date +%s) result=passed
    check_step "$step" || result=failed failed="$failed $step"
    echo "$commit $step $result $(($(date +%s) - began))" | tee -a "$results"
done
[ -z "$failed" ] || fail "failed on $commit:$failed"
