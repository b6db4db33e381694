/* base.h - shared by the supervisor and its client: names and errors */
#ifndef LOCAL_NODE_BASE_H
#define LOCAL_NODE_BASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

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

/* Fill `error` (may be NULL) and return its code. */
int32_t node_fail(struct node_error *error, int32_t code, const char *format, ...) PRINTF_LIKE(3, 4);
/* The same for a failed system call: code and cause come from `number`, an errno value. */
int32_t node_fail_errno(struct node_error *error, int number, const char *format, ...) PRINTF_LIKE(3, 4);
void node_cause(struct node_error *error, const char *format, ...) PRINTF_LIKE(2, 3);
void node_hint(struct node_error *error, const char *format, ...) PRINTF_LIKE(2, 3);

/* Writes to a file in place, for /proc and cgroups. */
int node_write_file(int directory, const char *path, const char *content);

#endif
