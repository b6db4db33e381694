/* new_design.h - designs an update of a deployment: which nodes join, leave or are replaced */
#ifndef OPERATIONS_CHANGE_NEW_DESIGN_H
#define OPERATIONS_CHANGE_NEW_DESIGN_H

#include "operations/change/update.h"
#include "operations/converge/copies.h"

/* What an update makes of a deployment, before it is on record. */
struct redesign {
    struct session *session;
    struct update update;
    struct blueprint blueprint;
    json_object *unchecked;  /* the next PENDING_UNCHECKED, or NULL */
    json_object *membership; /* of the record, afterwards */
    json_object *lost;       /* names of nodes that are replaced and lose their data, or NULL */
    json_object *losses;     /* [{"node", "reason"}]: what the topology says is lost with the nodes that leave */
    json_object *listed;     /* names of the nodes that the topology counts as members now, or NULL */
    json_object *kept;       /* the addresses that DNS still names (operations/blueprint/kept.h), or NULL */
    json_object *repaired;   /* {key: [input]} of the update's drift, or NULL */
    struct copies_risk risk;
    bool is_abandoned; /* all nodes are replaced and lose their data */
    bool revokes;      /* nodes leave, and their certificates can be revoked */
};

void redesign_clear(struct redesign *redesign);

/* Whether the installed versions design the whole deployment, and not only what the command is about. */
bool redesign_is_new(const struct redesign *redesign);

/* Fills in the blueprint and the membership. It may be called again, after a change of `update`. */
int redesign_with_members(struct redesign *redesign, memories_error **error);

/* All nodes lose their data, so they begin like those of a first deployment. */
int redesign_abandoned(struct redesign *redesign, memories_error **error);

/* How many nodes the choices have. */
size_t redesign_count_nodes(json_object *choices);

/* How many nodes both choices have. */
size_t redesign_count_staying(json_object *before, json_object *after);

#endif
