#!/bin/sh
# questions.sh - the recall of full-text search for whole questions in several languages, beside Xapian
#
#     cd build && ../bench/questions.sh DIRECTORY [--help]
#
# DIRECTORY has data sets in SQuAD's format; docs/performance.md names them. It needs python3-xapian and python3-numpy.
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
python3 -B "$srcdir/bench/server/questions.py" "$MEMORIES_SERVER_PROGRAM" "$@"
