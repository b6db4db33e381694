#!/bin/sh
# satellites.sh - values and pictures of real scenes
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
worker_tests --gdal satellites.py
