#!/bin/sh
# search.sh - the Memories Server's search beside hnswlib, FAISS, Xapian and pgvector
#
#     cd build && ../bench/search.sh [--notes 1000000] [--cache DIRECTORY] [--help]
#
# It needs g++, libhnswlib-dev, python3-numpy, python3-xapian, libopenblas0, and a FAISS with vector instructions.
# Debian's has none, nor have conda-forge's builds after 1.7.4. For Debian 12's Python:
#
#     micromamba create -p DIRECTORY -c conda-forge 'faiss=1.7.4=py311*cpu'
#     export FAISS_PATH=DIRECTORY/lib/python3.11/site-packages
#
# With --release, the part `ratios` also compares a search by text with an earlier release's. Build that with the same
# flags: CFLAGS='-O2 -g' tests/frozen/build-releases 1.0
#
# With --pgvector, PostgreSQL's programs are taken from PATH, or from $POSTGRES_BIN.
srcdir=${srcdir:-$(dirname "$0")/..}
may_fail=yes
. "$srcdir/tests/env.sh"
make -s -C "$builddir" bench/server/rank >/dev/null || fail "bench/server/rank can't be built"
# The libraries get huge pages, which the server's mapped files may have too.
GLIBC_TUNABLES=glibc.malloc.hugetlb=1 OPENBLAS_NUM_THREADS=1 PATH=${POSTGRES_BIN:+$POSTGRES_BIN:}$PATH \
    python3 -B "$srcdir/bench/server/search.py" "$MEMORIES_SERVER_PROGRAM" --ranker "$builddir/bench/server/rank" "$@"
