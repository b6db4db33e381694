/* base.h - shared by the supervisor and its client: names and small helpers */
#ifndef LOCAL_NODE_BASE_H
#define LOCAL_NODE_BASE_H

#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>
#include <sys/un.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/node_client.h"

/* Names within a node's directory. */
#define NODE_DEFINITION_FILE "node.json"
#define NODE_LOCK_FILE "lock"
#define NODE_SOCKET_FILE "control.sock"
#define NODE_SET_UP_MARK "run/commands-done"
#define NODE_COMMANDS_FILE "run/commands.json"
#define NODE_OUTDATED_MARK "run/outdated"
#define NODE_METRICS_FILE "metrics"

/* Documents are written on one line, because pipe and socket carry one document a line. */
#define NODE_JSON_FLAGS (JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE)

/* Every process of a node has this environment variable; its value is the node's directory. */
#define NODE_MARK "MEMORIES_NODE"

/* Functions for many nodes work on so many at once, which bounds the descriptors in use. */
#define NODES_AT_ONCE 64
/* How many of them have failed. */
size_t node_jobs_failed(const struct node_job *nodes, size_t count);

/* The address of a socket in an open directory. It goes by /proc, because it can have 107 bytes only. */
struct sockaddr_un node_socket_address(int directory, const char *name);
/* Leaves the terminal, standard output and the working directory, which would prevent its file system from being
 * unmounted. */
void node_detach(void);

/* How a process has ended, by its status from wait(2): "exit 1", "signal 9". It lasts as SHORT_TEXT does. */
#define STATUS_TEXT(status)                                              \
    (WIFSIGNALED(status) ? SHORT_TEXT(32, "signal %d", WTERMSIG(status)) \
                         : SHORT_TEXT(32, "exit %d", WEXITSTATUS(status)))

/* Writes to a file in place, for /proc and cgroups. */
int node_write_file(int directory, const char *path, const char *content);

/* ---- search_path.c: the search path for a node's programs: the provider checks them, the supervisor starts
 * them ---- */

/* Where Debian keeps system programs; a user's PATH often lacks the sbin directories. */
#define NODE_SYSTEM_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* That directory, the absolute ones of PATH, and NODE_SYSTEM_PATH, each once. The caller's (free); NULL: no memory. */
char *node_search_path(void);

#endif
