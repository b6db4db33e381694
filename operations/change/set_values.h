/*
 * set_values.h - the values that --set has given, so that an update can say when a file drops them
 *
 * The record has them as PENDING_SET_VALUES: {path: fingerprint of the value}. An entry only counts while the recorded
 * configuration has that value, so it is right after a rollback too.
 */
#ifndef OPERATIONS_CHANGE_SET_VALUES_H
#define OPERATIONS_CHANGE_SET_VALUES_H

#include "operations/config/config.h"
#include "operations/session/session.h"

struct set_values {
    json_object *entries; /* to be recorded */
    json_object *notes;   /* a warning for each value that is dropped */
};
void set_values_clear(struct set_values *values);
#define AUTO_SET_VALUES __attribute__((cleanup(set_values_clear)))

/* wanted: the whole configuration that `config` means. The session of a new deployment has no record. */
int set_values_follow(const struct session *session, const memories_config *config, json_object *wanted,
                      struct set_values *values, memories_error **error);

/* Adds the entries to the changes of a record. values: NULL keeps the recorded ones. 0 or MEMORIES_NO_MEMORY. */
int set_values_put(const struct set_values *values, json_object *changes, json_object *record);

#endif
