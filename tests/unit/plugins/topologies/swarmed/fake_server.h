/* fake_server.h - the Memories Server in the containers of fake_swarm.h: its port, and its program as engines run it */
#ifndef TESTS_UNIT_FAKE_SERVER_H
#define TESTS_UNIT_FAKE_SERVER_H

#include "tests/unit/plugins/topologies/swarmed/fake_swarm.h"

struct fake_server {
    const char *state;   /* the header Memories-Notes */
    const char *lineage; /* the header Memories-Lineage at its port; or NULL */
    const char *probed;  /* what --probe prints; NULL: the state */
    int orders;          /* of --begin, so far */
    bool is_closed;      /* a firewall is before its port */
    int notes;           /* that it has */
    const char *failure; /* with which its program ends; NULL: it works */
    const char *code;    /* what it prints on standard output then; or NULL */
    bool has_snapshot;
    int executions; /* so far */
};
/* fake_swarm_open sets it. */
extern struct fake_server fake_server;

/* A request to its port. */
struct fake_response fake_server_answer(const struct memories_http_request *request);

/* Whether a request to an engine is about running a program, and the answer to such a one. */
bool fake_server_is_asked(const char *path);
struct fake_response fake_server_execute(const char *path, json_object *body);

#endif
