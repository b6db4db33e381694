/*
 * accounts.h - the accounts of a node's services, and what belongs to them
 *
 * The rules are those of a cloud's node (sdk/kit/machine/accounts.h). Two things differ. The state directory
 * is closed to the accounts, so the node has its directories a second time, in NODE_OPEN_DIRECTORY. And no account is
 * created on this machine: those that it lacks are added to the node's /etc/passwd and /etc/group. Both are mounts that
 * only the node's processes see.
 */
#ifndef LOCAL_NODE_ACCOUNTS_H
#define LOCAL_NODE_ACCOUNTS_H

#include <sys/types.h>

#include "plugins/providers/local/node/definition.h"

/* HOME of the commands and of `memories exec` in a node with accounts. In the data directory an account could leave
 * files that root's programs run, such as .bashrc. */
#define ACCOUNTS_ROOT_HOME NODE_OPEN_DIRECTORY "/root"

struct account {
    const char *name; /* borrowed from the definition */
    uid_t uid;
    gid_t gid;
    bool is_added; /* this machine does not have it */
    bool has_low_ports;
    bool is_apart; /* it is not in the group */
};

struct accounts {
    struct account *items; /* in the order of their first services, but those that are apart come last */
    size_t count;
    size_t sharing; /* how many are not apart */
    gid_t group;    /* that these are in */
    bool has_low_port;
    const struct node_definition *definition;
};

/* In the supervisor, before it starts anything: finds the accounts, and makes the mounts. `path` is the node's
 * directory. It does nothing if all services are root's. `accounts` has to be cleared after a failure too. */
int32_t accounts_furnish(struct accounts *accounts, const struct node_definition *definition, const char *path,
                         struct problem *error);
void accounts_clear(struct accounts *accounts);

/* NULL if `name` is. */
const struct account *accounts_find(const struct accounts *accounts, const char *name);

/* Gives the accounts the data, and the closed files of the configuration. No service may run meanwhile. After a failure
 * it goes on with the other files. */
int32_t accounts_give_files(const struct accounts *accounts, struct problem *error);

/* In a child of the supervisor: gives up root's rights for good. 0, or -1 with errno. */
int accounts_become(const struct accounts *accounts, const struct account *account);

#endif
