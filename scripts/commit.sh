#!/bin/sh
# commit.sh DIRECTORY - prints the commit of the sources in DIRECTORY, or nothing if it is not known
#
# That is 12 digits, and "-dirty" if tracked files were changed. Sources without a repository have it in .commit, which
# `git archive`, `make dist` and quickstart.sh fill in. A repository that only surrounds DIRECTORY is another project's.
set -eu
cd "$1"
recorded=$(sed -n 's/^\([0-9a-f]\{12\}\)[0-9a-f]*\(\(-dirty\)\{0,1\}\)$/\1\2/p' .commit 2>/dev/null) || recorded=
if [ -n "$recorded" ]; then
    echo "$recorded"
elif head=$(git --git-dir=.git rev-parse --verify --quiet HEAD 2>/dev/null); then
    changes=$(git --git-dir=.git --no-optional-locks status --porcelain --untracked-files=no)
    printf '%.12s%s\n' "$head" "${changes:+-dirty}"
fi
