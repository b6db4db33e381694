#!/bin/sh
# bridge.sh - memories-mcp passes MCP by stdio on to a server, and tells what has gone wrong
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
PATH=$builddir/server:$PATH python3 "$srcdir/tests/end_to_end/server/bridge.py"
