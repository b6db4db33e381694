#!/bin/sh
# searching.sh - finding scenes in catalogues of every behaviour
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
worker_tests --gdal searching.py
