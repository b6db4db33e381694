#!/bin/sh
# rasters.sh - values and pictures of scenes, and what is fetched for them
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"

MEMORIES_WORKER_DRIVER=$builddir/tests/end_to_end/worker/driver
export MEMORIES_WORKER_DRIVER
worker_tests --gdal rasters.py
