#!/bin/sh
# models.sh - chats and embeddings pass through to an endpoint
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
worker_tests models.py
