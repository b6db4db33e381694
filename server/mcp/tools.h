/* tools.h - the tools that /mcp offers to agents */
#ifndef SERVER_MCP_TOOLS_H
#define SERVER_MCP_TOOLS_H

#include "server/api/api.h"

struct tool {
    const char *name;
    enum right right;
    const char *description; /* a Tool of the protocol, as JSON: tools/NAME.json */
    /* `arguments` is a JSON object. Adds the object that the description's outputSchema promises to `result`, or
     * returns the status of the request's problem, which the model gets to read. It may add a picture to `png`. */
    int (*call)(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png);
    bool needs_worker; /* a server without one does not have it */
};

/* It ends with a tool whose name is NULL. */
extern const struct tool tools[];

/* What a model is told about the server as a whole. */
extern const char tool_instructions[];

#endif
