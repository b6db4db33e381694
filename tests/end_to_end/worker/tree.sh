#!/bin/sh
# tree.sh - the folder for nodes runs where there is nothing else
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"

[ "$(id -u)" = 0 ] || skip "chroot needs root"
worker_tests --gdal tree.py
