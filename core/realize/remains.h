/* remains.h - tells what may be left of a resource that is given up */
#ifndef CORE_REALIZE_REMAINS_H
#define CORE_REALIZE_REMAINS_H

#include "core/session/session.h"

/* An entry of "forgotten" (MEMORIES_FORGET) for a recorded resource. reason: why it was not deleted. New reference;
 * NULL without memory. */
json_object *remains_of(const struct session *session, json_object *resource, const char *reason);

#endif
