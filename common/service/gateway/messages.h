/*
 * messages.h - passes HAProxy's messages on to this process's standard error, until it is told to stop
 *
 * At each orderly stop HAProxy warns of every section of its file, and it can only be made quiet altogether.
 */
#ifndef COMMON_SERVICE_GATEWAY_MESSAGES_H
#define COMMON_SERVICE_GATEWAY_MESSAGES_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

#include "common/service/support/problem.h"

/* At first all zero. */
struct messages {
    int from, to; /* the ends of a pipe; HAProxy writes to the second */
    atomic_bool are_dropped;
    bool is_open;
    pthread_t thread;
};

int messages_open(struct messages *messages, struct problem *problem);

/* Waits for the last one, so HAProxy must have ended. */
void messages_close(struct messages *messages);

#endif
