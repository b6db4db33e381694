# skips.awk - prints what tests have skipped, from their logs; for run-tests.sh and `make check`
#
# usage: awk -f skips.awk [-v allowed=LIST] LOG…
#
# Each line is `TEST: skipped: REASON` or `TEST: skipped in part: REASON`. A reason counts once for each test.
# With a LIST (tests/skips.txt) it prints only the skips that the list does not allow.

function add(reason) {
    if (!seen[FILENAME, reason]++)
        reasons[++count] = reason
}

function report(test, kind, reason,    rule) {
    for (rule in rules)
        if ((test " " reason) ~ ("^" rule "$"))
            return
    print test ": " kind ": " reason
}

BEGIN {
    while (allowed != "" && (getline line <allowed) > 0)
        if (line ~ /^[^#]/)
            rules[line] = 1
}

FNR == 1 { count = unnamed = 0 }

# tests/assert.sh and tests/unit/support/skip.h
match($0, /^skipped: |skipped in part: /) { add(substr($0, RSTART + RLENGTH)) }

# Python's unittest always prints how many cases it has skipped, but their reasons only if it is verbose.
match($0, /^skipped ['"]|\.\.\. skipped ['"]/) {
    add(substr($0, RSTART + RLENGTH, length($0) - RSTART - RLENGTH))
    unnamed--
}
match($0, /^OK \(skipped=/) { unnamed += substr($0, RLENGTH + 1) }

# Both automake's driver and pool.py end a log with the result.
/SKIP [^ ]+ \(exit status: 77\)$/ { report($(NF - 3), "skipped", count ? reasons[count] : "no reason is given") }
/PASS [^ ]+ \(exit status: 0\)$/ {
    if (unnamed > 0)
        add("unnamed cases: call unittest.main(verbosity=2)")
    for (i = 1; i <= count; i++)
        report($(NF - 3), "skipped in part", reasons[i])
}
