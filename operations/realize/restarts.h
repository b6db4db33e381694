/*
 * restarts.h - the restart that is on record, and the turns that the nodes take for it
 *
 * A restart is on record until it is done, so that whoever finishes interrupted work finishes this too. It is
 * PENDING_RESTART, with these members:
 *
 *   service  the service that is restarted; without it whole nodes are switched off and on again
 *   at       when the restart of a service was asked for
 *   nodes    the names of the nodes whose turn is yet to come; without it the topology does the work
 *   begun    true when a node has had its turn
 */
#ifndef OPERATIONS_REALIZE_RESTARTS_H
#define OPERATIONS_REALIZE_RESTARTS_H

#include "operations/session/session.h"

/* Gives the nodes that are left their turns. Does nothing unless pending_restarts_nodes. */
int restarts_take_turns(struct session *session, memories_error **error);

#endif
