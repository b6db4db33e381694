/* look.h - the tool `look`: what the sources say about a place */
#ifndef SERVER_MCP_LOOK_H
#define SERVER_MCP_LOOK_H

#include "server/mcp/tools.h"

/* The call of its struct tool. */
int look_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png);

#endif
