#!/bin/sh
# init.sh DIRECTORY - what `memories init` makes of each application in DIRECTORY, which stays as it is
#
# Prints, for each, what init says and writes, and in the end the counts by kind of build. Whether a file is right for its
# application takes a reader. MEMORIES names the program.
set -eu
[ -d "${1:-}" ] || { echo "usage: $0 DIRECTORY" >&2; exit 2; }
memories=${MEMORIES:-memories}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
: >"$work/results"

outcome() {
    "$memories" init "$work/app" >"$work/said" 2>&1 || { echo "refused, exit code $?"; return; }
    "$memories" --quiet validate "$work/app/memories.yaml" >>"$work/said" 2>&1 || { echo INVALID; return; }
    awk '/^ *(build|language): [a-z]+$/ { build = $2 } /^ *static:/ { kind = "static site" } /^ *web:/ { kind = "web" }
         /^topology: swarmed/ { kind = "swarm" }
         END { print (build ? build : "no language") ", " (kind ? kind : build == "dockerfile" ? "web" : "other service") }' \
        "$work/app/memories.yaml"
}

for application in "$1"/*/; do
    cp -R "$application" "$work/app"
    chmod -R u+w "$work/app"
    result=$(outcome)
    echo "== $(basename "$application"): $result"
    echo "$result" >>"$work/results"
    cat "$work/said"
    [ ! -f "$work/app/memories.yaml" ] || sed 's/^/    /' "$work/app/memories.yaml"
    rm -rf "$work/app"
done
echo "== all"
sort "$work/results" | uniq -c
