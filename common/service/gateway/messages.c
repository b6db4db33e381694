/* messages.c - passes HAProxy's messages on, see haproxy.h */
#include "common/service/gateway/haproxy.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

void *messages_pass_on(void *context)
{
    struct messages *messages = context;
    char piece[PIPE_BUF];
    for (ssize_t count; (count = TEMP_FAILURE_RETRY(read(messages->from, piece, sizeof piece))) > 0;)
        if (!messages->are_dropped)
            fwrite(piece, 1, (size_t)count, stderr);
    return NULL;
}

int messages_open(struct messages *messages, void *(*reader)(void *messages), struct problem *problem)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC))
        return FAIL(problem, "can't open a pipe: %m");
    messages->from = ends[0];
    messages->to = ends[1];
    messages->is_open = !(errno = pthread_create(&messages->thread, NULL, reader, messages));
    if (messages->is_open)
        return 0;
    FAIL(problem, "can't start a thread: %m");
    close(messages->from);
    close(messages->to);
    return problem->status;
}

void messages_close(struct messages *messages)
{
    if (!messages->is_open)
        return;
    close(messages->to);
    pthread_join(messages->thread, NULL);
    close(messages->from);
    messages->is_open = false;
}
