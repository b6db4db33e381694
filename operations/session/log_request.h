/* log_request.h - which log lines plugins are asked for, see docs/sdk/documents.md */
#ifndef OPERATIONS_SESSION_LOG_REQUEST_H
#define OPERATIONS_SESSION_LOG_REQUEST_H

#include <stdint.h>

#include <json-c/json.h>

struct log_request {
    const char *node; /* NULL: all nodes */
    uint32_t lines;   /* the last lines of each log, this many; 0: all */
    bool follow;
    bool console;               /* the nodes' serial consoles in place of their logs */
    bool brief;                 /* of a console, only the lines that tell best why its node does not work */
    bool timestamps;            /* each line begins with its time; only then the members below have a meaning */
    const char *service;        /* NULL: all services */
    bool one_task;              /* of `service`, only the task that tells best why it does not work */
    int64_t since_ms, until_ms; /* 0: no limit */
};

/* Adds the members to the request of a slot, except the node. 0 or MEMORIES_NO_MEMORY. */
int log_request_write(const struct log_request *wanted, json_object *request);

#endif
