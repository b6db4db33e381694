/*
 * placeholder.h - makes HAProxy hold requests while no server works
 *
 * HAProxy refuses a request at once if a backend has no server, but queues it if all servers are busy. So each backend
 * has a last fallback, the placeholder, which takes one request at a time and is busy for ever: this process sends it a
 * request without an end, and is also the server that never answers it. The first real server that passes its check
 * takes the queue, and `timeout queue` limits the wait.
 */
#ifndef NODE_INGRESS_PLACEHOLDER_H
#define NODE_INGRESS_PLACEHOLDER_H

#include "common/base/buffer.h"
#include "node/ingress/servers.h"

/* At first all zero. */
struct placeholders {
    struct placeholder {
        int client, server; /* both ends of the request */
    } items[INGRESS_ROUTES_MAX * MODE_ENTRY];
    size_t count;
    int64_t fed_ms;
};

/* For HAProxy's file: a section that is there once, the lines in each backend, and the section behind that. */
void placeholder_write_common(struct buffer *text);
void placeholder_write_rules(struct buffer *text);
void placeholder_write_frontend(struct buffer *text, enum mode mode, unsigned id);

/* Sends the endless requests to the HAProxy that has just started in this directory with these settings. */
int placeholders_occupy(struct placeholders *placeholders, const char *directory, const struct settings *settings,
                        struct problem *problem);

/* Keeps the requests from timing out, if it is called every few seconds. Fails if one has ended. */
int placeholders_feed(struct placeholders *placeholders, struct problem *problem);

void placeholders_clear(struct placeholders *placeholders);

#endif
