/*
 * replica.h - deploys a backup on this machine, cut off from all that its original works with
 *
 * The replica has the original's programs, data and secrets. If it could, it would send the same mails and take jobs
 * from the same queues.
 */
#ifndef AGENT_BACKUPS_REPLICA_H
#define AGENT_BACKUPS_REPLICA_H

#include <json-c/json.h>
#include <stdatomic.h>

#include <memories/memories.h>

#include "agent/base/settings.h"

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

/* ---- sandbox.c: the state directory in which proofs are made, one at a time ----
 *
 * It is STATE_DIR/agent-proof, and exists only during a proof. No agent looks after what is deployed there, the user's
 * commands don't show it, and it can't join the user's deployments. */

/* When the agent starts: begins to remove what a killed one has left. */
void sandbox_start(const struct settings *settings);
/* Waits for that. */
void sandbox_stop(void);

/* false: somebody else has it. */
bool sandbox_reserve(void);
void sandbox_release(void);

struct sandbox;

/* For the one who has reserved it. It has the key of the agent's state directory, which opens the secrets of backups
 * that are not sealed. The calls of its context are cancelled from *is_ending on. NULL: *why is a new string with the
 * reason, or NULL without memory. */
struct sandbox *sandbox_open(const struct settings *settings, const atomic_bool *is_ending, char **why);
memories_context *sandbox_context(const struct sandbox *sandbox);
/* Deletes all that was deployed, and the directory. If that fails, an incident of the agent begins. */
void sandbox_close(struct sandbox *sandbox);

#endif
