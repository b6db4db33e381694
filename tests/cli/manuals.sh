#!/bin/sh
# manuals.sh - the man pages tell of every command and every option, and of none that there is not
. "$srcdir/tests/env.sh"
m=$builddir/tests/cli/memories-fake
man=$srcdir/docs/man

# The text of a page without its markup, as much as matters here.
page() { sed -e 's/\\-/-/g' -e 's/\\f[A-Z]//g' -e 's/"//g' "$man/$1"; }
# The options a page describes: those behind .TP.
described() { page "$1" | matching -A 1 '^\.TP' | matching -o -e '--[a-z][a-z-]*' | sort -u; }
# Those for which it refers to memories(1).
common() { page "$1" | sed -n '/^\.SH COMMON OPTIONS/,/^\.SH/p' | grep -o -e '--[a-z][a-z-]*'; }

program=$(described memories.1)
of_all=$("$m" __complete -- | cut -f 1)
for option in $of_all; do
    contains "$program" "$option"
done

for command in $("$m" __complete '' | cut -f 1); do
    [ -f "$man/memories-$command.1" ] || fail "there is no man page of $command"
    contains "$(page memories.1)" "memories-$command"
    has=$("$m" __complete "$command" -- | cut -f 1 | sort -u)
    shared=$(common "memories-$command.1") || true
    for option in $shared; do
        contains "$program" "$option"
    done
    if grep -q 'the options of every command' "$man/memories-$command.1"; then
        shared=$(printf '%s\n%s\n' "$shared" "$of_all" | grep -vx -e --version)
    fi
    tells=$(printf '%s\n%s\n' "$(described "memories-$command.1")" "$shared" | sed '/^$/d' | sort -u)
    equal "memories-$command.1:
$tells" "memories-$command.1:
$has"
done

if type python3 >/dev/null 2>&1; then
    generator=scripts/generate_man_options.py
    python3 -B "$srcdir/$generator" --check || fail "the options in the man pages are out of date"

    # A new option makes the check fail, until the generator has run.
    copy=$test_dir/copy
    mkdir "$copy"
    tar -C "$srcdir" -cf - "$generator" scripts/roff.py sdk/python/generate_options.py common/product/options.def \
        cli/commands.c docs/man | tar -C "$copy" -xf -
    chmod -R u+w "$copy"
    cat >>"$copy/common/product/options.def" <<'END'
DECLARE_OPTION(GENTLY, "gently", 'g', "N", WORDS_NONE, "wait N times as long as --timeout", .commands = "heal")
END
    expect 1 python3 -B "$copy/$generator" --check
    contains "$err" "memories-heal.1 is out of date"
    expect 0 python3 -B "$copy/$generator"
    equal "$out" "updated docs/man/memories-heal.1"
    contains "$(cat "$copy/docs/man/memories-heal.1")" '\fB\-g\fR, \fB\-\-gently\fR \fIN\fR
Wait \fIN\fR times as long as \fB\-\-timeout\fR.'
else
    skip_part "python3 is not here to check the generated options"
fi

for code in 0 1 2 3 4 5 6; do
    contains "$(page memories.1)" ".B $code"
done

if type groff >/dev/null 2>&1; then
    for file in "$man"/*; do
        problems=$(groff -man -ww -Tutf8 "$file" 2>&1 >/dev/null)
        equal "$problems" ""
    done
else
    skip_part "groff is not here to render the pages"
fi
