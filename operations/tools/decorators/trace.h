/*
 * trace.h - each call between the core and a plugin as lines of JSON
 *
 *     {"at", "plugin", "call": number, "slot", "event": "enter", "deployment", "request" | "operations"}
 *     {…, "event": "host", "service": "http" | "run" | "secret" | "log" | "stream" | "progress", …}
 *     {…, "event": "leave", "duration_us", "code", "result" | "answers", "error"}
 *
 * Secrets are left out: members that are named like one, what host->secret has given, private keys, queries of URLs,
 * headers and bodies of HTTP, and the arguments, input and output of commands.
 */
#ifndef OPERATIONS_TOOLS_DECORATORS_TRACE_H
#define OPERATIONS_TOOLS_DECORATORS_TRACE_H

#include <json-c/json.h>

#include <memories/memories.h>

/* Writes every call of the plugins with this name (see loader_decorate) to `fd`, which is never closed. To be called
 * before they are loaded. */
int trace_plugin(const char *name, int fd, memories_error **error);

/* A copy of a document without its secrets. NULL for NULL, and if memory ran out. */
json_object *trace_redact(json_object *document);

#endif
