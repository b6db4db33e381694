/* decorators.h - the decorators that a context can put around the calls of a plugin */
#ifndef OPERATIONS_TOOLS_DECORATORS_DECORATORS_H
#define OPERATIONS_TOOLS_DECORATORS_DECORATORS_H

#include <json-c/json.h>

#include <memories/memories.h>

/* ---- trace.c: each call between the core and a plugin as lines of JSON ----
 *
 *     {"at", "plugin", "call": number, "slot", "event": "enter", "deployment", "request" | "operations"}
 *     {…, "event": "host", "service": "http" | "run" | "secret" | "log" | "stream" | "progress", …}
 *     {…, "event": "leave", "duration_us", "code", "result" | "answers", "error"}
 *
 * Secrets are left out: members that are named like one, what host->secret has given, private keys, queries of URLs,
 * headers and bodies of HTTP, and the arguments, input and output of commands. */

/* Writes every call of the plugins with this name (see loader_decorate) to `fd`, which is never closed. To be called
 * before they are loaded. */
int trace_plugin(const char *name, int fd, memories_error **error);

/* A copy of a document without its secrets. NULL for NULL, and if memory ran out. */
json_object *trace_redact(json_object *document);

/* ---- fault.c: makes calls of a plugin fail, to test what happens then ---- */

/* "PLUGIN:SLOT:N:ERROR": the Nth call of a slot (from 1, in this process) fails with an error of memories/plugin.h
 * ("transient"), and the plugin is not called. With ":after" at the end, for batches: the plugin does its work, and its
 * answers are lost. PLUGIN: as for loader_decorate. */
struct fault_request {
    char *plugin;
    char *slot;
    unsigned long number;
    int32_t code;
    bool after;
    char text[]; /* of the request; a copy behind it holds the parts */
};
/* For free(); NULL with an error that names the wrong part. The request has to live as long as the process once
 * fault_plugin has got it. */
struct fault_request *fault_parse(const char *text, memories_error **error);

int fault_plugin(struct fault_request *request, memories_error **error);

#endif
