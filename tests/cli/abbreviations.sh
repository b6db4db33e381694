#!/bin/sh
# abbreviations.sh - every way to write an option that a release has understood is still understood
. "$srcdir/tests/env.sh"
m=$builddir/tests/cli/memories-fake

# For each command one line, with each of its options in all the lengths that fitted no other.
awk '/^#/ { next }
    $1 == "*" { $1 = ""; common = $0; next }
    {
        count = split($0 common, words)
        line = $1
        for (i = 2; i <= count; i++) {
            name = words[i]
            value = !sub(/=$/, "", name) ? "" : name == "for" ? " status=running" : name == "group" ? " worker=1" : \
                name ~ /^(at|start|end|since|until)$/ ? " now" : name == "secret" ? " archive-keys=1" : " 1"
            line = line " --" name value
            for (size = 1; size < length(name); size++) {
                fits = 0
                for (k = 2; k <= count; k++)
                    fits += index(words[k], substr(name, 1, size)) == 1
                if (fits == 1)
                    line = line " --" substr(name, 1, size) value
            }
        }
        print line
    }' "$srcdir/tests/cli/released_options.txt" >"$test_dir/lines"
contains "$(grep '^backup ' "$test_dir/lines")" " --p 1 "
while read -r line; do
    # shellcheck disable=SC2086 # words
    expect 0 "$m" $line
    contains "$out" "Usage: memories ${line%% *} "
done <"$test_dir/lines"

# means COMMAND ABBREVIATION OPTION
means() {
    expect 2 "$m" "$1" one "$2"
    contains "$err" "option $3 needs a value"
}
means backup --p --plugin-path
means backup --s --state-dir
means restore --p --plugin-path
means restore --pa --passphrase-file

# The arguments around it keep their places.
expect 2 "$m" backup one --p=/nowhere two --s /nowhere three
contains "$err" 'backup: unexpected argument "three"'
