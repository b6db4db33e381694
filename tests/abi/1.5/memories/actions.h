/*
 * memories/actions.h - the verbs that a deployment's topology adds, such as a switchover
 *
 * A program includes memories/memories.h, which includes this file and describes the rules for all functions.
 * Everything here exists since 1.3.
 */
#ifndef MEMORIES_ACTIONS_H
#define MEMORIES_ACTIONS_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

/* {"deployment_id", "actions": {name: {"summary", "changes", "schema": the JSON Schema of its arguments}}}, and
 * "pending": the name of one that has begun and not ended. Asks no provider and no node. The caller frees it with
 * memories_free. */
MEMORIES_API char *memories_actions(memories_context *context, const char *id, memories_error **error);

/* For memories_action: the values are strings as a person has typed them. Where the schema takes no string, or also
 * what YAML makes of the string, that is used. */
#define MEMORIES_ACTION_FROM_TEXT 1u

/* Runs an action to its end. arguments: a JSON object, or NULL. Returns {"deployment_id", "action", "result": the
 * topology's}, which the caller frees with memories_free. A wrong name or argument is MEMORIES_INVALID, and changes
 * nothing.
 *
 * An action that "changes" holds the lease. After a crash, memories_cancel or the context's time limit the deployment
 * is "interrupted", and memories_resume finishes the action. Any other failure ends it, and leaves the status as it
 * was. */
MEMORIES_API char *memories_action(memories_context *context, const char *id, const char *name, const char *arguments,
                                   uint32_t flags, memories_error **error);

MEMORIES_END_DECLS

#endif
