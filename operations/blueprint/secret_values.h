/*
 * secret_values.h - the values of the secrets that a configuration refers to ("secret:db-password")
 *
 * Configuration and spec contain only the references. Values replace them when the provider makes resources of the
 * spec, and when a topology works on its nodes. The values are recorded encrypted, as core/base/secret.h says.
 */
#ifndef OPERATIONS_BLUEPRINT_SECRET_VALUES_H
#define OPERATIONS_BLUEPRINT_SECRET_VALUES_H

#include <json-c/json.h>

#include <memories/memories.h>

/* The values to be used from now on. texts: all texts of the configuration that may be secrets; given: by the caller,
 * null for a new random value; recorded: the present values, which stay. New reference; NULL with an error. */
json_object *secret_values_settle(json_object *texts, json_object *given, json_object *recorded,
                                  memories_error **error);

/* Gives `values` a secret of `source`, in both forms. 0 or MEMORIES_NO_MEMORY. */
int secret_values_copy(json_object *values, json_object *source, const char *name);
/* The same for each secret of `source` that `values` lacks. */
int secret_values_add_missing(json_object *values, json_object *source);
/* Whether a secret has the same value in both, for files too. */
bool secret_values_agree(json_object *values, json_object *others, const char *name);

/* A copy of the spec with the values in place of the references. Those that are not the user's, such as
 * "secret:token/first", stand in `values` under the whole reference. New reference; NULL without memory. */
json_object *secret_values_put(json_object *spec, json_object *values);

/* Refuses a spec that has a secret in a place which can't take its value. */
int secret_values_check(json_object *spec, json_object *values, memories_error **error);

/* The value as the nodes have it; if they have it in both forms, that of variables. Borrowed; NULL: there is none. */
const char *secret_values_get(json_object *spec, json_object *values, const char *name);

#endif
