/* tools.h - the tools that /mcp offers to agents */
#ifndef SERVER_MCP_TOOLS_H
#define SERVER_MCP_TOOLS_H

#include "common/service/json/json_members.h"
#include "common/service/json/json_value.h"
#include "server/api/api.h"

/* `arguments` is a JSON object from arguments_normalize. Adds the object that the description's outputSchema promises
 * to `result`, or returns the status of the request's problem, which the model gets to read. It may add a picture. */
typedef int tool_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png);

tool_call remember_call, recall_call, forget_call;

struct tool {
    const char *name;
    enum right right;
    const char *description; /* a Tool of the protocol, as JSON: tools/NAME.json */
    tool_call *call;
    bool needs_worker; /* a server without one does not have it */
};

/* It ends with a tool whose name is NULL. */
extern const struct tool tools[];

/* What a model is told about the server as a whole. */
extern const char tool_instructions[];

/* Takes these members out of the arguments. The object of the others lies in the arena. */
int tool_take_arguments(struct json_span *arguments, struct json_member *members, struct arena *arena,
                        struct problem *problem);
/* The argument `id`; NULL if the value is empty. */
int tool_read_id(struct json_span value, struct arena *arena, const char **id, struct problem *problem);

#endif
