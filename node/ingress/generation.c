/* generation.c - starts, reconciles and ends one process of HAProxy, see generation.h */
#include "node/ingress/generation.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/support/problem.h"
#include "node/ingress/proxy.h"
#include "node/ingress/site_rules.h"

/* An HAProxy that has sent no statistics for so long hangs. */
#define SILENCE_MS 15000
#define PASSES_MAX 3

/* HAProxy warns of each change of a server, so its messages are passed on only when it has failed. */
static void read_messages(const struct generation *generation, struct buffer *text)
{
    char piece[PIPE_BUF];
    for (ssize_t count; (count = read(generation->messages, piece, sizeof piece)) > 0;)
        if (text)
            buffer_add_bytes(text, piece, (size_t)count);
}

static int open_messages(struct generation *generation, struct problem *problem)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK))
        return FAIL(problem, "can't open a pipe: %m");
    generation->messages = ends[0];
    generation->haproxy.messages = ends[1];
    return 0;
}

static int write_files(const char *directory, const struct haproxy_setup *setup, const struct initial_servers *initial,
                       struct problem *problem)
{
    AUTO_BUFFER struct buffer names = { 0 };
    AUTO_BUFFER struct buffer routes = { 0 };
    AUTO_BUFFER struct buffer shortcuts = { 0 };
    AUTO_BUFFER struct buffer configuration = { 0 };
    const char *proxies = setup->settings->trusted_proxies;
    site_rules_write_names(&names, &setup->settings->sites);
    site_rules_write_routes(&routes, setup->settings);
    site_rules_write_shortcuts(&shortcuts, setup->settings);
    ingress_write_configuration(&configuration, setup, initial);
    if (haproxy_write_file(directory, SITE_NAMES_FILE, &names, problem) ||
        haproxy_write_file(directory, SITE_ROUTES_FILE, &routes, problem) ||
        haproxy_write_file(directory, SITE_SHORTCUTS_FILE, &shortcuts, problem) ||
        haproxy_write_text(directory, PROXIES_FILE, proxies ? proxies : "", problem) ||
        answers_write_files(directory, &setup->settings->maintenance, problem) ||
        entry_write_files(directory, setup->settings, problem) || site_policy_write_script(directory, problem))
        return problem->status;
    return haproxy_write_file(directory, CONFIGURATION_FILE, &configuration, problem);
}

static int explain_refusal(const struct generation *generation, const struct settings *settings,
                           struct problem *problem)
{
    AUTO_BUFFER struct buffer messages = { 0 };
    read_messages(generation, &messages);
    if (!messages.length)
        return problem->status;
    fputs(messages.data, stderr);
    pairs_explain_failure(settings, messages.data, problem);
    return problem->status;
}

static int remember_routes(struct generation *generation, const struct settings *settings, struct problem *problem)
{
    for (size_t i = 0; i < settings->route_count; i++)
        if (!route_remember(&settings->routes[i], &generation->arena, &generation->routes[i].route))
            return problem_no_memory(problem);
    generation->route_count = settings->route_count;
    generation->https_port = settings->sites.https_port;
    return 0;
}

static int start(struct generation *generation, const struct haproxy_setup *setup,
                 const struct initial_servers *initial, struct problem *problem)
{
    const char *directory = generation->scratch.path;
    int inherited[1 + INGRESS_PORTS_MAX] = { setup->request_log };
    memcpy(inherited + 1, setup->listeners, sizeof setup->listeners);
    if (scratch_ensure(&generation->scratch, problem) || open_messages(generation, problem) ||
        pairs_write(directory, setup->settings, &generation->pairs, problem) ||
        write_files(directory, setup, initial, problem))
        return problem->status;
    if (haproxy_start(&generation->haproxy, inherited, 1 + setup->settings->port_count, problem))
        return explain_refusal(generation, setup->settings, problem);
    pairs_remove(directory, setup->settings);
    return placeholders_occupy(&generation->placeholders, directory, setup->settings, problem);
}

int generation_start(const char *program, const struct haproxy_setup *setup, const struct initial_servers *initial,
                     struct generation **started, struct problem *problem)
{
    struct generation *generation = calloc(1, sizeof *generation);
    if (!generation)
        return problem_no_memory(problem);
    generation->haproxy = (struct haproxy){ .program = program, .directory = generation->scratch.path, .messages = -1 };
    generation->messages = -1;
    generation->is_in_maintenance = setup->settings->maintenance.page;
    if (remember_routes(generation, setup->settings, problem) || start(generation, setup, initial, problem)) {
        generation_end(generation);
        return problem->status;
    }
    *started = generation;
    return 0;
}

bool generation_has_failed(struct generation *generation, struct problem *problem)
{
    AUTO_BUFFER struct buffer messages = { 0 };
    bool has_ended = haproxy_has_ended(&generation->haproxy, problem);
    read_messages(generation, has_ended ? &messages : NULL);
    if (messages.length)
        fputs(messages.data, stderr);
    if (!has_ended && generation->silent_ms >= SILENCE_MS)
        return FAIL(problem, "HAProxy has not responded for %lld s", (long long)(generation->silent_ms / 1000));
    return has_ended || placeholders_feed(&generation->placeholders, problem);
}

