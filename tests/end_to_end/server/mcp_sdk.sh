#!/bin/sh
# mcp_sdk.sh - the official SDKs of the Model Context Protocol use the tools
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/server/clients/find.sh"
need_gateway
need_npm_packages
find_mcp_schemas || skip_part "holding the answers against the schemas; set MEMORIES_SHARED_DIR"
PATH=$builddir/server:$PATH python3 "$srcdir/tests/end_to_end/server/mcp_sdk.py"
