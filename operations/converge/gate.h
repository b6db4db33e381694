/*
 * gate.h - no node of a cluster is restarted or replaced unless the others can bear it
 *
 * The gate looks at the deployment as it is, not at what the present command has done. So it also holds for the first
 * node of a command, and for one that goes on where another was interrupted. It guards two majorities: of the members
 * that vote, and of those among them that work. If the topology tells of no votes, all members count. Without
 * session_has_turns the gate is open.
 */
#ifndef OPERATIONS_CONVERGE_GATE_H
#define OPERATIONS_CONVERGE_GATE_H

#include "operations/session/session.h"

/* Which of the members that do not work are waited for as long as new ones. */
enum gate_patience {
    GATE_FOR_STARTING,
    GATE_FOR_BOOTING, /* also those of whose programs nothing is known */
    GATE_FOR_RUNNING, /* all that run: the caller may just have restarted them */
};

struct gate {
    json_object *waiting; /* the names of the nodes that are still to be taken, in the order that is preferred */
    size_t at_once;       /* at most so many in one turn; 0: as many as can be spared */
    enum gate_patience patience;
};

/* *turn: {node: true} of those whose turn it is, the ones that do not work first. Waits while a member that is needed
 * may come back, and else fails with MEMORIES_CONFLICT and `is_from_gate`. Changes nothing, and may be called while the
 * engine runs. New reference. */
int gate_next_turn(struct session *session, const struct gate *gate, json_object **turn, memories_error **error);

/* The decision itself, by the members of a status: {node: true}, empty if none can be spared. is_settled: a majority
 * that is not seen has had the time for an election. New reference; NULL without memory. */
json_object *gate_choose(const struct gate *gate, json_object *members, bool is_settled);

#endif
