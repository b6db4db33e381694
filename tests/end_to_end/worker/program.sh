#!/bin/sh
# program.sh - the worker's options, settings and confinement
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
worker_tests program.py
