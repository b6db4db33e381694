/* update.h - how a deployment is to be changed */
#ifndef OPERATIONS_CHANGE_UPDATE_H
#define OPERATIONS_CHANGE_UPDATE_H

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
    json_object *losses;           /* [{"node", "reason"}]: what is known to be lost with them, or NULL; borrowed */
    bool forgets;                  /* those that can't be deleted are given up: MEMORIES_FORGET */
    const char *force_new_cluster; /* see memories_heal */
    uint32_t roll_back;            /* MEMORIES_ROLL_BACK, MEMORIES_ROLL_BACK_UNHEALTHY, or 0 */
    const char *failure;           /* if this change rolls an update back: why that has failed; else NULL */
    json_object *restoring;        /* PENDING_RESTORING for prepared data that come with it, or NULL; borrowed */
    json_object *detail;           /* for the audit trail; the caller owns it; NULL: the configuration */
};

#endif
