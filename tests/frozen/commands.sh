#!/bin/sh
# commands.sh - the commands of each release keep their results
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

replay commands "$@"
