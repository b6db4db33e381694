/* settings.c - reads and checks the file of routes, see settings.h */
#include "node/ingress/settings.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/array.h"
#include "common/base/base64.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/json/json_value.h"
#include "common/service/program/text_file.h"
#include "node/ingress/proxy.h"

#define DEFAULT_HOLD_S 90
#define HOLD_MAX_S 3600
#define TARGETS_MAX 4096
#define FIRST_SITE_ID 100000u

static int read_file(struct settings *settings, const char *path, const char **text, struct problem *problem)
{
    AUTO_FREE char *content = NULL;
    if (text_file_read(path, &content, problem))
        return problem->status;
    settings->digest = fnv1a_64(settings->digest, content, strlen(content) + 1);
    return arena_keep(&settings->arena, content, text) ? 0 : problem_no_memory(problem);
}

/* `number` stays if the member is absent, and must not be 0 then. */
static int read_number(const struct json_member *member, unsigned most, unsigned *number, struct problem *problem)
{
    int64_t value = member->value.length ? json_member_integer(member, 0) : *number;
    if (value < 1 || value > most)
        return problem_invalid(problem, member->name, "expected a number from 1 to %u", most);
    *number = (unsigned)value;
    return 0;
}

static int read_protocol(const struct json_member *member, enum protocol *protocol, struct problem *problem)
{
    if (json_member_is(member, "http"))
        *protocol = PROTOCOL_HTTP;
    else if (json_member_is(member, "tcp"))
        *protocol = PROTOCOL_TCP;
    else if (member->value.length && !json_member_is(member, "auto"))
        return problem_invalid(problem, member->name, "expected \"auto\", \"http\" or \"tcp\"");
    return 0;
}

static int read_log_detail(const struct json_member *member, enum log_detail *detail, struct problem *problem)
{
    *detail = json_member_is(member, "off") ? LOG_OFF : json_member_is(member, "short") ? LOG_SHORT : LOG_FULL;
    if (member->value.length && *detail == LOG_FULL && !json_member_is(member, "full"))
        return problem_invalid(problem, member->name, "expected \"full\", \"short\" or \"off\"");
    return 0;
}

/* `flag` stays if the member is absent. */
static int read_flag(const struct json_member *member, bool *flag, struct problem *problem)
{
    if (member->value.length && !(*flag = json_member_is_boolean(member, true)) &&
        !json_member_is_boolean(member, false))
        return problem_invalid(problem, member->name, "expected true or false");
    return 0;
}

struct text_form {
    bool (*fits)(const char *text);
    const char *description;
};

static const struct text_form check_form = {
    gateway_can_check, "a path that begins with / and contains only letters, digits and / . _ ~ ? = & -"
};
static const struct text_form path_form = {
    gateway_can_route, "a path that begins with / and contains only letters, digits and / . _ ~ % @ : + = -"
};
static const struct text_form host_form = { gateway_can_send_host, "NAME or NAME:PORT" };

/* `text` stays if the member is absent. */
static int read_text(const struct json_member *member, const struct text_form *form, struct arena *arena,
                     const char **text, struct problem *problem)
{
    if (member->value.length && (!(*text = json_member_text(member, arena)) || !form->fits(*text)))
        return problem_invalid(problem, member->name, "expected %s", form->description);
    return 0;
}

static int read_named_file(const struct json_member *member, struct settings *settings, const char **text,
                           struct problem *problem)
{
    if (!member->value.length)
        return 0;
    const char *path = json_member_text(member, &settings->arena);
    if (!path)
        return problem_invalid(problem, member->name, "expected the path of a file");
    if (read_file(settings, path, text, problem))
        return problem_invalid(problem, member->name, "can't read the file: %s", problem->message);
    return 0;
}

static int read_certificate(const struct json_member *member, struct settings *settings, const char **text,
                            struct problem *problem)
{
    if (read_named_file(member, settings, text, problem))
        return problem->status;
    if (*text && (!strstr(*text, "BEGIN CERTIFICATE") || !strstr(*text, "PRIVATE KEY")))
        return problem_invalid(problem, member->name, "expected a file with a certificate and its key, as PEM");
    return 0;
}

