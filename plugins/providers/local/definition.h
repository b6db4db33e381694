/*
 * definition.h - node.json, the definition of a node: what its supervisor runs, and the provider's own record of the
 * node
 *
 * docs/internals/local-node.md describes the supervisor's part. The provider adds "inputs" (without the bootstrap, with
 * the network's addresses) and, in the bootstrap, the files that it writes before each start. A file with a secret
 * contains a reference only.
 */
#ifndef LOCAL_DEFINITION_H
#define LOCAL_DEFINITION_H

#include <json-c/json.h>

#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/local.h"
#include "plugins/providers/local/problem.h"

/* Makes the definition for a create or update operation. `hosts`: names and addresses of the network, or NULL. */
json_object *definition_make(const struct local *local, const struct memories_operation *operation,
                             struct problem *problem);
/* Replaces the names in a definition by the network's present ones. */
int32_t definition_set_hosts(const struct local *local, json_object *definition, struct problem *problem);
/* Gives the present names to the running nodes, too. */
int32_t definition_renew_hosts(const struct local *local, struct problem *problem);

json_object *definition_read(const struct local *local, const char *node, struct problem *problem);

/* The first step of a deletion: renames node.json to removed.json. From then on a node that has lost some of its data
 * does not look like a stopped node, and a supervisor that is still starting ends because it finds no definition.
 * removed.json tells this and later tries which parts of the network belong to the node. */
int32_t definition_retire(const struct local *local, const char *node, struct problem *problem);
json_object *definition_read_retired(const struct local *local, const char *node, struct problem *problem);
/* Whether only node.json is missing or damaged, while the node's data exist and no deletion has begun. */
bool definition_is_replaceable(const struct local *local, const char *node);

/* Writes the node's directories, its bootstrap's files and node.json. *changed: a file differs from the former one.
 * A node that runs keeps its secrets: call it again after the stop. */
int32_t definition_write(const struct local *local, struct memories_call *call, json_object *definition, bool *changed,
                         struct problem *problem);

/* True when both run the same programs: other differences need no restart. */
bool definition_runs_alike(json_object *a, json_object *b);

/* Gets the node's connection to the network. False: the node has no network namespace. The plug points into the
 * definition. */
bool definition_plug(json_object *definition, struct fabric_plug *plug);

/* The longest that one of its services may take to stop. */
uint32_t definition_stop_timeout_ms(json_object *definition);

/* True when a file of a bootstrap may have this path: %c/…, %d/…, %l/…, without "..". Pure. */
bool definition_file_allowed(const char *path);

/* ---- bootstrap_files.c: the files that a node's bootstrap names, in the node's directory ---- */

/* Both bootstraps have their specifiers replaced. */
struct bootstrap_files {
    struct memories_call *call;
    const char *directory; /* the node's */
    json_object *wanted;
    json_object *former; /* NULL: there is none */
    bool is_in_use;      /* the node goes on running if the contents stay: such files are left alone */
    bool is_running;     /* new secrets wait for its stop: a program could read a new key with its former certificate */
};

/* Whether a service of the bootstrap does not run as root. */
bool bootstrap_has_accounts(json_object *bootstrap);

/* Writes the wanted files. Deletes those that only the former bootstrap has, unless a program has changed them.
 * *changed is set if a file differs from the former one. */
int32_t bootstrap_files_write(const struct bootstrap_files *files, bool *changed, struct problem *problem);

/* ---- setup.c: how far a running node is with its bootstrap, at its first start and after an update ---- */

/* MEMORIES_STATE_PENDING, _READY, or _BROKEN with the reason in `problem`. A node that was set up once is not broken by
 * a later failure, since it would be replaced for that: the failure is among the states of its programs. */
uint32_t setup_state(const char *directory, json_object *definition, struct problem *problem);

/* To be called before a definition is replaced by one that needs a restart. former: NULL if it is not known. */
int32_t setup_prepare_change(const char *directory, json_object *former, json_object *wanted, struct problem *problem);
/* Whether that was called since the node's last start. */
bool setup_is_outdated(const char *directory);

#endif
