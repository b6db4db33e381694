# shellcheck shell=sh disable=SC2154 # test_dir: of tests/env.sh
# transfer.sh - notes in several spaces, for backups that cross topologies; sourced after server.sh
#
#     server_file TOPOLOGY [KEYS]   prints a configuration whose server has a token for the space ann
#     write_notes                   six notes in three spaces, after some that are replaced and deleted
#     all_notes                     prints the export of all spaces, with the notes' revisions
#     revision                      prints the one in the last answer

server_file() {
    echo "{topology: $1, provider: local, config: {update: {watch_s: 0}, ${2:+$2,}
           server: {gateway: {tokens: [{name: ann, right: write, space: ann}]}}}}"
}

write_notes() {
    for space in default ann bob; do
        for note in a b gone; do
            equal "$(call PUT "/v1/memories/$note?space=$space" '{"text": "Frost"}')" 201
        done
        equal "$(call PUT "/v1/memories/a?space=$space" '{"text": "Hail on '$space'", "time": "2026-05-03",
            "place": {"type": "Point", "coordinates": [15, 48]}, "tags": {"crop": ["maize", "rye"]}, "vector": [1, 0.5]}')" 200
        equal "$(call DELETE "/v1/memories/gone?space=$space")" 200
    done
}

all_notes() {
    equal "$(call GET '/v1/memories?f=jsonl&space=*')" 200
    cat "$test_dir/answer"
}

revision() { python3 -c 'import json, sys; print(json.load(sys.stdin)["revision"])' <"$test_dir/answer"; }
