#!/bin/sh
# relay.sh - the server's way to its worker, and notes while that fails
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
worker_tests relay.py
