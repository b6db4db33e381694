/*
 * forget_resources.h - MEMORIES_FORGET: what can't be deleted is named, and removed from the record
 *
 * The order to do so is on record (PENDING_FORGETTING), and so is what was given up (PENDING_FORGOTTEN).
 */
#ifndef OPERATIONS_REALIZE_FORGET_RESOURCES_H
#define OPERATIONS_REALIZE_FORGET_RESOURCES_H

#include "operations/session/session.h"

/* Checks the flags of a call that knows MEMORIES_FORGET, and begins it. */
int forget_begin_change(memories_context *context, uint32_t flags, memories_error **error);
/* As session_find. If the flags or the record say that something is given up, the session is one of session_salvage. */
struct session *forget_find_session(memories_context *context, const char *id, uint32_t flags, memories_error **error);

/* Whether the deletion of the deployment gives up what it can't delete. */
bool forget_is_for_all(const struct session *session);
/* Takes the step `deletion`, and then deletes or gives up all that it has left. */
int forget_all(struct session *session, session_step *deletion, memories_error **error);
/* Deletes or gives up the recorded resources that are not among `remaining`. */
int forget_others(struct session *session, json_object *remaining, memories_error **error);

#endif
