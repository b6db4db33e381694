/*
 * releases.h - the configurations with which a deployment has worked, and where each came from
 *
 * A release is {"config", "secrets", "spec", "choices", "origin"}. The present one is the record itself, as soon as the
 * deployment has worked with it; the store keeps it when another configuration replaces it (last_good.h). Its origin,
 * PENDING_ORIGIN of the record, has no secrets:
 *
 *     "number"        one more than that of the last release, so an update that never works uses none up
 *     "at", "actor"   when it was asked for, and by whom
 *     "reason"        "deploy", "recover", "update" or "rollback"
 *     "restores"      of a roll-back: the number of the release that it has brought back
 *     "changes"       [{"input", "text"}]: the first keys that differ from the last release; "more_changes": how many
 *                     are left out
 *     "git"           {"commit", "dirty"} of the application's directory when it was packed, if known
 *     "scaled"        true if the numbers of nodes were changed since
 *
 * Scaling and healing make no release: they change the present one.
 */
#ifndef OPERATIONS_CHANGE_RELEASES_H
#define OPERATIONS_CHANGE_RELEASES_H

#include "operations/change/update.h"

/* Whether a design (operations/preview/config_changes.c) has the configuration, secrets and pins of a release or
 * record. */
bool releases_are_same(json_object *release, json_object *design);
int64_t releases_number(json_object *release);

/* The recorded configuration in the form of a release, whether it has worked or not. New reference. */
json_object *releases_recorded(struct store *store, json_object *record, memories_error **error);
/* The last release: the recorded one, or else the last that was kept. *release: a new reference; NULL: there is none.
 */
int releases_last(const struct session *session, json_object **release, memories_error **error);

/* Gives the record of a new deployment its origin, if there is a commit to keep. 0 or MEMORIES_NO_MEMORY. */
int releases_put_first_origin(const struct session *session, json_object *record);

/* The origin of the design that `update` is about to record. New reference. */
json_object *releases_next_origin(const struct session *session, const struct update *update, json_object *design,
                                  memories_error **error);

/* The answer of memories_releases. New reference. */
json_object *releases_list(struct store *store, json_object *record, memories_error **error);
/* Adds "current_release", the origin of the last release, to a status. */
int releases_report(const struct session *session, json_object *status, memories_error **error);

#endif
