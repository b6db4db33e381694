/* unattended.h - tells when a configuration asks for something that needs an agent, and none runs */
#ifndef CORE_STATUS_UNATTENDED_H
#define CORE_STATUS_UNATTENDED_H

#include "core/session/session.h"

/* Adds this to the warnings of a status. */
int unattended_report(const struct session *session, json_object *status, memories_error **error);

/* Sends it as a note, unless the same held before a change. before: the record at that time, of which the members
 * "config" and "spec" count; NULL: the deployment is new. */
void unattended_say(struct session *session, json_object *before);

#endif
