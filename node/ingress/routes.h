/*
 * routes.h - finds the route that has taken the place of one of other settings
 *
 * An older HAProxy goes on sorting its clients' requests by the routes that it was started with. Meanwhile sites may
 * have changed their order, gained and lost names, or been split and joined.
 */
#ifndef NODE_INGRESS_ROUTES_H
#define NODE_INGRESS_ROUTES_H

#include "node/ingress/settings.h"

/* The route of `settings` that takes the requests of `other`, or NULL. */
const struct ingress_route *route_find_counterpart(const struct settings *settings, const struct ingress_route *other);

bool routes_check_alike(const struct ingress_route *one, const struct ingress_route *other);

/* Copies as much as these two functions need. False if memory runs out. */
bool route_remember(const struct ingress_route *route, struct arena *arena, struct ingress_route *copy);

/* The route of a site's name, which may be a wildcard, with the longest path that `path` is or lies below; or NULL. */
const struct ingress_route *route_find_by_name(const struct settings *settings, const char *name, const char *path);

#endif
