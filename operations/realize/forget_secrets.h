/*
 * forget_secrets.h - keys and passwords leave what a cloud tells of its machines, once the nodes have them
 *
 * A cloud's node gets its bootstrap, secrets and all, as something that the service keeps and shows to whoever may look
 * at machines. The provider says of each node whether it does so now (the output "holds_secrets"), so that nothing has
 * to be remembered here: what was cut off, or failed, is done by the next command that finds the deployment working.
 *
 * A node without its keys would be lost, so that the topology has to know that the node has taken them.
 */
#ifndef OPERATIONS_REALIZE_FORGET_SECRETS_H
#define OPERATIONS_REALIZE_FORGET_SECRETS_H

#include "operations/session/session.h"

/* Asks the topology of which nodes this is known, if there are secrets to forget now, or (stopped) when the nodes are
 * off. To be called while the deployment works: it has just converged, or was running and nothing has been changed yet.
 */
void forget_learn(struct session *session, bool stopped);

/* Has the provider forget the secrets of these nodes, which run, or (stopped) are switched off. What fails is told, and
 * is not a failure of the work. */
void forget_secrets(struct session *session, bool stopped);

#endif
