#!/bin/sh
# collections_of_maps.sh - vector sources as collections of OGC API Features
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
command -v ogr2ogr >/dev/null || skip "gdal-bin is not installed"
worker_tests --gdal collections_of_maps.py
