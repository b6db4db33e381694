/*
 * care_change.h - an update of nothing but the keys healing, backup and notify, and of their secrets
 *
 * It only changes the record. So it restarts nothing, even where another update would bring a newer image or setup,
 * and it works while nodes are lost or can't be reached.
 */
#ifndef OPERATIONS_CHANGE_CARE_CHANGE_H
#define OPERATIONS_CHANGE_CARE_CHANGE_H

#include "operations/change/update.h"

/* Designs the update if it is one of these, and then sets blueprint->only_care. The caller clears the blueprint. */
int care_change_design(struct session *session, const struct update *update, struct blueprint *blueprint,
                       memories_error **error);

/* Puts that design on record, as a new release. */
int care_change_record(struct session *session, const struct update *update, const struct blueprint *blueprint,
                       memories_error **error);

#endif
