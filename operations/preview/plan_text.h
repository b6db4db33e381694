/* plan_text.h - a plan as a document for the caller */
#ifndef OPERATIONS_PREVIEW_PLAN_TEXT_H
#define OPERATIONS_PREVIEW_PLAN_TEXT_H

#include "operations/session/session.h"

/* The plan that leads from the recorded resources (array, with their present states; NULL: none) to the
 * blueprint, as memories_plan returns it. New string. */
char *session_plan_text(struct session *session, const struct blueprint *blueprint, json_object *recorded,
                        memories_error **error);

#endif
