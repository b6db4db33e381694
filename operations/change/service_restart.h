/*
 * service_restart.h - one service is restarted, and the others are left alone
 *
 * Services that a topology runs on the nodes it restarts itself, in `converge`. Those of the nodes' own bootstraps the
 * provider restarts, one node after the other. Both kinds are on record until they are done, see
 * operations/realize/restarts.h.
 */
#ifndef OPERATIONS_CHANGE_SERVICE_RESTART_H
#define OPERATIONS_CHANGE_SERVICE_RESTART_H

#include "operations/session/session.h"

/* Puts it on record, or refuses: a topology or a provider that can't, a service that there is not. */
int service_restart_record(struct session *session, const char *service, memories_error **error);

#endif
