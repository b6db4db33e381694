/* update.h - how a deployment is to be changed */
#ifndef OPERATIONS_CHANGE_UPDATE_H
#define OPERATIONS_CHANGE_UPDATE_H

#include "operations/blueprint/blueprint.h"
#include "operations/change/set_values.h"
#include "operations/session/session.h"

struct update {
    enum reason reason;
    json_object *config;         /* borrowed; not checked yet */
    json_object *secrets;        /* as in struct memories_config; borrowed */
    json_object *former_secrets; /* {name: value}, used in place of the recorded ones; or NULL; borrowed */
    json_object *former_spec; /* used in place of the recorded spec, which tells the services that run as root; or NULL;
                                 borrowed */
    json_object *former_choices;   /* those of the configuration that comes back, or NULL; borrowed */
    int64_t restores;              /* the number of the release that comes back, or 0 */
    const char *file;              /* where the configuration comes from, for errors; NULL: from the record */
    json_object *replaced;         /* names of nodes to be replaced, or NULL; borrowed */
    json_object *rebuilt;          /* {name: true} of nodes that get new machines, and keep their data disks; or NULL */
    json_object *adopted;          /* {node: the disk that it adopts}; or NULL */
    json_object *renewed;          /* [names] of nodes that get the configured image, or NULL; borrowed */
    json_object *drift;            /* what is to be repaired (operations/status/outside_changes.h), or NULL; borrowed */
    json_object *losses;           /* [{"node", "reason"}]: what is known to be lost with them, or NULL; borrowed */
    bool forgets;                  /* those that can't be deleted are given up: MEMORIES_FORGET */
    bool is_rebuild;               /* MEMORIES_REBUILD: refused if the design has nothing to rebuild */
    const char *force_new_cluster; /* see memories_heal */
    uint32_t roll_back;            /* MEMORIES_ROLL_BACK, MEMORIES_ROLL_BACK_UNHEALTHY, or 0 */
    uint32_t takeover;             /* MEMORIES_TAKE_OVER_ARCHIVE, or 0 */
    const char *failure;           /* if this change rolls an update back: why that has failed; else NULL */
    json_object *restoring;        /* PENDING_RESTORING for prepared data that come with it, or NULL; borrowed */
    json_object *detail;           /* for the audit trail; the caller owns it; NULL: the configuration */
    const struct set_values *set_values; /* NULL: the recorded ones stay */
};

/* ---- update_check.c: what a topology says of an update before it is recorded ----
 *
 * The resources tell what happens to nodes. What happens inside of a cluster only its topology knows: that a setting
 * can't be changed, or that a service leaves its data behind. */

/* Asks a topology that checks updates, and fails if it refuses this one. The answer becomes blueprint->check. What the
 * recorded spec lacks in "pinned" is added to the session's copy of the record. */
int update_check_ask(struct session *session, struct blueprint *blueprint, memories_error **error);

/* Fails if the answer names data that are left behind. */
int update_check_refuse_losses(json_object *check, memories_error **error);

/* Tells the answer as events. */
void update_check_say(struct session *session, json_object *check);

/* ---- care_change.c: an update of nothing but the keys healing, backup and notify, and of their secrets ----
 *
 * It only changes the record. So it restarts nothing, even where another update would bring a newer image or setup,
 * and it works while nodes are lost or can't be reached. */

/* Designs the update if it is one of these, and then sets blueprint->only_care. The caller clears the blueprint. */
int care_change_design(struct session *session, const struct update *update, struct blueprint *blueprint,
                       memories_error **error);

/* Puts that design on record, as a new release. */
int care_change_record(struct session *session, const struct update *update, const struct blueprint *blueprint,
                       memories_error **error);

#endif
