/* version_changes.h - what a plan reports about the defaults, and about the versions of memories and the plugins */
#ifndef OPERATIONS_PREVIEW_VERSION_CHANGES_H
#define OPERATIONS_PREVIEW_VERSION_CHANGES_H

#include "operations/config/rules.h"
#include "operations/session/session.h"

/* Adds "defaults", "software_changes" and "replaced_programs" to a plan, see memories-plan(1). 0 or
 * MEMORIES_NO_MEMORY. */
int version_changes_add(const struct session *session, const struct blueprint *blueprint, json_object *plan);

/* Whether the two defaults differ in a rule that concerns this design. */
bool version_changes_matter(const struct session *session, const struct blueprint *blueprint, enum defaults one,
                            enum defaults other);

#endif
