/* supervisor.h - the life of a node from its first service's start to its last process' end */
#ifndef LOCAL_NODE_SUPERVISOR_H
#define LOCAL_NODE_SUPERVISOR_H

#include <json-c/json.h>
#include <stdbool.h>

#include "plugins/providers/local/node/accounts.h"
#include "plugins/providers/local/node/cgroup.h"
#include "plugins/providers/local/node/definition.h"

/* The launcher's preparations. All members are borrowed. */
struct supervisor_setup {
    const char *path; /* the node's directory, without symbolic links */
    int directory;
    int lock;       /* the node's lock file, see record.h */
    int64_t run_ms; /* when the start began */
    const struct node_definition *definition;
    const struct accounts *accounts;
    const struct cgroup_meters *meters;
    json_object *notes; /* list of texts: what is not possible on this machine */
    pid_t host_pid;     /* this process as the host sees it */
    int guard;          /* the node stops when this connection ends; -1: none */
};

struct supervisor;

/* Opens logs and control socket, and starts the services without a delay. After a failure nothing of the node runs. */
struct supervisor *supervisor_start(const struct supervisor_setup *setup, struct problem *error);
/* Runs the node until it is told to stop and all of its processes have ended; releases the supervisor. */
void supervisor_run(struct supervisor *supervisor);

/* ---- commands.c: which commands of a node's bootstrap have run ----
 *
 * Two files in the node's directory tell it. NODE_COMMANDS_FILE lists the commands that have succeeded, in their order;
 * a list is run from the first command that differs from it. NODE_SET_UP_MARK exists when the node has been set up
 * once: a later failure is one of an update, and leaves a node that is worth keeping. A node of an earlier version has
 * only the mark, which then stands for all commands of its definition. */

/* `directory` is the node's; `commands` is an array, or NULL. Functions that write return 0, or -1 with errno. */

bool commands_node_is_set_up(int directory);
int commands_note_set_up(int directory);

/* How many of `commands`, from the first on, need not run. */
size_t commands_count_done(int directory, json_object *commands);
/* Whether the node is set up, and none has to run. */
bool commands_are_done(int directory, json_object *commands);
/* Records that the first `count` of them have succeeded, and forgets all others. */
int commands_note_done(int directory, json_object *commands, size_t count);

/* To be called before the definition with `commands` is replaced by one with others. */
int commands_prepare_change(int directory, json_object *commands);

#endif
