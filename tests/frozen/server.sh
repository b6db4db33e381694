#!/bin/sh
# server.sh - the routes and MCP tools of each release keep their answers
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

replay server "$@"