static bool read_endpoint(struct json_reader *reader, struct endpoint *endpoint)
{
    AUTO_ARENA struct arena arena = { 0 };
    const char *text = json_reader_text(reader, &arena);
    return text && endpoint_parse(text, endpoint);
}

static int read_list(const struct json_member *member, bool are_fallbacks, struct target **next,
                     struct problem *problem)
{
    struct json_reader reader = json_member_reader(member);
    if (are_fallbacks && !member->value.length)
        return 0;
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return problem_invalid(problem, member->name, "expected a list of HOST:PORT");
    for (size_t i = 0; json_reader_item(&reader); i++) {
        struct target *target = (*next)++;
        target->is_fallback = are_fallbacks;
        if (!read_endpoint(&reader, &target->endpoint))
            return problem_invalid(problem, member->name, "item %zu is not HOST:PORT", i + 1);
    }
    return 0;
}

static int read_targets(const struct json_member *targets, const struct json_member *fallbacks, struct arena *arena,
                        struct ingress_route *route, struct problem *problem)
{
    route->target_count = json_member_items(targets) + json_member_items(fallbacks);
    if (route->target_count > TARGETS_MAX)
        return problem_invalid(problem, targets->name, "expected at most %d", TARGETS_MAX);
    struct target *next = arena_take(arena, route->target_count + 1, sizeof *next);
    if (!(route->targets = next))
        return problem_no_memory(problem);
    return read_list(targets, false, &next, problem) ? problem->status : read_list(fallbacks, true, &next, problem);
}

static const char *default_check_host(const struct ingress_route *route)
{
    for (size_t i = 0; i < route->name_count; i++)
        if (*route->names[i] != '*')
            return route->names[i];
    return "localhost";
}

static int read_primary_check(const struct json_member *member, size_t fallback_count, struct ingress_route *route,
                              struct problem *problem)
{
    if (!member->value.length)
        return 0;
    if (!(route->check || route->has_steps) || route->protocol != PROTOCOL_TCP)
        return problem_invalid(
            problem, member->name,
            "this setting requires a route that has a health check (`check` or `check_steps`) and whose "
            "`protocol` is tcp");
    if (fallback_count || route->sends_proxy_protocol || route->sends_tls)
        return problem_invalid(problem, member->name,
                               "this setting can't be combined with `fallbacks`, `proxy_protocol` or `tls`");
    return read_number(member, UINT16_MAX, &route->primary_check_port, problem);
}

static bool read_step(struct json_reader *reader, struct arena *arena, struct buffer *rules)
{
    struct json_span name, value;
    bool is_mended = false;
    if (!json_reader_enter(reader, JSON_KIND_OBJECT) || !json_reader_member(reader, &name) ||
        !json_reader_string(reader, &value))
        return false;
    const char *verb = json_span_text(name, arena, NULL), *text = json_span_text(value, arena, &is_mended);
    return verb && !is_mended && gateway_add_step(rules, verb, text) && !json_reader_member(reader, &name);
}

/* No message quotes a step, which may have a password. */
static int read_steps(const struct json_member *member, bool has_tls, struct arena *arena, struct ingress_route *route,
                      struct problem *problem)
{
    AUTO_BUFFER struct buffer rules = { 0 };
    struct json_reader reader = json_member_reader(member);
    if (route->check || !route->primary_check_port || !json_member_items(member))
        return problem_invalid(problem, member->name,
                               "expected a list of health check steps; this setting also requires that the route sets "
                               "`primary_check_port` and does not set `check`");
    gateway_begin_steps(&rules, route->primary_check_port, has_tls);
    json_reader_enter(&reader, JSON_KIND_ARRAY);
    for (size_t i = 1; json_reader_item(&reader); i++)
        if (!read_step(&reader, arena, &rules))
            return problem_invalid(
                problem, member->name,
                "item %zu must be one step (`send`, `expect`, `send_hex` or `expect_hex`) with a value of 1 "
                "to %d characters",
                i, GATEWAY_STEP_BYTES_MAX);
    route->check = rules.failed ? NULL : arena_copy(arena, rules.data, rules.length);
    return route->check ? 0 : problem_no_memory(problem);
}

