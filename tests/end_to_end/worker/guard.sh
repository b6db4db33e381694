#!/bin/sh
# guard.sh - nothing is fetched that the configuration does not name
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"

MEMORIES_WORKER_DRIVER=$builddir/tests/end_to_end/worker/driver
export MEMORIES_WORKER_DRIVER
worker_tests --gdal guard.py
