#!/bin/sh
# openai.sh - OpenAI's own client uses the models
. "${srcdir:-.}/tests/end_to_end/lib/worker.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
need_npm_packages
worker_tests openai.py
