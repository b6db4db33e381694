/*
 * arguments.h - brings the arguments of a tool into the form that its description asks for
 *
 * Models and their clients send numbers and objects as strings, and "" for nothing. What has one meaning is converted.
 * All else is passed on as it is, for the tool to refuse. docs/server/mcp.md lists the forms.
 */
#ifndef SERVER_MCP_ARGUMENTS_H
#define SERVER_MCP_ARGUMENTS_H

#include "common/service/json/json_value.h"

/* `arguments` is valid JSON, or empty; `description` is that of a tool. Adds one valid value to `normal`. */
void arguments_normalize(struct buffer *normal, struct json_span arguments, const char *description);

#endif
