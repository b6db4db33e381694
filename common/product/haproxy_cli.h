/* haproxy_cli.h - commands to a running HAProxy, and its statistics (its "Management Guide", section 9)
 *
 * For the node gateway, and for the load balancer of the provider local. */
#ifndef COMMON_PRODUCT_HAPROXY_CLI_H
#define COMMON_PRODUCT_HAPROXY_CLI_H

#include "common/base/buffer.h"

struct haproxy_request {
    const char *directory, *socket;
    const char *commands; /* without the newline at their end */
    int timeout_s;        /* the longest silence */
    bool is_for_master;   /* a master process waits for further commands until this side is closed */
    bool was_sent;        /* a result */
};

/* Adds all that comes until HAProxy closes the connection to `answer`. Returns 0 or an errno value: EAGAIN after the
 * timeout. */
int haproxy_ask(struct haproxy_request *request, struct buffer *answer);

/* Columns of `show stat`. Their places never change. */
enum stat_column {
    STAT_PROXY = 0,
    STAT_SERVER = 1,
    STAT_QUEUED = 2,
    STAT_SESSIONS = 4,
    STAT_STATUS = 17,
    STAT_TYPE = 32,
    STAT_CHECK = 36,
    STAT_CHECK_CODE = 37,
    STAT_ADDRESS = 73,
    STAT_COLUMNS
};

/* Takes the next row of that table apart, and moves *table behind it. False at the end. */
bool haproxy_next_row(char **table, char *cells[STAT_COLUMNS]);

#endif
