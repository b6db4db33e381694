/* child.h - finds and starts the programs of a node */
#ifndef LOCAL_NODE_CHILD_H
#define LOCAL_NODE_CHILD_H

#include <sys/types.h>

#include "plugins/providers/local/node/accounts.h"

/* Settings for all programs of a node. */
struct child_setup {
    const char *mark;                /* the node's directory, without symbolic links; borrowed */
    char *home;                      /* its data directory: HOME and working directory */
    int home_directory;              /* the same as a descriptor */
    const struct accounts *accounts; /* borrowed; may be NULL if no program gets a user */
};

/* In the node's mounts. `directory` is the node's, and `path` its path. */
int32_t child_setup_init(struct child_setup *setup, const struct node_definition *definition, int directory,
                         const char *path, struct problem *error);
void child_setup_clear(struct child_setup *setup);

/* The path of a program: `name` itself if it has a slash, else the first executable of this name in the search path.
 * NULL with the reason in `error`, which begins with `what`. A `search_path` of NULL means no memory. */
char *child_find_program(const char *search_path, const char *name, const char *what, struct problem *error);

/* The environment of a program: the mark, PATH, HOME, LANG, with a `user` USER and LOGNAME, then its own variables,
 * which may replace all but the mark. Ended by NULL; NULL: no memory. */
char **child_environment(const struct child_setup *setup, const char *search_path, const char *user, char *const *own);

/*
 * Starts a program in a new session with `output` as its standard output and error; it is killed when this process
 * dies. `environment` comes on top of what every child gets. `user`: its account, or NULL. Returns when the program is
 * being executed: -1 with the reason in `error` when it can't.
 */
pid_t child_start(const struct child_setup *setup, char *const *command, char *const *environment, const char *user,
                  int output, const char *what, struct problem *error);

#endif
