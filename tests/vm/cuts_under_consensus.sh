#!/bin/sh
# cuts_under_consensus.sh - after power cuts a consensus of one member returns by itself, with each acknowledged note
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/notes.sh"

cut_under_server consensus 'consensus: {min_nodes: 1}'
