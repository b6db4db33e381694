/*
 * last_good.h - the last configuration with which a deployment has worked
 *
 * It is kept as a release (releases.h) when another one replaces it on record. Until that one works, the record has
 * PENDING_UNTRIED:
 *
 *     "roll_back"     when a failure is rolled back: one of the two texts below, or null
 *     "failure"       why the update has failed that this configuration takes back, or null
 *     "new_programs"  true if the nodes get something else to run
 */
#ifndef OPERATIONS_CHANGE_LAST_GOOD_H
#define OPERATIONS_CHANGE_LAST_GOOD_H

#include "operations/change/update.h"

#define AFTER_ANY_FAILURE "always"
#define IF_UNHEALTHY "unhealthy"

/* To be called before the `changes` of this update and its blueprint are recorded. Keeps the present configuration if
 * the deployment has worked with it, and it differs from the new one, be it only in a secret or in what the spec has
 * pinned. Adds to the changes their origin, that they have not worked yet, and whether a failure is to be rolled back.
 * So this holds for whoever finishes the update. */
int last_good_replace(struct session *session, const struct update *update, const struct blueprint *blueprint,
                      json_object *changes, memories_error **error);

/* The provider's choices with which the deployment has last worked, if `update` goes back to them, or the recorded ones
 * have not worked yet: a machine type that was refused must not stay as an earlier choice. New reference, or NULL. */
int last_good_proven_choices(struct session *session, const struct update *update, json_object **choices,
                             memories_error **error);

/* The spec with which the deployment has last worked. New reference; NULL: it never has. */
int last_good_proven_spec(struct session *session, json_object **spec, memories_error **error);

/* Whether a roll-back would bring another configuration than the recorded one. */
bool last_good_differs(struct session *session);

#endif
