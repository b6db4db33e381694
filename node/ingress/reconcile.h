/*
 * reconcile.h - gives a backend of a running HAProxy the servers that it should have
 *
 * Each call compares the wanted servers with HAProxy's statistics and remembers nothing, so what has failed is done at
 * the next call. No server is ever deleted, which is not safe in HAProxy 2.6 while requests refer to it: an unused one
 * gets a new address.
 */
#ifndef NODE_INGRESS_RECONCILE_H
#define NODE_INGRESS_RECONCILE_H

#include "node/ingress/stats.h"

/* A server that is not `wanted` finishes its requests. A new one gets none before it has passed its check. While the
 * targets `are_held`, only fallbacks are wanted. `has_changed` becomes true if the statistics are out of date now. */
int reconcile_servers(const char *directory, const struct backend *backend, const struct servers *wanted, bool are_held,
                      bool *has_changed, struct problem *problem);

/* The same for a route's entry. It gets the wanted targets that work in the route's `checked` backend. */
int reconcile_entry(const char *directory, const struct backend *entry, const struct backend *checked,
                    const struct servers *wanted, bool are_held, bool *has_changed, struct problem *problem);

/* Whether reconcile_servers has a slot for each wanted server. If not, it leaves some out. */
bool backend_has_slots(const struct backend *backend, const struct servers *wanted);

/* For a backend whose check is not the route's any more, since HAProxy can't be given another one: its servers work
 * just while those of `model` do. */
int reconcile_health(const char *directory, const struct backend *backend, const struct backend *model,
                     bool *has_changed, struct problem *problem);

/* Does nothing unless the server is taken out, and has only streams left: HAProxy can't close these alone. */
int backend_close_streams(const char *directory, const struct backend *backend, const struct slot *slot,
                          struct problem *problem);

#endif
