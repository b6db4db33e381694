/*
 * steering.h - gives a backend of a running HAProxy the servers that it should have
 *
 * It compares them with HAProxy's own figures and remembers nothing, so what has failed is done at the next call. No
 * server is ever deleted, which is not safe in HAProxy 2.6 while requests refer to it: an unused one gets a new
 * address.
 */
#ifndef NODE_INGRESS_STEERING_H
#define NODE_INGRESS_STEERING_H

#include "node/ingress/figures.h"

/* A server that is not `wanted` finishes its requests. A new one gets none before it has passed its check. While the
 * targets `are_held`, only fallbacks are wanted. `has_changed` becomes true if the figures are out of date now. */
int steer(const char *directory, const struct backend *backend, const struct servers *wanted, bool are_held,
          bool *has_changed, struct problem *problem);

/* Whether `steer` can take in all of them. If not, it leaves some out. */
bool steering_has_room(const struct backend *backend, const struct servers *wanted);

/* For a backend whose check is not the route's any more, since HAProxy can't be given another one: its servers work
 * just while those of `model` do. */
int steer_health(const char *directory, const struct backend *backend, const struct backend *model, bool *has_changed,
                 struct problem *problem);

/* Does nothing unless the server is taken out, and has only streams left: HAProxy can't close these alone. */
int steering_close_streams(const char *directory, const struct backend *backend, const struct slot *slot,
                           struct problem *problem);

#endif
