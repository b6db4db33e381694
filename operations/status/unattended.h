/* unattended.h - tells a person how a deployment is looked after, and when it needs an agent and has none */
#ifndef OPERATIONS_STATUS_UNATTENDED_H
#define OPERATIONS_STATUS_UNATTENDED_H

#include "operations/session/session.h"

/* Adds the agent's warnings to a status, or that none runs; and "last_backup" if backups are asked for. */
int unattended_report(const struct session *session, json_object *status, memories_error **error);

/* Sends a note if a change ends backups or notifications, and one that no agent runs, unless that held before too.
 * before: the record at that time, of which the members "config" and "spec" count; NULL: the deployment is new. */
void unattended_say(struct session *session, json_object *before);

#endif
