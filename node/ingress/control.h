/* control.h - the socket on which the node's other programs tell the gateway to hold, drain or serve, a line each way
 */
#ifndef NODE_INGRESS_CONTROL_H
#define NODE_INGRESS_CONTROL_H

#include <poll.h>

#include "node/ingress/phase.h"
#include "node/ingress/proxy.h"

#define CONTROL_CLIENTS_MAX 16
#define CONTROL_POLLED_MAX (1 + CONTROL_CLIENTS_MAX)

enum pending_answer { PENDING_NOTHING, PENDING_PHASE, PENDING_HELD, PENDING_WORKING, PENDING_RETIRED, PENDING_OPEN };

/* At first all zero, but for `listener`, which is -1. */
struct control {
    const char *path;
    int listener;
    struct control_client {
        int fd;
        char line[16];
        size_t length;
        bool holds;
        enum pending_answer pending; /* the next line is not read before this answer is sent */
        unsigned port;               /* of the targets that the command is about */
        int64_t asked_ms;
        int64_t quiet_since_ms; /* since when nothing has been open at the targets; or 0 */
    } clients[CONTROL_CLIENTS_MAX];
    size_t client_count;
};

int control_open(struct control *control, const char *path, struct problem *problem);
void control_close(struct control *control);

/* Returns how many descriptors it has listed. */
size_t control_list_polled(const struct control *control, struct pollfd polled[CONTROL_POLLED_MAX]);

/* Takes new clients and their commands. Returns whether anything has happened. */
bool control_read(struct control *control, struct phase *phase);

bool control_holds(const struct control *control);

/* After the proxy has followed the commands: gives the answers that are due. Returns whether an answer is still
 * pending. */
bool control_answer(struct control *control, const struct phase *phase, const struct proxy *proxy);

#endif
