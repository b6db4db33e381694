/* remains.h - tells what may be left of a resource that is given up */
#ifndef OPERATIONS_REALIZE_REMAINS_H
#define OPERATIONS_REALIZE_REMAINS_H

#include "operations/session/session.h"

/* An entry of "forgotten" (MEMORIES_FORGET) for a recorded resource. reason: why it was not deleted. New reference;
 * NULL without memory. */
json_object *remains_of(const struct session *session, json_object *resource, const char *reason);

#endif
