#!/bin/sh
# cuts_under_server.sh - after power cuts a standalone Memories Server returns by itself, with each acknowledged note
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/vm/notes.sh"

cut_under_server standalone
