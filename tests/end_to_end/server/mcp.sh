#!/bin/sh
# mcp.sh - the Model Context Protocol, message by message
. "${srcdir:-.}/tests/env.sh"
python3 "$srcdir/tests/end_to_end/server/mcp.py"