/* The members that the routes of ports and of sites have alike. */
static int read_destination(struct json_span object, struct settings *settings, struct ingress_route *route,
                            struct problem *problem)
{
    JSON_MEMBERS(members, targets, fallbacks, check, check_host, check_steps, check_tls, proxy_protocol, tls,
                 primary_check_port, database, verify);
    struct arena *arena = &settings->arena;
    route->check_host = default_check_host(route);
    if (json_members_take(object, members.all, NULL, problem) ||
        read_targets(&members.targets, &members.fallbacks, arena, route, problem) ||
        read_text(&members.check, &check_form, arena, &route->check, problem) ||
        read_text(&members.check_host, &host_form, arena, &route->check_host, problem) ||
        read_flag(&members.proxy_protocol, &route->sends_proxy_protocol, problem) ||
        read_flag(&members.database, &route->leads_to_database, problem) ||
        read_flag(&members.verify, &route->verifies_targets, problem) ||
        read_flag(&members.tls, &route->sends_tls, problem))
        return problem->status;
    if (route->sends_tls && json_member_items(&members.fallbacks) && !settings->fallback_authority)
        return problem_invalid(
            problem, members.fallbacks.name,
            "a route that has both `tls` and `fallbacks` requires `fallback_authority` in the gateway's "
            "settings");
    if (route->verifies_targets && !(route->sends_tls && settings->fallback_authority))
        return problem_invalid(
            problem, members.verify.name,
            "this setting requires `tls` in the route and `fallback_authority` in the gateway's settings");

    bool has_tls = false;
    route->has_steps = members.check_steps.value.length;
    if (read_primary_check(&members.primary_check_port, json_member_items(&members.fallbacks), route, problem) ||
        read_flag(&members.check_tls, &has_tls, problem))
        return problem->status;
    return route->has_steps ? read_steps(&members.check_steps, has_tls, arena, route, problem) : 0;
}

static int read_port(const struct json_member *member, struct settings *settings, unsigned *port,
                     struct problem *problem)
{
    if (read_number(member, UINT16_MAX, port, problem))
        return problem->status;
    if (settings_find_port(settings, *port))
        return problem_invalid(problem, member->name, "another route already uses this port");
    settings->ports[settings->port_count++] = *port;
    return 0;
}

static int read_port_route(struct json_span object, struct settings *settings, struct ingress_route *route,
                           struct problem *problem)
{
    JSON_MEMBERS(members, port, public_port, protocol, certificate);
    if (json_members_take(object, members.all, NULL, problem) ||
        read_port(&members.port, settings, &route->id, problem))
        return problem->status;
    route->public_port = route->id;
    return FIRST_FAILURE(read_number(&members.public_port, UINT16_MAX, &route->public_port, problem),
                         read_protocol(&members.protocol, &route->protocol, problem),
                         read_certificate(&members.certificate, settings, &route->certificate, problem));
}

static bool is_site_name(const char *name)
{
    const char *host = text_begins_with(name, "*.") ? name + 2 : name;
    size_t length = strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789_.-");
    return length && !host[length] && *host != '.' && host[length - 1] != '.' && !strstr(host, "..") &&
           strlen(name) <= GATEWAY_NAME_BYTES_MAX;
}

static bool is_exact_name(const char *name)
{
    return *name != '*' && is_site_name(name);
}

static const struct text_form name_form = { is_exact_name, "a name in lower-case ASCII" };

/* The route's path has to be read first. */
static int read_names(const struct json_member *member, struct settings *settings, struct ingress_route *route,
                      struct problem *problem)
{
    struct json_reader reader = json_member_reader(member);
    struct sites *sites = &settings->sites;
    route->name_count = json_member_items(member);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY) || !route->name_count || route->name_count > GATEWAY_NAMES_MAX)
        return problem_invalid(problem, member->name, "expected a list of 1 to %d names", GATEWAY_NAMES_MAX);
    const char **names = arena_take(&settings->arena, route->name_count, sizeof *names);
    if (!(route->names = names))
        return problem_no_memory(problem);
    for (size_t i = 0; json_reader_item(&reader); i++) {
        names[i] = json_reader_text(&reader, &settings->arena);
        if (!names[i] || !is_site_name(names[i]))
            return problem_invalid(problem, member->name, "item %zu is not a host name in lower-case ASCII", i + 1);
        const struct ingress_route *other = route_find_by_name(settings, names[i], route->path);
        if (other && !strcmp(other->path, route->path))
            return problem_invalid(problem, member->name,
                                   "item %zu is a host name that another route already uses with the same path", i + 1);
        if (sites_find_name(sites, names[i]))
            continue;
        if (sites->name_count == GATEWAY_NAMES_MAX)
            return problem_invalid(problem, member->name, "expected at most %d host names in all sites together",
                                   GATEWAY_NAMES_MAX);
        sites->names[sites->name_count++].name = names[i];
    }
    return 0;
}

