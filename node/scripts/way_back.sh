#!/bin/sh
# way_back.sh - the node's half of a dead man's switch (operations/node/way_back.h); it stands before the script that uses it

# Answers each line of the standard input with an ACK. Succeeds at the line "end". Fails if the operator's side has gone, or
# has been silent for half a minute: then nobody reads the output any more, and a lease of shared state has not ended yet.
await_operator() {
    trap : HUP PIPE TERM
    while line=$(timeout 30 sh -c 'read -r line && echo "$line"'); do
        [ "$line" != end ] || return 0
        printf '\006' || break
    done
    exec >/dev/null 2>&1
    return 1
}
