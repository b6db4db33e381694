#!/bin/sh
# init.sh DIRECTORY [OPTION...] - what `memories init` makes of each application in DIRECTORY, which stays as it is
#
# Prints, for each, what init says and writes, and in the end the counts by kind of build. Whether a file is right for its
# application takes a reader. MEMORIES names the program.
set -eu
[ -d "${1:-}" ] || { echo "usage: $0 DIRECTORY [OPTION...]" >&2; exit 2; }
directory=$1
shift
memories=${MEMORIES:-memories}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/applications"
: >"$work/results"

outcome() {
    "$memories" init "$app" "$@" >"$work/said" 2>&1 || { echo "refused, exit code $?"; return; }
    "$memories" --quiet validate "$app/memories.yaml" >>"$work/said" 2>&1 || { echo INVALID; return; }
    awk '/^ *(build|language): [a-z]+$/ { build = $2 }
         /^    image:/ { build = "image" } /^ *dockerfile:/ { build = "dockerfile" }
         /^ *static:/ { kind = "static site" } /^ *web:/ { kind = "web" }
         /^topology: swarmed/ { kind = "swarm" }
         END { print (build ? build : "no language") ", " (kind ? kind : build ~ /dockerfile|image/ ? "web" : "other service") }' \
        "$app/memories.yaml"
}

for application in "$directory"/*/; do
    app=$work/applications/$(basename "$application") # init reads its name
    cp -R "$application" "$app"
    chmod -R u+w "$app"
    result=$(outcome "$@")
    echo "== $(basename "$application"): $result"
    echo "$result" >>"$work/results"
    cat "$work/said"
    [ ! -f "$app/memories.yaml" ] || sed 's/^/    /' "$app/memories.yaml"
    rm -rf "$app"
done
echo "== all"
sort "$work/results" | uniq -c
