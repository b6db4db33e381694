# shellcheck shell=sh disable=SC2154 # tests/env.sh sets srcdir and builddir
# find.sh - finds the clients that scripts/install-clients.sh has installed, or skips the test; sourced after tests/env.sh

export MEMORIES_CLIENTS_DIR="${MEMORIES_CLIENTS_DIR:-$builddir/../clients}"
how_to_install="run scripts/install-clients.sh --all $MEMORIES_CLIENTS_DIR"

need_gateway() {
    (PATH=$PATH:/usr/sbin:/sbin && command -v haproxy >/dev/null) || skip "haproxy is not installed"
    command -v openssl >/dev/null || skip "openssl is not installed"
}

need_npm_packages() {
    command -v node >/dev/null || skip "Node.js is not installed"
    [ -d "$MEMORIES_CLIENTS_DIR/node_modules" ] || skip "the clients from npm are not installed: $how_to_install"
}

need_promtool() {
    PATH=$MEMORIES_CLIENTS_DIR:$PATH
    command -v promtool >/dev/null || skip "promtool is not installed: $how_to_install"
}

# find_llama_server - sets MEMORIES_LLAMA_SERVER, unless it is set; fails if there is none
find_llama_server() {
    MEMORIES_LLAMA_SERVER=$(PATH=$PATH:$MEMORIES_CLIENTS_DIR/llama/bin command -v "${MEMORIES_LLAMA_SERVER:-llama-server}") &&
        export MEMORIES_LLAMA_SERVER
}

need_llama_server() {
    find_llama_server ||
        skip "llama-server is not installed: set MEMORIES_LLAMA_SERVER, or with micromamba run scripts/install-clients.sh --all $MEMORIES_CLIENTS_DIR"
}

# find_mcp_schemas - sets MCP_SCHEMAS_DIR; fails if they are not here
find_mcp_schemas() {
    [ -f "${MEMORIES_SHARED_DIR:-}/specs/server/mcp/schema-2026-07-28.json" ] || return 1
    export MCP_SCHEMAS_DIR="$MEMORIES_SHARED_DIR/specs/server/mcp"
}
