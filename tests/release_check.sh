#!/bin/sh
# release_check.sh - scripts/release-check.sh runs only what is committed, records each step, and repeats only those that failed
# shellcheck disable=SC2016 # variables are for the stand-ins
. "${srcdir:-.}/tests/assert.sh"
command -v git >/dev/null || skip "git is not installed"
[ "$(id -u)" -eq 0 ] || skip "not root"
unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE MEMORIES_MACHINE_ROOT MEMORIES_CLOUD_ROOT MEMORIES_RELEASE_DIR
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 NOTES="$test_dir"

commit() { git -c user.name=Ann -c user.email=ann@example.org commit -qam change; }
stand_in() { printf '#!/bin/sh\n%s\n' "$2" | install -D /dev/stdin "$1"; }
calls() { paste -sd, "$test_dir/calls" && rm "$test_dir/calls"; }

# Stand-ins for the steps note their arguments. That for --user fails until the file "mended" exists.
install -D -t "$test_dir/checkout/scripts" "${srcdir:-.}/scripts/release-check.sh"
cd "$test_dir/checkout" || exit 1
for script in run-tests.sh scripts/fresh.sh scripts/packages/check.sh; do
    stand_in $script 'echo "${0##*/} $*" >>"$NOTES/calls"
echo "${REPORT:-}"
[ "$1" != --user ] || [ -e "$NOTES/mended" ]'
done

# Stand-ins for the step `portable`: the tarball, the root file systems, and a build whose test of the image ends with IMAGE_CODE.
stand_in scripts/portable.sh 'mkdir "$1" && touch "$1/memories-1-linux-$(uname -m | sed s/aarch64/arm64/).tar.xz"'
stand_in plugins/providers/local/machine/memories-machine-root 'mkdir -p "$MEMORIES_MACHINE_ROOT"'
stand_in scripts/cloud-root.sh 'mkdir -p "$1"'
stand_in configure 'install -D ../run tests/run'
stand_in run 'test -f "$MEMORIES_TEST_TARBALL" && test -d "$MEMORIES_MACHINE_ROOT" && test -d "$MEMORIES_CLOUD_ROOT" || exit 1
[ "$1" != tests/portable/image.sh ] || exit "$IMAGE_CODE"'
stand_in "$test_dir/bin/autoreconf" :
stand_in "$test_dir/bin/make" :

git init -q
git add .
commit
first=$(git rev-parse --short=12 HEAD)
echo 'exit 1' >>run-tests.sh

expect 1 scripts/release-check.sh all-2 all-5
contains "$err" '"all-5" is not a step'
expect 1 scripts/release-check.sh all-2 user-trixie root-bookworm packages-trixie
contains "$err" "failed on $first: user-trixie"
equal "$(calls)" 'run-tests.sh --all --part 2/4,fresh.sh --user trixie,fresh.sh bookworm,check.sh trixie'

touch "$test_dir/mended"
expect 0 scripts/release-check.sh all-2 user-trixie
equal "$(calls)" 'fresh.sh --user trixie'
equal "$(sed -n "s/^$first \(.*\) [0-9][0-9]*$/\1/p" build/release/results.txt | paste -sd,)" \
    'all-2 passed,user-trixie failed,root-bookworm passed,packages-trixie passed,user-trixie passed'

for report in 'unsteady: tests/a.sh failed' 'unlisted: tests/b.sh: skipped in part: no etcd'; do
    expect 1 env REPORT="$report" scripts/release-check.sh all-3
    equal "$(calls)" 'run-tests.sh --all --part 3/4'
    equal "$(tail -n 1 build/release/findings.txt)" "$first all-3 $report"
done

echo "a skipped test fails the step portable"
expect 1 env PATH="$test_dir/bin:$PATH" IMAGE_CODE=77 scripts/release-check.sh portable
contains "$err" "failed on $first: portable"
expect 0 env PATH="$test_dir/bin:$PATH" IMAGE_CODE=0 scripts/release-check.sh portable

touch build/release/memories/built
commit
expect 1 scripts/release-check.sh all-2
test ! -e build/release/memories/built
equal "$(calls)" 'run-tests.sh --all --part 2/4'

mkdir "$test_dir/memories"
expect 1 env MEMORIES_RELEASE_DIR="$test_dir" scripts/release-check.sh all-2
contains "$err" "memories is not a clone of"
