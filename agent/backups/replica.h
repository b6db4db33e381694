/*
 * replica.h - deploys a backup on this machine, cut off from all that its original works with
 *
 * The replica has the original's programs, data and secrets. If it could, it would send the same mails and take jobs
 * from the same queues.
 */
#ifndef AGENT_BACKUPS_REPLICA_H
#define AGENT_BACKUPS_REPLICA_H

#include <json-c/json.h>
#include <stdbool.h>

#include <memories/memories.h>

struct replica {
    const char *path;
    const char *archived;     /* the deployment whose archive `path` is; NULL for a file */
    const char *passphrase;   /* or NULL */
    const char *isolation;    /* NULL: the one that replica_isolation chooses */
    memories_context *opener; /* has the team's keys, and the same memories.key; NULL: the one that deploys it */

    char *why;          /* after a failure: its reason, without secrets; NULL: no memory */
    char *output;       /* and what its programs have written; or NULL */
    bool has_only_data; /* the copy runs none of the application */
};

/* Returns whether it works. Whatever was created stays, also after a failure. */
bool replica_deploy(struct replica *replica, memories_context *context);
void replica_clear(struct replica *replica);

/* original: the document of memories_config_json. NULL: as that says. */
const char *replica_isolation(json_object *original);

#endif
