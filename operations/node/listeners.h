/* listeners.h - the TCP sockets that listen on a node, which is asked by a login */
#ifndef OPERATIONS_NODE_LISTENERS_H
#define OPERATIONS_NODE_LISTENERS_H

#include "operations/session/session.h"

/* In place of a service's name: a process of the node that does not tell its service. */
#define LISTENERS_UNNAMED "-"

/* {"sockets": [{"service", "address", "port", "queued"}], "cpu_ms": {service: the CPU time of its processes}}.
 * "service" is null for a socket of another program on the same host; "queued" counts the connections that have arrived
 * and are not accepted yet. "in_containers" may list those in the networks of containers, each with "in_container". New
 * reference; NULL if the node can't be asked. */
json_object *listeners_ask(struct session *session, json_object *resources, const char *node);

/* The same from the output of listeners.sh, which is changed. Lines of another form are skipped. */
json_object *listeners_parse(char *output);

/* ---- reach.c: which TCP ports of other machines a node reaches, which it is asked by a login ---- */

/* The node tries each of the ports at each of the addresses. {address: {"ports": [those that took no connection]}},
 * without the addresses where all did. New reference; NULL if the node can't be asked. */
json_object *reach_ask(struct session *session, json_object *resources, const char *node, json_object *addresses,
                       json_object *ports);

#endif