static int read_path(const struct json_member *member, struct arena *arena, const char **path, struct problem *problem)
{
    const char *text = "";
    if (read_text(member, &path_form, arena, &text, problem))
        return problem->status;
    size_t length = strlen(text);
    while (length && text[length - 1] == '/')
        length--;
    return (*path = arena_copy(arena, text, length)) ? 0 : problem_no_memory(problem);
}

/* A file that can't be used is a fault of these names alone. A name has the first certificate among its routes. */
static int read_own_certificate(const struct json_member *member, struct settings *settings,
                                const struct ingress_route *route, struct problem *problem)
{
    const char *pair = NULL, *fault = NULL;
    if (!member->value.length)
        return 0;
    if (read_certificate(member, settings, &pair, problem) &&
        !(fault = arena_copy(&settings->arena, problem->message, strlen(problem->message))))
        return problem_no_memory(problem);
    array_each(settings->sites.names, settings->sites.name_count, name)
        if (!name->is_own && text_is_among(name->name, route->names, route->name_count))
            *name = (struct site_name){ .name = name->name, .is_own = true, .wanted = pair, .fault = fault };
    return 0;
}

static int read_site_route(struct json_span object, struct settings *settings, struct ingress_route *route,
                           struct problem *problem)
{
    JSON_MEMBERS(members, names, path, hsts_s, certificate, redirect_to, max_body_bytes, max_requests_per_minute,
                 compress);
    route->id = FIRST_SITE_ID + (unsigned)settings->route_count;
    route->public_port = SITES_PUBLIC_PORT;
    route->protocol = PROTOCOL_HTTP;
    route->compresses = true;
    if (json_members_take(object, members.all, NULL, problem) ||
        read_path(&members.path, &settings->arena, &route->path, problem) ||
        read_names(&members.names, settings, route, problem) ||
        (members.hsts_s.value.length && read_number(&members.hsts_s, INT32_MAX, &route->hsts_s, problem)) ||
        (members.max_requests_per_minute.value.length &&
         read_number(&members.max_requests_per_minute, INT32_MAX, &route->max_requests_per_minute, problem)) ||
        read_text(&members.redirect_to, &name_form, &settings->arena, &route->redirect_to, problem) ||
        read_flag(&members.compress, &route->compresses, problem))
        return problem->status;
    if (members.max_body_bytes.value.length &&
        (route->max_body_bytes = json_member_integer(&members.max_body_bytes, 0)) < 1)
        return problem_invalid(problem, members.max_body_bytes.name, "expected a number above 0");
    return read_own_certificate(&members.certificate, settings, route, problem);
}

typedef int route_reader(struct json_span object, struct settings *settings, struct ingress_route *route,
                         struct problem *problem);

static int read_routes(const struct json_member *member, route_reader *read_route, size_t most,
                       struct settings *settings, struct problem *problem)
{
    struct json_reader reader = json_member_reader(member);
    struct json_span object;
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY) || json_member_items(member) > most)
        return problem_invalid(problem, member->name, "expected a list of at most %zu routes", most);
    for (size_t i = 0; json_reader_item(&reader) && json_reader_skip(&reader, &object); i++) {
        struct ingress_route *route = &settings->routes[settings->route_count];
        if (read_route(object, settings, route, problem) || read_destination(object, settings, route, problem))
            return problem_within(problem, "routes[%zu]", i);
        settings->route_count++;
    }
    return 0;
}

