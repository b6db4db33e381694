/*
 * pending.h - the work that a deployment's record has pending
 *
 * Work is on record before it begins, so whoever gets the lease next finishes it. It stands in the record's
 * "membership", beside the nodes' past (operations/change/membership.h).
 */
#ifndef OPERATIONS_RECORD_PENDING_H
#define OPERATIONS_RECORD_PENDING_H

#include <json-c/json.h>

#include <memories/memories.h>

enum pending {
    PENDING_REPLACING,   /* [names] of nodes to be deleted and created again (operations/realize/release.h) */
    PENDING_SURVIVOR,    /* the name of the node with which a new cluster begins, as memories_heal has it */
    PENDING_ABANDONED,   /* true: all nodes are replaced and lose their data, so none of them can take over */
    PENDING_FORGETTING,  /* [names] of nodes, or true for all resources: see operations/realize/forget_resources.h */
    PENDING_FORGOTTEN,   /* [{"key", "message", …}] of what was given up: to be told until the next change */
    PENDING_HELD,        /* true: the workload holds its files still for a backup (operations/backup/hooks.h) */
    PENDING_FAILURE,     /* {"status", …}: a backup returns to "failed" (operations/backup/after_failure.h) */
    PENDING_RESTORING,   /* {"phase", …}, see operations/backup/restore.h */
    PENDING_RESTORED,    /* what the last restore got from an archive: to be reported until the next change */
    PENDING_TAKEOVER,    /* a token: take the archive over; false: never unasked (operations/archiver/archiver.h) */
    PENDING_RESTART,     /* {"service", "nodes", …}, see operations/realize/restarts.h */
    PENDING_UNTRIED,     /* {"roll_back", …}: the configuration has not worked yet (operations/change/last_good.h) */
    PENDING_ROLLED_BACK, /* why the last update was rolled back: to be told until the next one */
    PENDING_UNDONE,      /* why a restore was rolled back, until a user is told (operations/backup/restore.h) */
    PENDING_UNCHECKED,   /* since when no node has confirmed the record (operations/converge/older_state.h) */
    PENDING_SOURCES,     /* files that the next update reads if they have changed (operations/packing/packing.h) */
    PENDING_SHIPPED,     /* the reverse: goes when the nodes may lack their shipments (operations/realize/ship.h) */
    PENDING_ARRIVED,     /* true: nodes have got a shipment that has a stand-in (operations/realize/ship.h) */
    PENDING_TOOLS,       /* {tool and range: version} that a node has chosen for builds (operations/realize/ship.h) */
    PENDING_ACTION,      /* {"name", "sealed": the order, encrypted}, see operations/realize/action.h */
    PENDING_MOVE,        /* {"verb", …}: it may be in shared state too, so no work begins (pending_refuse_moving) */
    PENDING_REFERENCES,  /* {fingerprint in an earlier store: that in this one}, see operations/api/export.h */
    PENDING_REBUILDING,  /* {key: generation} of machines to be replaced, whose nodes keep their data disks */
    PENDING_GROWING,     /* {node: sizes} whose file systems have to follow their disks (operations/converge/run.h) */
    PENDING_RETIRING,    /* [names] of nodes with the files of a removed shipment (operations/realize/retire.h) */
    PENDING_PROGRAMS,    /* whether an update replaces the nodes' own programs (operations/node/own_programs.h) */
    PENDING_SOFTWARE,    /* the versions that made the design, see operations/record/software.h */
    PENDING_MIGRATION,   /* {"phase", "from", "to", …}, see operations/record/migration.h */
    PENDING_SET_VALUES,  /* {path: fingerprint} of what --set has given, see operations/change/set_values.h */
    PENDING_ORIGIN, /* {"number", …}: to be kept with the configuration as a release (operations/change/releases.h) */
};

/* NULL: nothing of this kind is pending. Borrowed. */
json_object *pending_get(json_object *record, enum pending work);

/* Adds the work to `changes` of the record, which may be the record itself. value: taken over; NULL: the work is done.
 * This function and the next two return 0 or MEMORIES_NO_MEMORY. */
int pending_put(json_object *changes, json_object *record, enum pending work, json_object *value);
/* For changes with the "membership" of a new design: adds the work that goes on under it. */
int pending_carry_over(json_object *changes, json_object *record);
/* The nodes that are replaced are deleted: removes the work that ends with them. */
int pending_end_replacement(json_object *changes, json_object *record);

/* NULL: no action is pending. */
const char *pending_action_name(json_object *record);
/* Whether a restore is in this phase. */
bool pending_is_restoring(json_object *record, const char *phase);
/* Whether the configuration that has not worked yet gives nodes other programs: new ones, or former ones again. */
bool pending_changes_programs(json_object *record);
/* Whether nodes take turns for a restart. */
bool pending_restarts_nodes(json_object *record);
/* MEMORIES_CONFLICT if a push or pull of this record was interrupted. */
int pending_refuse_moving(json_object *record, memories_error **error);

#endif
