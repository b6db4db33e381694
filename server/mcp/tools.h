/* tools.h - the tools that /mcp offers to agents */
#ifndef SERVER_MCP_TOOLS_H
#define SERVER_MCP_TOOLS_H

#include "common/service/http/request.h"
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
    bool needs_worker;         /* a server without one does not have it */
    bool sees_empty_arguments; /* "", [] and {} come as "", and are not left out as null is */
    bool has_filter;           /* its members come as "" if they are empty, and as null */
};

/* It ends with a tool whose name is NULL. */
extern const struct tool tools[];

/* Takes these members out of the arguments. The object of the others lies in the arena. */
int tool_take_arguments(struct json_span *arguments, struct json_member *members, struct arena *arena,
                        struct problem *problem);
/* Takes the members of a filter that are null out of the arguments, and lists them. With `takes_empty` also "". */
int tool_take_empty_filters(struct json_span *arguments, bool takes_empty, struct arena *arena,
                            const struct empty_value **empties, struct problem *problem);
/* The argument `id`; NULL if the value is empty. */
int tool_read_id(struct json_span value, struct arena *arena, const char **id, struct problem *problem);

/* ---- arguments.c: brings the arguments of a tool into the form that its description asks for ----
 *
 * Models and their clients send numbers and objects as strings, and "" for nothing. What has one meaning is converted.
 * All else is passed on as it is, for the tool to refuse. docs/server/mcp.md lists the forms. */

/* `arguments` is valid JSON, or empty. Adds one valid value to `normal`. */
void arguments_normalize(struct buffer *normal, struct json_span arguments, const struct tool *tool);

/* ---- quota.c: how many tools one request may call, and for how long: a gateway can't see that it is a batch ---- */

/* With the 45 s of a last `look`, this is the minute for which the SDKs wait. */
#define QUOTA_TIME_MS 15000

struct quota {
    long calls, calls_max;
    long writes, writes_max;
    int64_t begun_ms;
};

struct quota quota_of(const struct request *request, int64_t now_ms);
/* Counts a call that is about to begin, or refuses it. The first is never too late. */
int quota_take(struct quota *quota, bool is_write, int64_t now_ms, struct problem *problem);
/* Tells the gateway what to count. */
void quota_report(const struct quota *quota, struct request *request);

/* ---- look.c: the tool `look`: what the sources say about a place ---- */

/* The call of its struct tool. */
int look_call(struct request *request, struct json_span arguments, struct buffer *result, struct buffer *png);

/* ---- excerpt.c: shortens the JSON of a memory to a number of bytes, and says what is missing ---- */

#define EXCERPT_BYTES_MIN 2000

struct excerpt {
    size_t bytes;      /* of JSON at most; for a memory, no less than EXCERPT_BYTES_MIN */
    const char *query; /* the text is shown from near the rarest of its words on; or NULL */
    size_t offset;     /* otherwise from this byte on */
    /* The results */
    size_t next_offset; /* where the text goes on; 0 at its end */
    bool is_cut;
};

/* Adds the memory, an object, with the members `cut`, `text_offset`, `text_bytes` and `bbox` of tools/recall.json. */
void excerpt_write(struct buffer *result, struct json_span memory, struct excerpt *excerpt);

/* Adds a piece of any text as a JSON string. */
void excerpt_write_text(struct buffer *result, const char *text, struct excerpt *excerpt);

#endif
