/*
 * tunnels.h - leads requests to a deployment's nodes through logins (slot `tunnel`)
 *
 * Each node gets one link when it is first asked, which carries all connections to it. One thread serves the links, and
 * is the HTTP client's proxy on the loopback interface. All functions are safe from any thread.
 */
#ifndef OPERATIONS_TUNNEL_TUNNELS_H
#define OPERATIONS_TUNNEL_TUNNELS_H

#include <json-c/json.h>

#include "core/http/http.h"

struct tunnels;

/* Gives the result of the slot for a node and the relay's words, as a new reference. */
typedef json_object *tunnel_command_fn(json_object *node, json_object *words, void *user_data, memories_error **error);

/* The words that run the relay. New reference; NULL: no memory. */
json_object *tunnels_relay_words(void);

/* NULL: no memory. */
struct tunnels *tunnels_new(tunnel_command_fn *command_of, void *user_data);
/* Ends the links. */
void tunnels_free(struct tunnels *tunnels);
/* For http_send; NULL for NULL. */
struct http_router *tunnels_router(struct tunnels *tunnels);

/* From now on requests to these nodes' addresses go through logins. nodes: as topologies get them. redirects: of the
 * spec, or NULL. Returns 0 or non-zero. */
int tunnels_learn(struct tunnels *tunnels, json_object *nodes, json_object *redirects);
/* Requests will follow a login of the provider that is about to begin. The links start beside that one, if they can
 * share its connection. */
void tunnels_expect_requests(struct tunnels *tunnels);
/* The next login to each node asks for its command again. */
void tunnels_forget_commands(struct tunnels *tunnels);
/* If a request to this address has failed for want of a login, and there is still none: why, as a new string. Else
 * NULL, also for NULL arguments. */
char *tunnels_problem(struct tunnels *tunnels, const char *address);

#endif
