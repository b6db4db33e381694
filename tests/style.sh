#!/bin/sh
# style.sh - what of the habits in HACKING.md a machine can see, over all sources of the project
cd "${srcdir:-.}" || exit 1
export LC_ALL=C
failed=0

# rule TEXT LINES - fails for lines that are there
rule() {
    [ -z "$2" ] && return
    printf '%s:\n%s\n' "$1" "$2"
    failed=1
}

product=$(find include common core plugins server worker cli agent sdk -name '*.[ch]' ! -name '*.json.c' ! -name '*.py.c')
sources="$product $(find bench tests examples -name '*.[ch]')"
texts="$sources $(find scripts docs tests bench examples agent cli common core plugins sdk server worker -type f \( -name '*.sh' -o -name '*.mk' \
    -o -name '*.md' -o -name '*.py' -o -name '*.[1-8]' \))
    $(find . -maxdepth 1 -name '*.md' -o -maxdepth 1 -name '*.sh') Makefile.am configure.ac"
unsafe='strcpy|stpcpy|sprintf|vsprintf|gets|strtok|system|popen|tmpnam|mktemp|alloca|rand|srand|asctime|ctime|gmtime|localtime'

# upward_includes TOP - prints the includes below core, server, worker or agent that point to a folder above their own, and the folders that
# have no floor. The tables of docs/architecture.md have the floors from top to bottom.
upward_includes() {
    floors=$(sed -n "s,^| \`$1/\([a-z]*\)\` |.*,\1,p" docs/architecture.md)
    grep -rn --include='*.[ch]' '^#include "' "$1" | floors=$floors awk -F '[/"]' '
        BEGIN { for (count = split(ENVIRON["floors"], names, "\n"); count; count--) floor[names[count]] = count }
        !($2 in floor) { if (!told[$2]++) print $1 "/" $2 " is not in the table"; next }
        $1 == "worker" && $4 == "server" && $5 == "notes" { next }
        $4 != "common" && !($4 == $1 && floor[$5] >= floor[$2])'
}

# shellcheck disable=SC2086 # lists of words on purpose; no name here has a space
{
    rule "a file's first comment says what it is about" "$(awk '!/^\/\*/ { print FILENAME } { nextfile }' $sources)"
    rule "no end of line at the end of the file" "$(grep -lPz '[^\n]\z' $texts)"
    rule "tabs" "$(grep -nP '\t' $sources)"
    rule "words that HACKING.md has others for" "$(grep -niE 'anew|remake|let[ _]go\b|to be had|\bsight|ticket' $product)"
    rule "white space at the end of a line" "$(grep -nE '[[:space:]]$' $texts)"
    rule "calls that have a safer kind" "$(grep -nE "\\b($unsafe)\\(" $product)"
    rule "set-id programs must not obey their caller's environment: secure_getenv" \
        "$(grep -nE '\bgetenv\(' $product | grep -vE '"(TERM|NO_COLOR|COLORTERM|CLICOLOR|MEMORIES_CRASH_[A-Z]*|MEMORIES_NODE_NAME)"|^cli/terminal/screen\.c:')"
    rule "a folder uses only those below it in docs/architecture.md" "$(upward_includes core; upward_includes server; upward_includes worker;
        upward_includes agent)"
    rule "ltdl.h is the loader's alone" "$(grep -n '#include.*ltdl\.h' $product | grep -v '^core/loader/loader\.c:')"
    rule "only the stores know SQLite" \
        "$(grep -nE '#include.*(sqlite3|core/store/database)' $product | grep -vE '^(core/store|server/(store|search))/')"
    rule "common/ uses <memories/…> and common/… only" "$(grep -nE '#include "[^"]*/' $product | grep ^common/ | grep -v '"common/')"
    rule "a record's members have accessors: core/store/members.h" \
        "$(grep -nE '\bjson_(get|set|ensure)\w*\((\w+(->|\.))*(record|changes), "' $product | grep -E '^(core|sdk/trial)/' | grep -v '^core/store/')"
    rule "cli/terminal knows no command" "$(grep -nE '#include "' cli/terminal/* | grep -vE '"(cli/terminal|common)/')"
    rule "in-tree plugins use <memories/…>, common/… and plugins/… only" "$(grep -nE '#include "(core|cli|agent|server|worker)/' $product | grep '^plugins/')"
}
exit $failed
