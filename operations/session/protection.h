/* protection.h - the key `protect`, which refuses `delete` and each loss of data */
#ifndef OPERATIONS_SESSION_PROTECTION_H
#define OPERATIONS_SESSION_PROTECTION_H

#include "operations/session/session.h"

#define PROTECT_KEY "protect"

/* Whether a configuration of the session's topology and provider has the protection. */
bool protection_is_in(const struct session *session, json_object *config);

/* MEMORIES_CONFLICT if the recorded configuration has the protection. what: "its deletion", for the message. */
int protection_refuse(const struct session *session, const char *what, memories_error **error);

/* The same if `flags` has MEMORIES_ALLOW_DATA_LOSS. */
int protection_refuse_consent(const struct session *session, uint32_t flags, memories_error **error);

/* Adds to each hint that suggests --allow-data-loss, which may be a plugin's, that the protection has to end first. */
void protection_amend_hints(const struct session *session, memories_error **error);

/* Gives `config` the protection of the recorded configuration, or its lack. 0 or MEMORIES_NO_MEMORY. */
int protection_keep(const struct session *session, json_object *config);

#endif
