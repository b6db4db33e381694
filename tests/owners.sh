#!/bin/sh
# owners.sh - struct session stays small, and each field of its parts is written only by the module that state.h names
srcdir=${srcdir:-.}
. "$srcdir/tests/assert.sh"
export LC_ALL=C
headers=$srcdir/operations/session

# fields HEADER - prints STRUCT FIELD WRITER for each field of its structs
fields() {
    awk '
        /^struct [a-z_]+ \{/ { name = $2; writer = "nobody"; next }
        /^\}/ { name = "" }
        /Written by/ { writer = $4 }
        name {
            sub(/\/\*.*/, "")
            if (gsub(/[*;]/, ""))
                print name, $NF, writer
        }' "$1"
}

# writes PART FIELD - prints a pattern for assigning the field, taking its address, or changing its JSON document
writes() {
    member="(->|\\.)$1\\.$2\\b"
    setter='STEAL|mask_add|json_(set|add|fill|ensure|take|object_put|object_object_(add|del))\w*'
    printf '%s\n' "$member( [-+|&]?= ?(?!=)|\\+\\+|--)|((?<!atomic_load\\()&|\\b($setter)\\()[\\w>.-]+$member"
}

fields "$headers/session.h" >"$test_dir/session"
finds '^session record ' <"$test_dir/session"
[ "$(wc -l <"$test_dir/session")" -le 20 ] || fail "struct session has more than 20 fields: see state.h"

fields "$headers/state.h" >"$test_dir/parts"
finds '^reconcile_pass shipped ' <"$test_dir/parts"

while read -r struct field writer; do
    part=$(sed -n "s/^    struct $struct \\([a-z]*\\);.*/\\1/p" "$headers/session.h")
    writers=$(env -C "$srcdir" grep -rlP --include='*.[ch]' "$(writes "$part" "$field")" operations) ||
        fail "nothing writes $part.$field"
    equal "$part.$field: $writers" "$part.$field: operations/$writer"
done <"$test_dir/parts"
