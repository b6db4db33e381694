/*
 * control.h - the supervisor's control socket
 *
 * A client sends one JSON object a line, {"command": "status"}, {"command": "stop"} or {"command": "restart",
 * "service": NAME}, and gets one a line. Only the node's own user and root may connect. A client that reads no answers
 * or sends nothing does not delay the others.
 */
#ifndef LOCAL_NODE_CONTROL_H
#define LOCAL_NODE_CONTROL_H

#include <json-c/json.h>
#include <poll.h>
#include <stddef.h>
#include <stdint.h>

#include "common/base/buffer.h"
#include "plugins/providers/local/node/node_client.h"

#define CONTROL_CLIENTS_MAX 16
#define CONTROL_LINE_MAX 1024

struct control_client {
    int fd; /* -1: free */
    int64_t since_ms;
    char line[CONTROL_LINE_MAX];
    size_t length;
    struct buffer answer; /* the part that is not sent yet */
};

struct control {
    int listener;
    struct control_client clients[CONTROL_CLIENTS_MAX];
};

/* Answers one request with a JSON text that is freed afterwards; NULL: no memory. request: NULL where it was no JSON.
 */
typedef char *control_fn(void *context, json_object *request);

int32_t control_open(struct control *control, int directory, const char *path, struct problem *error);
void control_close(struct control *control, int directory);

/* Fills at most 1 + CONTROL_CLIENTS_MAX descriptors to wait for; returns how many. */
size_t control_poll(const struct control *control, struct pollfd *polled);
/* Reads and writes as much as is possible without waiting. */
void control_run(struct control *control, control_fn *answer, void *context);

#endif
