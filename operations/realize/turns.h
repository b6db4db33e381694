/* turns.h - what is done to nodes while the deployment goes on working: to some of them at a time */
#ifndef OPERATIONS_REALIZE_TURNS_H
#define OPERATIONS_REALIZE_TURNS_H

#include "operations/session/session.h"

/* chosen: {node: true} */
typedef int turn_fn(struct session *session, json_object *chosen, memories_error **error);

enum turns_pace {
    TURNS_BEGIN,    /* as many at a time as an update would take, and the next ones when all works again */
    TURNS_GO_ON,    /* the same where others have had their turn, so that all has to work before the first one too */
    TURNS_FOR_SICK, /* for nodes that do not work: as many at a time as can be spared */
};

/* Whether the first of these nodes (array of names) could have their turn. Changes nothing. */
int turns_check(struct session *session, json_object *names, memories_error **error);
/* Each turn passes the gate (operations/converge/gate.h), which also decides the order. */
int turns_take(struct session *session, json_object *names, enum turns_pace pace, turn_fn *take,
               memories_error **error);

#endif
