/* proxy.c - puts settings in force, and looks after the generations; see proxy.h */
#include "node/ingress/proxy.h"

#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/program/sockets.h"
#include "common/service/support/failure.h"
#include "node/ingress/log.h"
#include "node/ingress/routes.h"
#include "node/ingress/site_rules.h"
#include "node/ingress/steering.h"

int proxy_init(struct proxy *proxy, const char *address, const char *proxy_from, struct problem *problem)
{
    struct rlimit open_files;
    *proxy = (struct proxy){ .address = address, .names.fd = -1 };
    if (!haproxy_find_program(proxy->program))
        return FAIL(problem, "--ingress needs HAProxy: apt-get install haproxy");
    if (getrlimit(RLIMIT_NOFILE, &open_files) || open_files.rlim_max < INGRESS_OPEN_FILES_MIN)
        return FAIL(problem, "the gateway needs %d open files: raise the limit (ulimit -Hn)", INGRESS_OPEN_FILES_MIN);
    proxy->blueprint =
        (struct blueprint){ .settings = &proxy->settings, .proxy_from = proxy_from, .open_files = open_files.rlim_max };
    return 0;
}

static struct generation *newest(const struct proxy *proxy)
{
    return proxy->generation_count ? proxy->generations[proxy->generation_count - 1] : NULL;
}

static void end_generation(struct proxy *proxy, size_t index)
{
    generation_end(proxy->generations[index]);
    for (proxy->generation_count--; index < proxy->generation_count; index++)
        proxy->generations[index] = proxy->generations[index + 1];
}

/* Closes the listeners of the ports that the other settings have not. HAProxy may still have them too. */
static void close_listeners(const struct blueprint *blueprint, const struct settings *other)
{
    for (size_t i = 0; i < blueprint->settings->port_count; i++) {
        if (blueprint->listeners[i] < 0 || settings_find_port(other, blueprint->settings->ports[i]))
            continue;
        shutdown(blueprint->listeners[i], SHUT_RDWR);
        close(blueprint->listeners[i]);
    }
}

/* Those that are not reached stay -1. */
static int open_listeners(const struct proxy *proxy, struct blueprint *blueprint, struct problem *problem)
{
    for (size_t i = 0; i < INGRESS_PORTS_MAX; i++)
        blueprint->listeners[i] = -1;
    for (size_t i = 0; i < blueprint->settings->port_count; i++) {
        long port = blueprint->settings->ports[i];
        const unsigned *former = settings_find_port(&proxy->settings, (unsigned)port);
        if (former)
            blueprint->listeners[i] = proxy->blueprint.listeners[former - proxy->settings.ports];
        else if (socket_listen(proxy->address, &port, &blueprint->listeners[i], problem))
            return FAIL(problem, "can't listen on port %ld: %m", port);
    }
    return 0;
}

static int find_shape(const struct blueprint *blueprint, uint64_t *shape, struct problem *problem)
{
    AUTO_BUFFER struct buffer text = { 0 };
    ingress_write_configuration(&text, blueprint, NULL);
    site_rules_write_routes(&text, blueprint->settings);
    buffer_add_string(&text, blueprint->settings->sites.default_pair);
    buffer_add_string(&text, blueprint->settings->fallback_authority);
    for (size_t i = 0; i < blueprint->settings->route_count; i++)
        buffer_add_string(&text, blueprint->settings->routes[i].certificate);
    *shape = fnv1a_64(FNV1A_64_START, text.data, text.length);
    return text.failed ? problem_no_memory(problem) : 0;
}

static int find_wanted(const struct proxy *proxy, const struct settings *settings, struct arena *arena,
                       struct servers wanted[INGRESS_ROUTES_MAX], struct problem *problem)
{
    for (size_t i = 0; i < settings->route_count; i++)
        if (!servers_of_route(&settings->routes[i], &proxy->names, arena, &wanted[i]))
            return problem_no_memory(problem);
    return 0;
}

/* The working servers are those that work in this backend, which may be NULL. They are not in order. */
static int line_up(const struct servers *wanted, const struct backend *backend, struct arena *arena,
                   struct lineup *lineup, struct problem *problem)
{
    struct servers *servers = &lineup->working;
    *lineup = (struct lineup){ .wanted = *wanted };
    if (backend && !(servers->items = arena_take(arena, backend->slot_count + 1, sizeof *servers->items)))
        return problem_no_memory(problem);
    for (size_t i = 0; backend && i < backend->slot_count; i++)
        if (backend->slots[i].state == SLOT_WORKING && servers_find(wanted, &backend->slots[i].server))
            servers->items[servers->count++] = backend->slots[i].server;
    return 0;
}

/* The route's backend in the newest generation. NULL if there is none, or if that has another check. */
static const struct backend *find_checked_alike(const struct proxy *proxy, const struct ingress_route *route)
{
    const struct ingress_route *former = route_find_counterpart(&proxy->settings, route);
    if (!former || !newest(proxy) || !routes_check_alike(former, route))
        return NULL;
    return figures_find(&newest(proxy)->figures, former->id);
}

/* It begins with the servers that have passed the same check in the one before it, so that no request waits. */
static int add_generation(struct proxy *proxy, const struct blueprint *blueprint, struct problem *problem)
{
    const struct settings *settings = blueprint->settings;
    AUTO_ARENA struct arena arena = { 0 };
    struct servers wanted[INGRESS_ROUTES_MAX];
    struct lineup lineups[INGRESS_ROUTES_MAX];
    struct generation *generation;
    if (find_wanted(proxy, settings, &arena, wanted, problem))
        return problem->status;
    for (size_t i = 0; i < settings->route_count; i++)
        if (line_up(&wanted[i], find_checked_alike(proxy, &settings->routes[i]), &arena, &lineups[i], problem))
            return problem->status;
    if (generation_start(proxy->program, blueprint, lineups, &generation, problem))
        return problem->status;
    if (proxy->generation_count == GENERATIONS_MAX) {
        ingress_log("closes %u connections that are older than the last %d changes of its routes",
                    proxy->generations[0]->figures.clients, GENERATIONS_MAX);
        end_generation(proxy, 0);
    }
    proxy->generations[proxy->generation_count++] = generation;
    return 0;
}

