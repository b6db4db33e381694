/*
 * export.h - recorded configurations for people to read, and references to their secrets
 *
 * In an exported configuration `secret:ID/FINGERPRINT` stands in place of each value that may be a secret. It means
 * this value of deployment ID, wherever it stands in a configuration, so lines of the file can be added, moved and
 * removed. The fingerprints are made with the store's key and tell others nothing about the values.
 */
#ifndef OPERATIONS_API_EXPORT_H
#define OPERATIONS_API_EXPORT_H

#include <json-c/json.h>

#include "operations/config/config.h"
#include "operations/context/context.h"

/* Replaces such references by their values. MEMORIES_INVALID names all references whose value is not on record. */
int export_fill(memories_context *context, memories_config *config, memories_error **error);

/* Prepares a record for a store with another key, so that the references to its configuration go on working. */
int export_keep_references(struct store *from, struct store *to, json_object *record, memories_error **error);

/* The whole configuration that `config`, from memories_config_recorded or elsewhere, means for the deployment of this
 * record. New reference; NULL with an error. */
json_object *export_settle(memories_context *context, memories_config *config, json_object *record,
                           memories_error **error);

#endif
