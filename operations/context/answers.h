/*
 * answers.h - holds the answers of plugins to their schemas
 *
 * Readers ignore members that they don't know, so a typing error in an answer would go unnoticed. What is found here
 * fails no call, because released plugins have to go on working.
 */
#ifndef OPERATIONS_CONTEXT_ANSWERS_H
#define OPERATIONS_CONTEXT_ANSWERS_H

#include "core/loader/call.h"

/* The first few things that are wrong with an answer, as [{"text", "is_misspelt"}]. slot: or "outputs", for those of a
 * node. request: may be NULL. New reference; NULL without memory. Any thread may call it. */
json_object *answers_review(uint32_t kind, const char *slot, json_object *request, json_object *answer);

/* Logs them as warnings: the `review` of struct plugin. */
void answers_warn(const struct plugin *plugin, const struct call_environment *environment, const char *slot,
                  json_object *request, json_object *answer);

#endif
