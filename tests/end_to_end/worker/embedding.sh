#!/bin/sh
# embedding.sh - notes get vectors in the background, once, in each kind of log, and searches use them
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"

worker_tests embedding.py
