#!/bin/sh
# build.sh - what a second version costs whose runtime and dependencies are the same, beside the same files without a build
#
# It needs conda-forge and npm's registry. The best of RUNS counts.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
needs_conda_forge

echo '{"engines": {"node": "22"}, "packageManager": "pnpm@10.4.1", "dependencies": {"express": "5.1.0"}}' >app/package.json
(cd app && HOME=$test_dir npx --yes pnpm@10.4.1 install --lockfile-only >/dev/null 2>&1)
# The steps that have run: each has a directory, which is made at that time.
steps_since() { find "$(data)/../config/shipping/builds" -mindepth 1 -maxdepth 1 -type d -name '????????????????*' -newer "$1" | wc -l; }
timed() {
    touch began
    began_ms=$(date +%s%3N)
    memories --quiet "$@" a.yaml >/dev/null
    ms=$(($(date +%s%3N) - began_ms))
}
best_update() {
    best=
    for run in $(seq "${RUNS:-5}"); do
        echo "$run" >app/version
        timed update a
        [ -n "$best" ] && [ "$best" -le "$ms" ] || best=$ms
    done
}

configure "build: {language: node, tools: project}" "services: {worker: sleep 600}"
timed deploy
echo "first version: $ms ms, $(steps_since began) steps"
best_update
echo "a further version: $best ms, $(steps_since began) steps"
with_build=$best
memories --quiet delete a >/dev/null
configure "services: {worker: sleep 600}"
timed deploy
best_update
echo "a further version without a build: $best ms; ratio $(awk "BEGIN { printf \"%.2f\", $with_build / $best }")"
