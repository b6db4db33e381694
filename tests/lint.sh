#!/bin/sh
# lint.sh - in scripts/lint.sh, shellcheck knows the variables of sourced files, and still finds those that are misspelled;
# the word list applies to what users read, and to nothing else
. "${srcdir:-.}/tests/assert.sh"
for program in clang-format shellcheck shfmt flake8 mypy; do
    command -v $program >/dev/null || skip "$program is not installed"
done

cd "$test_dir"
mkdir scripts lib
cp "$srcdir/scripts/lint.sh" "$srcdir/scripts/lint_copies.py" scripts
echo "mypy scripts/lint_copies.py" >scripts/lint-later.list # it takes seconds
# shellcheck disable=SC2016 # the texts of scripts
{
    printf '%s\n' 'set -e' 'given=1' 'sum() { echo "$plain" "${braced}" $((1 + counted)); }' >lib/inner.sh
    echo '. "$top/lib/inner.sh"' >lib/outer.sh
    printf '%s\n' '#!/bin/sh' 'top=. plain=1 braced=2 counted=3' '. "$top/lib/outer.sh"' 'cd "$given"' >user.sh
    expect 0 scripts/lint.sh
    printf '%s\n' 'echo "$gievn"' 'unused=1' >>user.sh
}
expect 1 scripts/lint.sh
contains "$out" "gievn is referenced but not assigned"
contains "$out" "unused appears unused"

cp "$srcdir/scripts/lint_wording.py" "$srcdir/scripts/wording.txt" scripts
echo "mypy scripts/lint_wording.py" >>scripts/lint-later.list
rm user.sh
mkdir cli docs
printf '%s\n' '/* the former one */' 'const char *former = "the previous release";' >cli/text.c
printf '%s\n' 'Set `the former` key.' '' '```' 'go on' '```' >docs/page.md
expect 0 scripts/lint.sh

echo 'const char *hint = "to go " "on, resume";' >>cli/text.c
clang-format -i cli/text.c
printf '%s\n' '' 'Nothing is on' 'record.' >>docs/page.md
expect 1 scripts/lint.sh
contains "$out" 'cli/text.c:3: "go on": write continue'
contains "$out" 'docs/page.md:7: "on record": write recorded'