/* Returns whether the newest generation can go on with these settings. */
static bool update_in_place(const struct proxy *proxy, const struct settings *settings, uint64_t shape)
{
    struct generation *generation = newest(proxy);
    return generation && shape == proxy->shape &&
           pairs_renew(generation->scratch.path, &settings->sites, &generation->pairs);
}

int proxy_apply(struct proxy *proxy, struct settings *settings, struct problem *problem)
{
    struct blueprint blueprint = proxy->blueprint;
    uint64_t shape;
    blueprint.settings = settings;
    if (open_listeners(proxy, &blueprint, problem) || find_shape(&blueprint, &shape, problem) ||
        pairs_choose(proxy->program, settings, &proxy->settings, problem) ||
        (!update_in_place(proxy, settings, shape) && add_generation(proxy, &blueprint, problem))) {
        close_listeners(&blueprint, &proxy->settings);
        return problem->status;
    }
    close_listeners(&proxy->blueprint, settings);
    settings_clear(&proxy->settings);
    proxy->settings = *settings;
    *settings = (struct settings){ 0 };
    memcpy(proxy->blueprint.listeners, blueprint.listeners, sizeof blueprint.listeners);
    proxy->shape = shape;
    if (names_set(&proxy->names, &proxy->settings, problem))
        ingress_log("can't follow the targets' new names: %s", problem->message);
    return 0;
}

int proxy_renew(struct proxy *proxy, struct problem *problem)
{
    const struct settings former = proxy->settings;
    struct sites *sites = &proxy->settings.sites;
    for (size_t i = 0; i < sites->name_count; i++)
        if (!sites->names[i].is_own)
            sites->names[i].fault = NULL;
    if (pairs_choose(proxy->program, &proxy->settings, &former, problem))
        return problem->status;
    return update_in_place(proxy, &proxy->settings, proxy->shape) ? 0
                                                                  : add_generation(proxy, &proxy->blueprint, problem);
}

static int restart_if_failed(struct proxy *proxy, struct problem *problem)
{
    struct generation *generation = newest(proxy);
    if (!generation || proxy->is_closed || !generation_has_failed(generation, problem))
        return 0;
    if (haproxy_count_end(&generation->haproxy, &proxy->short_lives, problem))
        return problem->status;
    ingress_log("starts HAProxy again: %s", problem->message);
    haproxy_kill(&generation->haproxy);
    if (add_generation(proxy, &proxy->blueprint, problem))
        return problem->status;
    end_generation(proxy, proxy->generation_count - 2);
    return 0;
}

static bool is_outgrown(const struct generation *generation, const struct course *course)
{
    for (size_t i = 0; i < course->settings->route_count; i++) {
        const struct backend *backend = figures_find(&generation->figures, course->settings->routes[i].id);
        if (backend && !steering_has_room(backend, &course->wanted[i]))
            return true;
    }
    return false;
}

/* After a failure, the servers that have a slot go on serving. */
static void make_room(struct proxy *proxy, const struct course *course)
{
    struct problem problem;
    if (newest(proxy) && !proxy->is_closed && is_outgrown(newest(proxy), course) &&
        add_generation(proxy, &proxy->blueprint, &problem))
        ingress_log("can't make room for more targets: %s", problem.message);
}

/* Returns whether the generation is still needed. One that retires now may just have accepted a client. */
static bool attend_generation(struct generation *generation, const struct course *course, bool retires)
{
    struct problem problem;
    bool was_retired = generation->is_retired;
    if (retires && generation_has_failed(generation, &problem)) {
        ingress_log("has lost older connections: %s", problem.message);
        return false;
    }
    if (generation_follow(generation, course, retires, &problem)) {
        ingress_log("%s", problem.message);
        return true;
    }
    return !was_retired || generation->figures.clients;
}

int proxy_attend(struct proxy *proxy, bool are_targets_held, bool is_closing, struct traffic *traffic,
                 struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct servers wanted[INGRESS_ROUTES_MAX];
    struct course course = { &proxy->settings, wanted, NULL, are_targets_held, is_closing };
    if (restart_if_failed(proxy, problem) || find_wanted(proxy, &proxy->settings, &arena, wanted, problem))
        return problem->status;
    make_room(proxy, &course);
    for (size_t i = proxy->generation_count; i--;) {
        struct generation *generation = proxy->generations[i];
        course.newest = &newest(proxy)->figures;
        if (!attend_generation(generation, &course, generation != newest(proxy) || proxy->is_closed))
            end_generation(proxy, i);
    }
    traffic_sum_up(traffic, &course, proxy->generations, proxy->generation_count);
    return 0;
}

void proxy_close(struct proxy *proxy)
{
    if (!proxy->is_closed && proxy->blueprint.settings)
        close_listeners(&proxy->blueprint, &(const struct settings){ 0 });
    proxy->is_closed = true;
}

void proxy_clear(struct proxy *proxy)
{
    proxy_close(proxy);
    while (proxy->generation_count)
        end_generation(proxy, 0);
    names_clear(&proxy->names);
    settings_clear(&proxy->settings);
}
