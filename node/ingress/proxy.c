/* proxy.c - puts settings in force, and looks after the generations; see proxy.h */
#include "node/ingress/proxy.h"

#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/text.h"
#include "common/service/program/sockets.h"
#include "common/service/support/problem.h"
#include "node/ingress/configuration.h"
#include "node/ingress/generation.h"
#include "node/ingress/log.h"
#include "node/ingress/site_rules.h"

int proxy_init(struct proxy *proxy, const char *address, const char *proxy_from, struct problem *problem)
{
    struct rlimit open_files;
    *proxy = (struct proxy){ .address = address, .names.fd = -1 };
    if (!haproxy_find_program(proxy->program))
        return FAIL(problem, "--ingress needs HAProxy: apt-get install haproxy");
    if (getrlimit(RLIMIT_NOFILE, &open_files) || open_files.rlim_max < INGRESS_OPEN_FILES_MIN)
        return FAIL(problem, "the gateway needs %d open files: raise the limit (ulimit -Hn)", INGRESS_OPEN_FILES_MIN);
    if (request_log_open(&proxy->request_log, problem))
        return problem->status;
    proxy->setup = (struct haproxy_setup){ .settings = &proxy->settings,
                                           .maps_ipv4 = !strcmp(address, SOCKET_EVERYWHERE),
                                           .proxy_from = proxy_from,
                                           .request_log = proxy->request_log.to,
                                           .open_files = open_files.rlim_max };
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
static void close_listeners(const struct haproxy_setup *setup, const struct settings *other)
{
    for (size_t i = 0; i < setup->settings->port_count; i++) {
        if (setup->listeners[i] < 0 || settings_find_port(other, setup->settings->ports[i]))
            continue;
        shutdown(setup->listeners[i], SHUT_RDWR);
        close(setup->listeners[i]);
    }
}

/* After a failure, the listeners that were not opened are -1. */
static int open_listeners(const struct proxy *proxy, struct haproxy_setup *setup, struct problem *problem)
{
    for (size_t i = 0; i < INGRESS_PORTS_MAX; i++)
        setup->listeners[i] = -1;
    for (size_t i = 0; i < setup->settings->port_count; i++) {
        long port = setup->settings->ports[i];
        const unsigned *former = settings_find_port(&proxy->settings, (unsigned)port);
        if (former)
            setup->listeners[i] = proxy->setup.listeners[former - proxy->settings.ports];
        else if (socket_listen(proxy->address, &port, &setup->listeners[i], problem))
            return FAIL(problem, "can't listen on port %ld: %m", port);
    }
    return 0;
}

static int digest_setup(const struct haproxy_setup *setup, uint64_t *setup_digest, struct problem *problem)
{
    AUTO_BUFFER struct buffer text = { 0 };
    struct haproxy_setup serving = *setup;
    serving.is_draining = false;
    ingress_write_configuration(&text, &serving, NULL);
    buffer_add_string(&text, setup->settings->trusted_proxies);
    buffer_add_string(&text, setup->settings->maintenance.page);
    site_rules_write_routes(&text, setup->settings);
    buffer_add_string(&text, setup->settings->sites.default_pair);
    buffer_add_string(&text, setup->settings->fallback_authority);
    for (size_t i = 0; i < setup->settings->route_count; i++) {
        buffer_add_string(&text, setup->settings->routes[i].certificate);
        buffer_printf(&text, "%d", setup->settings->routes[i].verifies_targets);
    }
    *setup_digest = fnv1a_64(FNV1A_64_START, text.data, text.length);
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

/* The route's backend in the newest generation. NULL if there is none, or if that has another check. */
static const struct backend *find_checked_alike(const struct proxy *proxy, const struct ingress_route *route)
{
    const struct ingress_route *former = route_find_counterpart(&proxy->settings, route);
    if (!former || !newest(proxy) || !routes_check_alike(former, route))
        return NULL;
    return stats_find(&newest(proxy)->stats, former->id);
}

/* HAProxy decides that itself while it reads its file (configuration.c). */
static void note_http2(struct proxy *proxy, const struct settings *settings)
{
    AUTO_BUFFER struct buffer answer = { 0 };
    struct problem ignored;
    if (settings->sites.https_port && settings->offers_http2)
        runtime_run(newest(proxy)->scratch.path, &answer, &ignored, "show env ALPN");

    bool lacks_http2 = answer.length && text_begins_with(answer.data, "ALPN=http/1.1");
    if (lacks_http2 && !proxy->lacks_http2)
        ingress_log("HTTP/2 is disabled for sites, because with HTTP/2 this HAProxy version makes truncated "
                    "responses look complete");
    proxy->lacks_http2 = lacks_http2;
}

/* The new generation begins with the servers that have passed the same check in the former one, so that no request
 * waits. */
static int add_generation(struct proxy *proxy, const struct haproxy_setup *setup, struct problem *problem)
{
    const struct settings *settings = setup->settings;
    AUTO_ARENA struct arena arena = { 0 };
    struct servers wanted[INGRESS_ROUTES_MAX];
    struct initial_servers initial[INGRESS_ROUTES_MAX];
    struct generation *generation;
    if (find_wanted(proxy, settings, &arena, wanted, problem))
        return problem->status;
    for (size_t i = 0; i < settings->route_count; i++) {
        initial[i].wanted = wanted[i];
        if (!backend_find_working(find_checked_alike(proxy, &settings->routes[i]), &wanted[i], &arena,
                                  &initial[i].working))
            return problem_no_memory(problem);
    }
    if (generation_start(proxy->program, setup, initial, &generation, problem))
        return problem->status;
    if (proxy->generation_count == GENERATIONS_MAX) {
        ingress_log("closing %u connections that were opened before the last %d route changes, to limit the "
                    "number of old HAProxy processes",
                    proxy->generations[0]->stats.clients, GENERATIONS_MAX);
        end_generation(proxy, 0);
    }
    proxy->generations[proxy->generation_count++] = generation;
    note_http2(proxy, settings);
    return 0;
}

/* Returns whether the newest generation can go on with these settings. */
static bool update_in_place(const struct proxy *proxy, const struct settings *settings, uint64_t setup_digest)
{
    struct generation *generation = newest(proxy);
    return generation && setup_digest == proxy->setup_digest &&
           pairs_renew(generation->scratch.path, &settings->sites, &generation->pairs);
}

int proxy_apply(struct proxy *proxy, struct settings *settings, struct problem *problem)
{
    struct haproxy_setup setup = proxy->setup;
    uint64_t setup_digest;
    setup.settings = settings;
    if (open_listeners(proxy, &setup, problem) || digest_setup(&setup, &setup_digest, problem) ||
        pairs_choose(proxy->program, settings, &proxy->settings, problem) ||
        (!update_in_place(proxy, settings, setup_digest) && add_generation(proxy, &setup, problem))) {
        close_listeners(&setup, &proxy->settings);
        return problem->status;
    }
    close_listeners(&proxy->setup, settings);
    settings_clear(&proxy->settings);
    proxy->settings = *settings;
    *settings = (struct settings){ 0 };
    memcpy(proxy->setup.listeners, setup.listeners, sizeof setup.listeners);
    proxy->setup_digest = setup_digest;
    if (names_set(&proxy->names, &proxy->settings, problem))
        ingress_log("can't update the host names of the targets (backend servers): %s", problem->message);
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
    return update_in_place(proxy, &proxy->settings, proxy->setup_digest)
               ? 0
               : add_generation(proxy, &proxy->setup, problem);
}

static int restart_if_failed(struct proxy *proxy, struct problem *problem)
{
    struct generation *generation = newest(proxy);
    if (!generation || proxy->is_closed || !generation_has_failed(generation, problem))
        return 0;
    if (haproxy_count_end(&generation->haproxy, &proxy->short_lives, problem))
        return problem->status;
    ingress_log("restarting HAProxy: %s", problem->message);
    haproxy_kill(&generation->haproxy);
    if (add_generation(proxy, &proxy->setup, problem))
        return problem->status;
    end_generation(proxy, proxy->generation_count - 2);
    return 0;
}

static bool is_full(const struct generation *generation, const struct desired_state *desired)
{
    for (size_t i = 0; i < desired->settings->route_count; i++) {
        const struct backend *backend = stats_find(&generation->stats, desired->settings->routes[i].id);
        if (backend && !backend_has_slots(backend, &desired->wanted[i]))
            return true;
    }
    return false;
}

/* Adds a generation with more slots. If that fails, the servers that have a slot go on serving. */
static void restart_if_full(struct proxy *proxy, const struct desired_state *desired)
{
    struct problem problem;
    if (newest(proxy) && !proxy->is_closed && is_full(newest(proxy), desired) &&
        add_generation(proxy, &proxy->setup, &problem))
        ingress_log("can't make HAProxy accept more targets (backend servers): %s", problem.message);
}

/* HAProxy tells a client of HTTP/2 to leave only when its frontend has ended for good. So a drain of sites has a
 * generation of its own, whose clients get HTTP/1. */
static void restart_for_drain(struct proxy *proxy, bool is_draining)
{
    struct problem problem;
    bool has_changed = proxy->setup.is_draining != is_draining;
    proxy->setup.is_draining = is_draining;
    if (has_changed && proxy->settings.sites.https_port && !proxy->is_closed &&
        add_generation(proxy, &proxy->setup, &problem))
        ingress_log("can't turn HTTP/2 %s: %s", is_draining ? "off" : "on", problem.message);
}

/* Returns whether the generation is still needed. One that retires now may just have accepted a client. */
static bool keep_generation(struct generation *generation, const struct desired_state *desired, bool retires)
{
    struct problem problem;
    bool was_retired = generation->is_retired;
    if (retires && generation_has_failed(generation, &problem)) {
        ingress_log("lost the client connections that a previous HAProxy process was still serving: %s",
                    problem.message);
        return false;
    }
    if (generation_reconcile(generation, desired, retires, &problem)) {
        ingress_log("%s", problem.message);
        return true;
    }
    return !was_retired || generation->stats.clients;
}

int proxy_reconcile(struct proxy *proxy, bool are_targets_held, bool is_closing, struct traffic *traffic,
                    struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct servers wanted[INGRESS_ROUTES_MAX];
    struct desired_state desired = { &proxy->settings, wanted, NULL, are_targets_held, is_closing };
    if (restart_if_failed(proxy, problem) || find_wanted(proxy, &proxy->settings, &arena, wanted, problem))
        return problem->status;
    restart_if_full(proxy, &desired);
    restart_for_drain(proxy, is_closing);
    for (size_t i = proxy->generation_count; i--;) {
        struct generation *generation = proxy->generations[i];
        desired.newest = &newest(proxy)->stats;
        if (!keep_generation(generation, &desired, generation != newest(proxy) || proxy->is_closed))
            end_generation(proxy, i);
    }
    traffic_sum_up(traffic, &desired, proxy->generations, proxy->generation_count);
    return 0;
}

const char *proxy_maintenance_id(const struct proxy *proxy)
{
    for (size_t i = 0; i < proxy->generation_count; i++)
        if (!proxy->generations[i]->is_in_maintenance)
            return NULL;
    return proxy->settings.maintenance.id;
}

void proxy_close(struct proxy *proxy)
{
    if (!proxy->is_closed && proxy->setup.settings)
        close_listeners(&proxy->setup, &(const struct settings){ 0 });
    proxy->is_closed = true;
}

void proxy_clear(struct proxy *proxy)
{
    proxy_close(proxy);
    while (proxy->generation_count)
        end_generation(proxy, 0);
    messages_close(&proxy->request_log);
    names_clear(&proxy->names);
    settings_clear(&proxy->settings);
}
