#!/bin/sh
# vector.sh - vector sources: hits, shapes, fields, pages, and files from a URL
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
command -v ogr2ogr >/dev/null || skip "gdal-bin is not installed"
worker_tests --gdal vector.py