static int read_sites(struct json_span object, struct settings *settings, struct problem *problem)
{
    JSON_MEMBERS(members, http_port, https_port, accept_proxy, default_certificate, routes);
    struct sites *sites = &settings->sites;
    if (json_members_take(object, members.all, NULL, problem) ||
        read_port(&members.http_port, settings, &sites->http_port, problem) ||
        read_port(&members.https_port, settings, &sites->https_port, problem) ||
        read_flag(&members.accept_proxy, &sites->accepts_proxy_protocol, problem) ||
        read_certificate(&members.default_certificate, settings, &sites->default_pair, problem))
        return problem->status;
    if (!sites->default_pair)
        return problem_invalid(problem, members.default_certificate.name, "expected the path of a file");
    return read_routes(&members.routes, read_site_route, GATEWAY_SITES_MAX, settings, problem);
}

static bool lists_port(const struct json_member *ports, unsigned port)
{
    struct json_reader reader = json_member_reader(ports);
    int64_t listed;
    if (json_reader_enter(&reader, JSON_KIND_ARRAY))
        while (json_reader_item(&reader) && json_reader_integer(&reader, &listed))
            if (listed == port)
                return true;
    return false;
}

/* The routes have to be read first. While two versions of a program overlap, the new one is its route's first target.
 */
static int read_health(struct json_span object, struct settings *settings, struct problem *problem)
{
    JSON_MEMBERS(members, ports, path);
    struct health_check *health = &settings->health;
    const char *path = "";
    if (json_members_take(object, members.all, NULL, problem) ||
        read_text(&members.path, &check_form, &settings->arena, &path, problem))
        return problem->status;
    snprintf(health->path, sizeof health->path, "%s", path);
    for (size_t i = 0; !health->target.port && i < settings->route_count; i++) {
        const struct endpoint *first = &settings->routes[i].targets->endpoint;
        if (settings->routes[i].target_count && first->family != AF_UNSPEC && lists_port(&members.ports, first->port))
            health->target = *first;
    }
    return 0;
}

static bool is_address_block(const char *text)
{
    struct in6_addr bytes;
    AUTO_FREE char *address = strndup(text, strcspn(text, "/"));
    bool is_ipv6 = strchr(text, ':');
    if (!address || inet_pton(is_ipv6 ? AF_INET6 : AF_INET, address, &bytes) != 1)
        return false;
    const char *bits = text + strlen(address);
    size_t digits = *bits ? strspn(bits + 1, "0123456789") : 0;
    return !*bits || (digits && !bits[1 + digits] && strtoul(bits + 1, NULL, 10) <= (is_ipv6 ? 128 : 32));
}

static int read_proxies(const struct json_member *member, struct settings *settings, struct problem *problem)
{
    AUTO_BUFFER struct buffer lines = { 0 };
    struct json_reader reader = json_member_reader(member);
    if (member->value.length && !json_reader_enter(&reader, JSON_KIND_ARRAY))
        return problem_invalid(problem, member->name, "expected a list of addresses");
    for (size_t i = 0; member->value.length && json_reader_item(&reader); i++) {
        const char *block = json_reader_text(&reader, &settings->arena);
        if (!block || !is_address_block(block))
            return problem_invalid(problem, member->name, "item %zu is not ADDRESS or ADDRESS/BITS", i + 1);
        buffer_printf(&lines, "%s\n", block);
    }
    if (lines.failed ||
        (lines.length && !(settings->trusted_proxies = arena_copy(&settings->arena, lines.data, lines.length))))
        return problem_no_memory(problem);
    return 0;
}

static int read_hidden_files(const struct json_member *member, struct settings *settings, struct problem *problem)
{
    struct json_reader reader = json_member_reader(member);
    if (!member->value.length)
        return 0;
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return problem_invalid(problem, member->name, "expected a list of file names");

    settings->hidden_files = arena_take(&settings->arena, json_member_items(member) + 1, sizeof(const char *));
    if (!settings->hidden_files)
        return problem_no_memory(problem);

    while (json_reader_item(&reader)) {
        const char *name = json_reader_text(&reader, &settings->arena);
        if (!name || !*name || strlen(name) > NAME_MAX)
            return problem_invalid(problem, member->name, "item %zu is not a file name",
                                   settings->hidden_file_count + 1);
        settings->hidden_files[settings->hidden_file_count++] = name;
    }
    return 0;
}

static bool is_maintenance_id(const char *text)
{
    size_t bytes = strspn(text, GATEWAY_ALPHANUMERICS ".:-");
    return bytes && !text[bytes] && bytes <= MAINTENANCE_ID_BYTES_MAX;
}

