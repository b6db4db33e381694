/*
 * service_restart.h - one service is restarted, and the others are left alone
 *
 * Services that a topology runs on the nodes it restarts itself, in `converge`. Those of the nodes' own bootstraps the
 * provider restarts, one node after the other. What is asked for is on record until that is done, so that whoever
 * finishes interrupted work finishes this too: membership.restart, {"service": name, "at": when it was asked for}, and
 * for the second kind "nodes": [names of those whose turn is yet to come].
 */
#ifndef CORE_API_SERVICE_RESTART_H
#define CORE_API_SERVICE_RESTART_H

#include "core/api/session.h"

/* Puts it on record, or refuses: a topology or a provider that can't, a service that there is not. */
int service_restart_record(struct session *session, const char *service, memories_error **error);
/* Whether what is on record is of the second kind. */
bool service_restart_is_on_nodes(const struct session *session);
/* Then does it on the nodes that are left. */
int service_restart_on_nodes(struct session *session, memories_error **error);
/* If the restart of a topology's service is on record, adds it to a request of converge. */
int service_restart_ask(const struct session *session, json_object *request);
/* Converge is done: adds to the changes of the record that the topology is asked for nothing any more. */
int service_restart_end(const struct session *session, json_object *changes);

#endif
