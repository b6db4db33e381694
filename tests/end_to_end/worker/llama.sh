#!/bin/sh
# llama.sh - a real llama-server answers through the server
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_llama_server
worker_tests llama.py
