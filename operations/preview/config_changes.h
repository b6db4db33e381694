/*
 * config_changes.h - what differs between two configurations, in the words of the user's file
 *
 * A "design" below is an object with the members "config", "secrets" and "spec", such as a deployment's record.
 */
#ifndef OPERATIONS_PREVIEW_CONFIG_CHANGES_H
#define OPERATIONS_PREVIEW_CONFIG_CHANGES_H

#include "operations/session/session.h"

/* The lines of differences.h for two designs: "workload.command[1]". A new value of a secret changes the keys that
 * refer to it. reveals: values that may be secrets are shown; never those of `secret:NAME`. New reference. */
json_object *config_changes(const struct session *session, json_object *before, json_object *after, bool reveals,
                            memories_error **error);

/* Whether nodes that stay, or services, get something else to run. A new value of a secret counts. */
bool config_changes_programs(json_object *before, json_object *after);

/* Works on the details of a plan (plan_details.h), so that people are told of each change once, and in the words of
 * their file: marks lines as "repeated", and rewrites the texts of effects. 0 or MEMORIES_NO_MEMORY. */
int config_changes_relate(json_object *details);

/* The configuration, in which a mark replaces each reference to a secret with a new value. So a comparison finds these
 * keys without seeing any value. New reference; NULL without memory. */
json_object *config_changes_mark_secrets(json_object *config, json_object *old_values, json_object *new_values);

/* Whether two designs or records ask the agent for something else. -1 without memory. */
int config_changes_care(const struct session *session, json_object *before, json_object *after);

#endif
