# shellcheck shell=sh disable=SC2154 # of tests/env.sh
# notes.sh - power cuts under a Memories Server that is taking writes; sourced
#
#     cut_under_server TOPOLOGY [KEYS]
. "$srcdir/tests/vm/machine.sh"
. "$srcdir/tests/vm/cuts.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

store_note() { [ "$(call PUT "/v1/memories/$1" "{\"text\": \"note $1\"}")" = 201 ]; }

# Each note is looked up in the index, which the server has to bring back too.
found_notes() {
    while read -r number; do
        equal "$(call POST /v1/search "{\"query\": \"$number\"}")" 200
        jq -r '.. | .id? // empty' "$test_dir/answer"
    done <"$vm/acknowledged"
}

cut_writes() {
    cut_during await_writes 10
    await_writes 1
    expect 0 memories wait notes --timeout 5m
}

cut_under_server() {
    cd "$test_dir" || exit
    echo "{topology: $1, provider: ssh, config: {hosts: [server], server: {}, ${2:-}}}" >notes.yaml
    vm_create
    vm_boot
    expect 0 memories deploy notes.yaml --name notes --timeout 20m
    connect notes

    begin_writes store_note
    each_cut cut_writes
    end_writes
    found_notes | prints_nothing lost_writes
}
