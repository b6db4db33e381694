/* messages.h - a pipe for what HAProxy writes, and a thread that reads it */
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

/* The reader is the thread. It returns at the end of the pipe. */
int messages_open(struct messages *messages, void *(*reader)(void *messages), struct problem *problem);

/* A reader that copies them to standard error, unless they `are_dropped`. At each orderly stop HAProxy warns of every
 * section of its file, and it can only be made quiet altogether. */
void *messages_pass_on(void *messages);

/* Waits for the last one, so HAProxy must have ended. */
void messages_close(struct messages *messages);

#endif
