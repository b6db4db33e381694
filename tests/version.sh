#!/bin/sh
# version.sh - all parts name the same release, and --version names the commit wherever the sources have come from
. "${srcdir:-.}/tests/env.sh"
command -v git >/dev/null || skip "git is not installed"
cd "$srcdir" || exit 1

echo "one number"
number=$(sed -n 's/^AC_INIT(\[memories\], \[\([0-9.]*\)\].*/\1/p' configure.ac)
equal "$(memories --version | sed -n 's/^memories //p')" "$number"
equal "$(sed -n 's/^__version__ = "\(.*\)"$/\1/p' sdk/python/memories/deployments/__init__.py)" "$number"
equal "$(sed -n '1s/^memories (\(.*\)).*/\1/p' debian/changelog)" "$number"
equal "$(sed -n '0,/^## [0-9]/s/^## \([0-9][^ ]*\).*/\1/p' CHANGELOG.md)" "$number"
equal "$(sed -n 's/^\.TH .*"memories \([0-9.]*\)".*/\1/p' docs/man/* | sort -u)" "$number"
equal "$(memories plugins | awk '$2 ~ /^(local|ssh|aws|gcp|azure|standalone|consensus|swarmed|postgres)$/ { print $3 }' | sort -u)" "$number"

echo "programs for people name the commit; those for nodes contain neither it nor the number"
commit=$(sed -n 's/.*source_commit = "\(.*\)";$/\1/p' "$builddir/common/product/commit.c")
for program in memories memories-plugin "$MEMORIES_LIBEXEC_DIR/memories-agent" "$builddir/server/.libs/memories-mcp"; do
    expect 0 "$program" --version
    equal "$(echo "$out" | sed -n '1s/.* //p')" "$number"
    equal "$(echo "$out" | sed -n 's/^commit //p')" "$commit"
done
equal "$(memories version --json | sed -n 's/.*"commit": *"\([^"]*\)".*/\1/p')" "$commit"
for program in "$MEMORIES_IMAGE_DIR/memories-server" "$MEMORIES_IMAGE_DIR/memories-gateway" "$MEMORIES_WORKER_PROGRAM"; do
    [ -z "$commit" ] || expect 1 grep -F "$commit" "$program"
    expect 1 grep -F "memories-worker-$number" "$program" # of architecture.c, which they must not link
done
equal "$(grep -rlE --include='*.[ch]' '\b(MEMORIES_VERSION(_NUMBER)?|PACKAGE_(VERSION|STRING)|memories_version)\b' common node server |
    grep -vE '^server/(bridge|transfer)/|^common/product/architecture.c$')" common/product/shipped_version.h

echo "the commit of a checkout"
commit_of() { sh "$srcdir/scripts/commit.sh" "$1" 2>&1; }
unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
mkdir -p "$test_dir/checkout/scripts" "$test_dir/archive"
cp .gitattributes "$test_dir/checkout"
cp scripts/apt.sh scripts/commit.sh scripts/common.sh "$test_dir/checkout/scripts"
cd "$test_dir/checkout" || exit 1
printf '$Format:%%H$\n' >.commit
echo 'AC_INIT([a], [1]) AC_OUTPUT' >configure.ac
prints_nothing commit_of .
git init -q
prints_nothing commit_of .
git add .
git -c user.name=Ann -c user.email=ann@example.org commit -qm first
first=$(git rev-parse HEAD | cut -c 1-12)
touch untracked
equal "$(commit_of .)" "$first"
prints_nothing commit_of scripts

echo "of its archive, also within another repository"
git archive HEAD | tar -xC ../archive
git -C ../archive init -q
git -C ../archive -c user.name=Bob -c user.email=bob@example.org commit -q --allow-empty -m imported
equal "$(commit_of ../archive)" "$first"

echo "of the copy that quickstart.sh builds, after a change"
echo >>configure.ac
echo '. ./scripts/common.sh; run() { :; }; copy_sources' >copy.sh
MEMORIES_BUILD_DIR=$test_dir/build sh ./copy.sh
equal "$(commit_of "$test_dir/build/source")" "$first-dirty"

echo "of a tarball"
unset MAKEFLAGS MAKELEVEL
expect 0 make -s -C "$builddir" -o Makefile dist-hook distdir="$test_dir/archive" \
    print_commit="sh $srcdir/scripts/commit.sh $PWD"
equal "$(commit_of ../archive)" "$first-dirty"