/* present: the value that the variable has. */
static int set_variable(const struct generation *generation, const char *name, bool *present, bool wanted,
                        struct problem *problem)
{
    if (*present == wanted)
        return 0;
    if (runtime_run(generation->scratch.path, NULL, problem, "experimental-mode on;set var %s bool(%d)", name, wanted))
        return problem->status;
    *present = wanted;
    return 0;
}

/* The listeners are shared with the next generation, so they must not be paused. Only the end of its frontend, which
 * closes no more than HAProxy's descriptor, sends clients of HTTP/2 to the next one. */
static int retire(struct generation *generation, struct problem *problem)
{
    AUTO_BUFFER struct buffer commands = { 0 };
    const struct stats *stats = &generation->stats;
    for (size_t i = 0; i < stats->port_count; i++)
        buffer_printf(&commands, "%sset maxconn frontend " FRONTEND_PREFIX "%u 0", i ? ";" : "", stats->ports[i]);
    if (generation->https_port && !stats->is_old)
        buffer_printf(&commands, ";shutdown frontend " FRONTEND_PREFIX "%u", generation->https_port);
    if (commands.failed)
        return problem_no_memory(problem);
    if (commands.length && runtime_run(generation->scratch.path, NULL, problem, "%s", commands.data))
        return problem->status;
    generation->is_retired = true;
    return 0;
}

static struct known_route *find_known(struct generation *generation, const struct backend *backend)
{
    for (size_t i = 0; i < generation->route_count; i++)
        if (generation->routes[i].route.id == backend->id)
            return &generation->routes[i];
    return NULL;
}

const struct ingress_route *generation_find_route(struct generation *generation, const struct backend *backend,
                                                  const struct settings *settings)
{
    const struct known_route *known = find_known(generation, backend);
    return known ? route_find_counterpart(settings, &known->route) : NULL;
}

/* A check stays outdated even if the route gets it back, since reconcile_health may have switched it off. */
static bool is_check_outdated(struct known_route *known, const struct ingress_route *route)
{
    known->is_check_outdated |= !routes_check_alike(&known->route, route);
    return known->is_check_outdated;
}

/* A route that the settings have no more gets no requests, since nobody follows its addresses. */
static int reconcile_backend(struct generation *generation, const struct backend *backend,
                             const struct desired_state *desired, bool *has_changed, struct problem *problem)
{
    static const struct servers none;
    const char *directory = generation->scratch.path;
    struct known_route *known = find_known(generation, backend);
    const struct ingress_route *route = known ? route_find_counterpart(desired->settings, &known->route) : NULL;
    const struct servers *wanted = route ? &desired->wanted[route - desired->settings->routes] : &none;
    if (backend->mode == MODE_ENTRY)
        return reconcile_entry(directory, backend, stats_find(&generation->stats, backend->id), wanted,
                               desired->are_targets_held, has_changed, problem);
    const struct backend *model = route ? stats_find(desired->newest, route->id) : NULL;
    if (model && is_check_outdated(known, route) && reconcile_health(directory, backend, model, has_changed, problem))
        return problem->status;
    return reconcile_servers(directory, backend, wanted, desired->are_targets_held, has_changed, problem);
}

static int list_kept_servers(struct generation *generation, struct problem *problem)
{
    array_each(generation->stats.backends, generation->stats.backend_count, backend) {
        struct known_route *known = backend->mode == MODE_ENTRY ? find_known(generation, backend) : NULL;
        if (known && entry_list_servers(generation->scratch.path, backend, &known->listed, problem))
            return problem->status;
    }
    return 0;
}

static int read_stats(struct generation *generation, struct problem *problem)
{
    int64_t asked_ms = clock_monotonic_ms();
    int failed = stats_read(generation->scratch.path, &generation->stats, problem);
    generation->silent_ms = failed ? generation->silent_ms + clock_monotonic_ms() - asked_ms : 0;
    return failed;
}

/* An entry follows what the statistics say of another backend, so fresh ones may call for a further pass. */
int generation_reconcile(struct generation *generation, const struct desired_state *desired, bool retires,
                         struct problem *problem)
{
    bool has_changed = retires && !generation->is_retired;
    generation->has_stats = false;
    if (read_stats(generation, problem) || (has_changed && retire(generation, problem)) ||
        set_variable(generation, CLOSING_VARIABLE, &generation->is_closing, retires || desired->is_closing, problem) ||
        set_variable(generation, MAINTENANCE_VARIABLE, &generation->is_in_maintenance,
                     desired->settings->maintenance.page, problem))
        return problem->status;
    for (int pass = 0; pass < PASSES_MAX; pass++, has_changed = false) {
        for (size_t i = 0; i < generation->stats.backend_count; i++)
            if (reconcile_backend(generation, &generation->stats.backends[i], desired, &has_changed, problem))
                return problem->status;
        if (!has_changed)
            break;
        if (read_stats(generation, problem))
            return problem->status;
    }
    if (list_kept_servers(generation, problem))
        return problem->status;
    generation->has_stats = true;
    return 0;
}

void generation_end(struct generation *generation)
{
    if (!generation)
        return;
    haproxy_kill(&generation->haproxy);
    placeholders_clear(&generation->placeholders);
    stats_clear(&generation->stats);
    cleanup_fd(&generation->messages);
    cleanup_fd(&generation->haproxy.messages);
    scratch_remove(&generation->scratch);
    arena_clear(&generation->arena);
    free(generation);
}
