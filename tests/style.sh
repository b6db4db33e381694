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

product=$(find include common core operations plugins server node cli agent sdk -name '*.[ch]' ! -name '*.json.c' ! -name '*.py.c' ! -name '*.sh.c')
sources="$product $(find bench tests examples -name '*.[ch]')"
texts="$sources $(find scripts docs tests bench examples agent cli common core operations plugins sdk server node -type f \( -name '*.sh' -o -name '*.mk' \
    -o -name '*.md' -o -name '*.py' -o -name '*.[1-8]' \))
    $(find . -maxdepth 1 -name '*.md' -o -maxdepth 1 -name '*.sh') Makefile.am configure.ac"
unsafe='strcpy|stpcpy|sprintf|vsprintf|gets|strtok|system|popen|tmpnam|mktemp|alloca|rand|srand|asctime|ctime|gmtime|localtime'

# includes FOLDER - prints the includes of the project's files below a folder, as FILE:LINE:#include "PATH"
includes() {
    grep -rn --include='*.[ch]' '^#include "' "$1"
}

# foreign_includes FOLDER ALLOWED - prints its includes of files that are not below a path that the expression matches
foreign_includes() {
    includes "$1" | grep -vE "#include \"($2)[/\"]"
}

# upward_includes TOP - of the includes on standard input, prints those that point to a folder of TOP above their own, or to one
# without a floor; and the folders that have none. The tables of docs/architecture.md have the floors from top to bottom.
upward_includes() {
    floors=$(sed -n "s,^| \`\($1/[a-z/]*\)\` |.*,\1,p" docs/architecture.md) awk -F '[:"]' -v top="$1/" '
        function folder(path) { sub(/\/[^\/]*$/, "", path); return path }
        BEGIN { for (count = split(ENVIRON["floors"], names, "\n"); count; count--) floor[names[count]] = count }
        { from = folder($1); to = folder($4) }
        !(from in floor) { if (!told[from]++) print from " is not in the table"; next }
        index($4, top) == 1 && !(to in floor && floor[to] >= floor[from])'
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
    rule "a folder uses only those below it in docs/architecture.md" "$(
        for top in common core operations agent node server/worker; do includes $top | upward_includes $top; done
        includes server | grep -v '^server/worker/' | upward_includes server)"
    # The library, the plugins and the command don't link common/service.
    base='common/(base|product)'
    names='aws|azure|gcp|ssh|consensus|postgres|standalone|swarm|swarmed|docker|etcd|haproxy|patroni'
    rule "common/ uses only common/" "$(foreign_includes common common)"
    rule "node/ uses only common/" "$(foreign_includes node 'node|common')"
    rule "the kernel uses only common/" "$(foreign_includes core "core|$base")"
    rule "the kernel knows no topology, provider or server by name" \
        "$(grep -rniE --include='*.[ch]' --include='*.json' "\\b($names)\\b|[\"-]local[\".]|memories.server" core)"
    rule "of the operations only legacy.c, the trial and the transfer of backups know the Memories Server and its worker by name" \
        "$(grep -rniE --include='*.[ch]' 'memories.(server|worker)|WORKER_NAME' operations | grep -vE '^operations/(bootstrap/legacy|tools/trial/|transfer/|backup/backup_tokens)|\.(json|py)\.c:')"
    rule "the kernel has at most 18,000 lines" "$(find core -name '*.[ch]' ! -name '*.json.c' -exec cat {} + | awk 'END { if (NR > 18000) print NR }')"
    rule "the operations use no program and no plugin" \
        "$(foreign_includes operations "operations|core|$base|node/memories_server\.py\.c")"
    rule "plugins use neither the core nor a program" "$(foreign_includes plugins "plugins|sdk/kit|$base" | grep -vE '^plugins/(providers/ssh|topologies/postgres)/')"
    rule "the provider ssh uses only installed headers and its own" "$(foreign_includes plugins/providers/ssh '[a-z_]*\.h')"
    rule "the topology postgres uses only installed headers and its own" "$(foreign_includes plugins/topologies/postgres '[a-z_]*\.h|plugins/common/postgresql')"
    rule "consensus and postgres know the same signs of damage to etcd" \
        "$(sed -sn '/^  "etcd": /,/]/ { s/],$/]/; p; }' plugins/topologies/*/*.json | sort | uniq -u)"
    rule "the kit uses no plugin" "$(foreign_includes sdk/kit "sdk/kit|$base")"
    rule "drivers use only installed headers and the provider ssh" "$(foreign_includes sdk/driver 'sdk/driver|plugins/providers/ssh')"
    rule "installed headers use only installed ones" "$(includes include)"
    rule "the command and the agent know the core by <memories/…> only" \
        "$(foreign_includes cli "cli|$base"; foreign_includes agent 'agent|common')"
    rule "cli/terminal knows no command" "$(foreign_includes cli/terminal "cli/terminal|$base")"
    rule "the server uses no other program than a node's gateway" "$(foreign_includes server 'server|node/ingress|common')"
    rule "the server reaches its worker only by requests" "$(includes server | grep -v '^server/worker/' | grep '"server/worker/')"
    rule "of the server the worker uses only notes" "$(foreign_includes server/worker 'server/(worker|notes)|common')"
    rule "ltdl.h is the loader's alone" "$(grep -n '#include.*ltdl\.h' $product | grep -v '^core/loader/loader\.c:')"
    rule "only the stores know SQLite" \
        "$(grep -nE '#include.*(sqlite3|core/store/database)' $product | grep -vE '^(core/store|server/(store|search))/')"
    rule "a resource's fields have accessors: core/store/resource.h" \
        "$(grep -rnE '\bjson_(get|says)\w*\(resource, "(key|type|node|state|generation|token|inputs|outputs|depends_on|doubt|unseen)"' --include='*.[ch]' core/engine operations)"
    rule "a record's members have accessors: core/store/members.h" \
        "$(grep -nE '\bjson_(get|set|ensure)\w*\((\w+(->|\.))*(record|changes), "' $product | grep -E '^(core|operations)/' | grep -v '^core/store/')"
}
exit $failed
