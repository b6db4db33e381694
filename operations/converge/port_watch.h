/*
 * port_watch.h - finds out why a port that a change waits for takes no connection
 *
 * A program that is still starting, one that listens elsewhere and a firewall look alike from here. The node's own
 * sockets tell them apart. A finding is a warning at once, and an error when it has lasted.
 */
#ifndef OPERATIONS_CONVERGE_PORT_WATCH_H
#define OPERATIONS_CONVERGE_PORT_WATCH_H

#include "operations/session/session.h"

#define PORT_LOOK_EVERY_MS 3000
/* The least time for which a port has to be blocked until that is an error. */
#define PORT_BLOCKED_MS 10000

enum port_fault {
    PORT_NO_FAULT, /* none that can be seen */
    PORT_BLOCKED,
    PORT_WRONG_ADDRESS,
    PORT_WRONG_PORT,
    PORT_WRONG_LOCAL_PORT, /* the same on loopback, where debuggers and helpers listen too */
};

struct port_finding {
    enum port_fault fault;
    json_object *socket; /* borrowed from the listeners */
};

/* For a port that has just taken no connection at `address`. awaited: as in docs/sdk/documents.md, "Converge".
 * listeners: of listeners_ask. is_silent: the connection was not refused either. */
struct port_finding port_find_fault(json_object *awaited, const char *address, json_object *listeners, bool is_silent);

/* Begins with zeros. */
struct port_watch {
    int64_t look_ms;   /* the time of the next look */
    char finding[256]; /* the last one, in words */
    bool is_told;
    int64_t since_ms; /* when it was first seen, or its program last was busy */
    int64_t cpu_ms;   /* of that program, at that time */
};

/* For each answer of a wait; awaited may be NULL. has_start_period: the program may listen wherever it likes, since
 * another limit ends the wait. is_untried: its version has not worked yet. Fails if waiting is in vain. */
int port_watch_look(struct port_watch *watch, struct session *session, json_object *resources, json_object *awaited,
                    bool has_start_period, bool is_untried, memories_error **error);

/* For a program of the awaited node that does not run just now: fails if another program of its host has the port. */
int port_refuse_taken(struct session *session, json_object *resources, json_object *awaited, json_object *program,
                      memories_error **error);
/* Warns if a node shares this machine's network, and only another program listens at the ports of its overlapping
 * versions. Nothing reserves those, and that program would pass their health check. Returns whether it has warned. */
bool port_warn_of_foreign(struct session *session, json_object *resources);

/* Whether none of the ports takes a connection from this machine. *is_silent: one does not refuse it either. */
bool ports_are_closed(struct session *session, const char *address, json_object *ports, bool *is_silent);
/* Notes a finding, warns of it, and returns for how long it has been the same. cpu_ms: of its program, or 0. */
int64_t port_watch_note(struct port_watch *watch, struct session *session, const char *text, int64_t cpu_ms);
/* How long a finding has to last until it is an error. */
int64_t port_timeout_ms(const struct session *session, enum port_fault fault);

/* ---- peer_watch.c: finds a firewall between the nodes while a topology waits for them: they try each other's
 * ports ---- */

/* Begins with the time at which the wait does, and zeros. */
struct peer_watch {
    int64_t began_ms;
    struct port_watch port;
    size_t turn;    /* which node tries to connect next */
    int64_t probes; /* so far */
};

/* For each answer of a wait. request: of the topology's slot. peers: of its answer, as in docs/sdk/documents.md,
 * "Converge"; may be NULL. Fails if a port stays blocked. */
int peer_watch_look(struct peer_watch *watch, struct session *session, json_object *request, json_object *peers,
                    memories_error **error);

#endif
