# shellcheck shell=sh disable=SC2154,SC2034 # what tests/env.sh and `memories env` define, and what server.sh reads
# migration.sh - the Memories Server `notes` with several spaces, and clients that keep their settings; sourced after server.sh
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_notes.sh"

server='server: {gateway: {tokens: [{name: ann, right: write, space: ann}, {name: bob, right: write, space: bob}]}}'

# The only time that the clients get their settings. They keep a copy of the authority's certificate, or of $authority.
fill_spaces() {
    connect notes
    cp "${authority:-$MEMORIES_CA_CERTIFICATE}" "$test_dir/authority.crt"
    MEMORIES_CA_CERTIFICATE=$test_dir/authority.crt
    remember hail 'Hail on the maize'
    (token=$MEMORIES_SERVER_TOKEN_ANN && remember frost 'Frost on the maize')
    (token=$MEMORIES_SERVER_TOKEN_BOB && remember rust 'Rust on the maize')
}

spaces_are_served() {
    recalls maize hail
    (token=$MEMORIES_SERVER_TOKEN_ANN && recalls maize frost)
    (token=$MEMORIES_SERVER_TOKEN_BOB && recalls maize rust)
}

# end_notes WHAT: after begin_notes. Requests may have failed, but each acknowledged note is there.
end_notes() {
    end_load "$1"
    each_note_is_there_once
}

# deployments_are LINE…: "NAME TOPOLOGY STATUS" of each, in the order of the alphabet
deployments_are() {
    equal "$(memories list --json | jq -r '.[] | "\(.name) \(.topology) \(.status)"' | sort)" "$(printf '%s\n' "$@")"
}
