/*
 * update_check.h - what a topology says of an update before it is recorded
 *
 * The resources tell what happens to nodes. What happens inside of a cluster only its topology knows: that a setting
 * can't be changed, or that a service leaves its data behind.
 */
#ifndef OPERATIONS_CHANGE_UPDATE_CHECK_H
#define OPERATIONS_CHANGE_UPDATE_CHECK_H

#include "operations/blueprint/blueprint.h"
#include "operations/session/session.h"

/* Asks a topology that checks updates, and fails if it refuses this one. The answer becomes blueprint->check. What the
 * recorded spec lacks in "pinned" is added to the session's copy of the record. */
int update_check_ask(struct session *session, struct blueprint *blueprint, memories_error **error);

/* Fails if the answer names data that are left behind. */
int update_check_refuse_losses(json_object *check, memories_error **error);

/* Tells the answer as events. */
void update_check_say(struct session *session, json_object *check);

#endif