static int read_maintenance(struct json_span object, struct settings *settings, struct problem *problem)
{
    static const struct text_form id_form = {
        is_maintenance_id, "at most 32 characters, which may be letters, digits, dots, colons and hyphens"
    };
    JSON_MEMBERS(members, id, page);
    struct maintenance *maintenance = &settings->maintenance;
    if (json_members_take(object, members.all, NULL, problem) ||
        read_text(&members.id, &id_form, &settings->arena, &maintenance->id, problem))
        return problem->status;

    const char *encoded = members.page.value.length ? json_member_text(&members.page, &settings->arena) : NULL;
    if (!maintenance->id || !encoded)
        return problem_invalid(problem, maintenance->id ? "page" : "id", "expected a string");

    size_t count = BASE64_COUNT_MAX(strlen(encoded));
    char *page = arena_take(&settings->arena, count + 1, 1);
    if (!page)
        return problem_no_memory(problem);
    if (!base64_decode(page, &count, encoded, strlen(encoded), 0) || count > MAINTENANCE_PAGE_BYTES_MAX)
        return problem_invalid(problem, "page", "expected at most 64 KiB of base64-encoded data");

    page[count] = '\0';
    maintenance->page = page;
    return 0;
}

/* Unknown members are passed over, here and in a route: a running gateway may be older than its file. */
static int read_document(const char *text, struct settings *settings, struct problem *problem)
{
    JSON_MEMBERS(members, hold_s, resolver, fallback_authority, routes, sites, acme, health, trusted_proxies,
                 request_log, reuse_connections, retry_reads, http2, hidden_files, maintenance);
    if (json_members_take((struct json_span){ text, strlen(text) }, members.all, NULL, problem) ||
        read_number(&members.hold_s, HOLD_MAX_S, &settings->hold_s, problem) ||
        read_proxies(&members.trusted_proxies, settings, problem) ||
        read_hidden_files(&members.hidden_files, settings, problem) ||
        read_log_detail(&members.request_log, &settings->log_detail, problem) ||
        read_flag(&members.reuse_connections, &settings->reuses_connections, problem) ||
        read_flag(&members.retry_reads, &settings->retries_reads, problem) ||
        read_flag(&members.http2, &settings->offers_http2, problem) ||
        acme_read_resolver(&members.resolver, &settings->arena, &settings->resolver, problem) ||
        read_named_file(&members.fallback_authority, settings, &settings->fallback_authority, problem) ||
        read_routes(&members.routes, read_port_route, GATEWAY_ROUTES_MAX, settings, problem))
        return problem->status;
    if (members.sites.value.length && read_sites(members.sites.value, settings, problem))
        return problem_within(problem, "sites");
    if (members.health.value.length && read_health(members.health.value, settings, problem))
        return problem_within(problem, "health");
    if (members.maintenance.value.length && read_maintenance(members.maintenance.value, settings, problem))
        return problem_within(problem, "maintenance");
    return acme_settings_read(&members.acme, &settings->arena, &settings->acme, problem);
}

int settings_read(const char *path, struct settings *settings, struct problem *problem)
{
    const char *text = NULL;
    *settings = (struct settings){
        .digest = FNV1A_64_START, .hold_s = DEFAULT_HOLD_S, .reuses_connections = true, .offers_http2 = true
    };
    if (read_file(settings, path, &text, problem))
        return FAIL(problem, "can't read the routes file: %s", problem->message);
    if (!read_document(text, settings, problem))
        return 0;
    struct problem cause = *problem;
    return FAIL(problem, "the routes file is invalid: %s%s%s", cause.where, *cause.where ? ": " : "", cause.message);
}

void settings_clear(struct settings *settings)
{
    arena_clear(&settings->arena);
    *settings = (struct settings){ 0 };
}

const unsigned *settings_find_port(const struct settings *settings, unsigned port)
{
    for (size_t i = 0; i < settings->port_count; i++)
        if (settings->ports[i] == port)
            return &settings->ports[i];
    return NULL;
}

const struct site_name *sites_find_name(const struct sites *sites, const char *name)
{
    return ARRAY_FIND(sites->names, sites->name_count, name, name);
}
