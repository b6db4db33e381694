/*
 * former.h - the return to the last configuration that worked, after a failed update
 *
 * That configuration is kept, with the values of its secrets, when another one replaces it on record.
 */
#ifndef CORE_API_FORMER_H
#define CORE_API_FORMER_H

#include "core/api/session.h"

/* To be called before `config` and `secrets` ({name: value}, or NULL) are recorded: keeps the present ones if they are
 * different, and the deployment works with them. */
int former_keep(struct session *session, json_object *config, json_object *secrets, memories_error **error);

/* What the record said when an update began. */
struct former {
    int64_t generation;
    bool was_running;
    json_object *config, *secrets; /* owned */
};
struct former former_note(const struct session *session);
void former_clear(struct former *former);
#define AUTO_FORMER __attribute__((cleanup(former_clear)))

/* Whether an update with these flags, which has failed with `problem`, is to be rolled back. */
bool former_is_due(struct session *session, const struct former *former, uint32_t flags, const memories_error *problem);

/* After a failed update: brings the deployment back to what it was when it last worked, unless that loses data. *error
 * stays the update's error; what became of the return is added to it. */
void former_restore(struct session *session, memories_error **error);

#endif
