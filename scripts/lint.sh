#!/bin/sh
# lint.sh [--changed] - what linters and type checkers find in the sources, tests among them; run-tests.sh calls it
#
# All files take three minutes of CPU time. --changed takes those of the last commit, of those not pushed, and of the work tree; without git, none.
#
# C is held to .clang-format, scripts to shellcheck, Python to flake8, and Python outside of tests to mypy --strict.
# lint_tests.py refuses assertions that can't fail, and lint_wording.py the expressions of wording.txt in what users read.
# scripts/lint-later.list names the files that are older than this check and don't pass it, each behind the tool that is not
# run on it. A file may leave that list; a new one does not get into it.
set -eu
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0

find . -name build -prune -o -name build-aux -prune -o -name autom4te.cache -prune -o -name .git -prune -o \
    -name node_modules -prune -o -type f ! -name 'configure*' -print | sed 's,^\./,,' | LC_ALL=C sort >"$work/all"

if [ "${1:-}" = --changed ]; then
    for since in 'HEAD~' '@{upstream}...HEAD'; do git diff --name-only --relative "$since" -- 2>/dev/null || :; done >"$work/wanted"
    git ls-files --others --exclude-standard >>"$work/wanted" 2>/dev/null || :
else
    cp "$work/all" "$work/wanted"
fi

# lint TOOL COMMAND… - runs the command with the files on standard input that the tool has to pass; fails when one does not
lint() {
    tool=$1
    shift
    command -v "$tool" >/dev/null || { echo "$tool is not installed"; return 1; }
    sed -n "s/^$tool //p" scripts/lint-later.list >"$work/later"
    grep -Fvx -f "$work/later" >"$work/files" || return 0
    grep -Fx -f "$work/wanted" "$work/files" >"$work/taken" || return 0
    # mypy looks at all files as one program; the others take some at a time, on each processor.
    if [ "$tool" = mypy ]; then set -- -a "$work/files" -- "$@"; else set -- -a "$work/taken" -P "$(nproc)" -n 24 -- "$@"; fi
    xargs -d '\n' "$@" || { echo "FAILED: $tool"; return 1; }
}

# Headers and plugins of earlier releases never change; *.json.c and *.py.c are generated.
# The layout is that of clang-format 14 (Debian 12). Other versions want another one for the same .clang-format.
if clang-format --version 2>/dev/null | grep -qv ' version 14\.'; then
    echo "skipped in part: the layout of C, which needs clang-format 14"
else
    grep '\.[ch]$' "$work/all" | grep -v -e '^tests/abi/[0-9]' -e '^tests/kit/[0-9]' -e '\.json\.c$' -e '\.py\.c$' |
        lint clang-format clang-format --dry-run -Werror || failed=1
fi
xargs -d '\n' awk 'FNR == 1 && /^#!\/bin\/(ba)?sh/ { print FILENAME } { nextfile }' <"$work/all" >"$work/scripts"
xargs -d '\n' /usr/bin/python3 -B scripts/lint_copies.py "$work/copy" <"$work/scripts"
# Allowed: NAME= with other words behind it, and -nt, which every Debian shell knows. The copies follow no sourced file.
lint shellcheck env -C "$work/copy" shellcheck -S warning -e SC1007,SC1090,SC3013 <"$work/scripts" || failed=1
grep '^tests/.*\.sh$' "$work/all" | grep -v -x -e tests/assert.sh -e tests/style.sh |
    lint shfmt /usr/bin/python3 -B scripts/lint_tests.py || failed=1
grep -e '\.py$' -e '\.exec$' "$work/all" | lint flake8 flake8 --max-line-length 120 || failed=1
grep -e '\.py$' -e '\.exec$' "$work/all" | grep -v '^tests/' | lint mypy mypy --strict --scripts-are-modules --no-error-summary || failed=1
grep -E '^(README.md|SECURITY.md|(agent|cli|common|core|docs|examples|node|operations|plugins|sdk|server)/)' "$work/all" |
    grep -vE '\.(json|py|sh)\.c$|^docs/installed/|^operations/.*/README.md' |
    lint python3 /usr/bin/python3 -B scripts/lint_wording.py || failed=1
exit $failed
