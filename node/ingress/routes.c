/* routes.c - compares the routes of different settings, see proxy.h */
#include "node/ingress/proxy.h"

#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/text.h"

static bool is_within(const char *path, const char *prefix)
{
    return text_begins_with(path, prefix) && (!path[strlen(prefix)] || path[strlen(prefix)] == '/');
}

const struct ingress_route *route_find_by_name(const struct settings *settings, const char *name, const char *path)
{
    const struct ingress_route *best = NULL;
    array_each(settings->routes, settings->route_count, route)
        if (text_is_among(name, route->names, route->name_count) && is_within(path, route->path) &&
            (!best || strlen(route->path) > strlen(best->path)))
            best = route;
    return best;
}

static const struct ingress_route *find_by_host(const struct settings *settings, const char *host, const char *path)
{
    char wildcard[GATEWAY_NAME_BYTES_MAX + 1];
    snprintf(wildcard, sizeof wildcard, "*%s", strchrnul(host, '.'));
    return route_find_by_name(settings, sites_find_name(&settings->sites, host) ? host : wildcard, path);
}

static bool have_same_target(const struct ingress_route *one, const struct ingress_route *other)
{
    return one->target_count && other->target_count && one->targets->endpoint.port == other->targets->endpoint.port &&
           !strcmp(one->targets->endpoint.host, other->targets->endpoint.host);
}

/* Of a site that was split, the part that has kept the target is right for all names: it has served them so far. */
static const struct ingress_route *find_site(const struct settings *settings, const struct ingress_route *other)
{
    const struct ingress_route *first = NULL;
    for (size_t i = 0; i < other->name_count; i++) {
        const struct ingress_route *route = find_by_host(settings, other->names[i], other->path);
        if (route && have_same_target(route, other))
            return route;
        if (!first)
            first = route;
    }
    return first;
}

const struct ingress_route *route_find_counterpart(const struct settings *settings, const struct ingress_route *other)
{
    if (route_is_site(other))
        return find_site(settings, other);
    for (size_t i = 0; i < settings->route_count; i++)
        if (settings->routes[i].id == other->id)
            return &settings->routes[i];
    return NULL;
}

bool routes_check_alike(const struct ingress_route *one, const struct ingress_route *other)
{
    if (!one->check || !other->check)
        return one->check == other->check;
    return !strcmp(one->check, other->check) && !strcmp(one->check_host, other->check_host) &&
           one->primary_check_port == other->primary_check_port;
}

bool route_remember(const struct ingress_route *route, struct arena *arena, struct ingress_route *copy)
{
    const char **names = arena_take(arena, route->name_count + 1, sizeof *names);
    struct target *first = arena_take(arena, 1, sizeof *first);
    if (!names || !first)
        return false;
    *copy = (struct ingress_route){ .id = route->id,
                                    .names = names,
                                    .name_count = route->name_count,
                                    .targets = first,
                                    .primary_check_port = route->primary_check_port };
    if (route->target_count)
        first[copy->target_count++] = route->targets[0];
    for (size_t i = 0; i < route->name_count; i++)
        if (!arena_keep(arena, route->names[i], &names[i]))
            return false;
    return arena_keep(arena, route->path, &copy->path) && arena_keep(arena, route->check, &copy->check) &&
           arena_keep(arena, route->check_host, &copy->check_host);
}
