/* revive.h - restarts nodes whose programs hang: a part of memories_heal and memories_restart */
#ifndef OPERATIONS_REALIZE_REVIVE_H
#define OPERATIONS_REALIZE_REVIVE_H

#include "operations/session/session.h"

/* Switches a node off and on again if its program is halted, or has not answered for some seconds although it was
 * started long ago. The node's data stay. This is done only if the provider knows the programs: otherwise a node that
 * can't be reached from here may well be working. */
int session_revive(struct session *session, memories_error **error);

/* The same for what belongs to no node, such as a load balancer, if its provider says that it hangs. */
int session_revive_others(struct session *session, memories_error **error);

/* Before a healing replaces nodes (an array of names): restarts the others whose programs are halted, since their votes
 * may be needed. Unlike session_revive, this also sees the programs of a node's own systemd. */
int session_revive_halted(struct session *session, json_object *replaced, memories_error **error);

#endif
