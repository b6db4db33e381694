#!/bin/sh
# security.sh - each statement of SECURITY.md has a test in security.txt, and each test there exists (security.py)
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "python3 is not installed"

check() { python3 "$srcdir/tests/security.py" "$1" "$2" "$srcdir/tests"; }
page=$srcdir/SECURITY.md list=$srcdir/tests/security.txt
check "$page" "$list"

# finds_fault PAGE_LINES LIST_LINES MESSAGE
finds_fault() {
    printf '\n%b\n' "$1" | cat "$page" - >"$test_dir/page"
    printf '%b\n' "$2" | cat "$list" - >"$test_dir/list"
    expect 1 check "$test_dir/page" "$test_dir/list"
    contains "$err" "$3"
}
finds_fault '- Pigs fly.' '' 'no entry of security.txt has words of: - Pigs fly.'
finds_fault '' 'Pigs fly\n    style.sh: #!' '"Pigs fly" is in 0 statements'
finds_fault '- Pigs fly.' 'Pigs fly' '"Pigs fly" has no test'
finds_fault '- Pigs fly.' 'Pigs fly\n    pigs.sh: wings' 'there is no test pigs.sh'
finds_fault '- Pigs fly.' 'Pigs fly\n    style.sh: wings of pigs' 'style.sh has no case "wings of pigs"'
