#!/bin/sh
# versions.sh - code, build and schema fit each other after each step of a sequence; arguments: seeds, or sequences
. "${srcdir:-.}/tests/env.sh"
command -v python3 >/dev/null || skip "there is no python3"

cd "$test_dir"
mkdir app
# refused BUILD MESSAGE
refused() {
    echo "{topology: standalone, config: {workload: {directory: app, command: [sleep, '9'], build: $1}}}" >a.yaml
    expect 3 memories plan a.yaml
    contains "$err" "$2"
}
refused cobol python
refused '{dockerfile: ../Dockerfile}' "expected a path below"
refused '{dockerfile: Dockerfile, command: make}' "\`dockerfile\` can't be combined with"
refused '{language: node, tools: {perl: "5"}}' perl
refused '{language: python, tools: {python: 3.10}}' python
refused '{}' 'expected `language` or `command`'
refused '{language: node, output: x}' '`output` is set, but the build has no `command` that creates the output'
refused '{command: make, output: ./}' "expected a path below"
refused '{command: make, inputs: [a, a/../../b]}' "expected a path below"
refused '{command: make, environment: {A: "secret:a"}}' secret

[ $# != 0 ] || set -- backup,update,update,restore0,rollback1,broken,backup,from1
python3 -B "$srcdir/tests/end_to_end/shipping/versions.py" "$@"
