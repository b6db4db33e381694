/*
 * preflight.h - the check before a machine is deleted for a successor (docs/sdk/documents.md, "Before a replacement")
 *
 * It asks three questions: is the attached disk the recorded one, can the successor be created, and can it read the
 * data? A change asks them before it is recorded. The engine's hook repeats the first two for work that was resumed.
 */
#ifndef OPERATIONS_CONVERGE_PREFLIGHT_H
#define OPERATIONS_CONVERGE_PREFLIGHT_H

#include "operations/session/session.h"

/* A design that is not on record yet. All is borrowed. */
struct succession {
    struct blueprint *blueprint;
    json_object *emptied; /* [names] of the nodes that begin without data, or NULL */
    json_object *rebuilt; /* {name: true} of those that get new machines although nothing differs, or NULL */
};

/* The first question. */
int preflight_check_disks(struct session *session, const struct succession *succession, memories_error **error);

/* The second one. After MEMORIES_CAPACITY the provider may choose another image if it is asked again. */
int preflight_check_machines(struct session *session, const struct succession *succession, memories_error **error);

/* The third one. Adds warnings to the blueprint's notes. takes_risk: a change of the operating system is allowed. */
int preflight_check_data(struct session *session, const struct succession *succession, bool takes_risk,
                         memories_error **error);

/* For the engine's `approve`. */
int preflight_approve(struct session *session, const struct plan *plan, memories_error **error);

#endif
