/* settings.c - reads and checks the file of routes, see settings.h */
#include "node/ingress/settings.h"

#include <string.h>
#include <sys/socket.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/json/json_members.h"
#include "common/service/program/text_file.h"
#include "common/service/support/failure.h"

#define DEFAULT_HOLD_S 90
#define HOLD_MAX_S 3600
#define TARGETS_MAX 4096

static int read_file(struct settings *settings, const char *path, const char **text, struct problem *problem)
{
    AUTO_FREE char *content = NULL;
    if (text_file_read(path, &content, problem))
        return problem->status;
    settings->digest = fnv1a_64(settings->digest, content, strlen(content) + 1);
    *text = arena_copy(&settings->arena, content, strlen(content));
    return *text ? 0 : problem_no_memory(problem);
}

/* `number` stays if the member is absent, and must not be 0 then. */
static int read_number(const struct json_member *member, unsigned most, unsigned *number, struct problem *problem)
{
    struct json_reader reader = json_member_reader(member);
    int64_t value = *number;
    if ((member->value.length && !json_reader_integer(&reader, &value)) || value < 1 || value > most)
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
        return problem_invalid(problem, member->name, "expected auto, http or tcp");
    return 0;
}

static int read_flag(const struct json_member *member, bool *flag, struct problem *problem)
{
    *flag = json_member_is_boolean(member, true);
    if (member->value.length && !*flag && !json_member_is_boolean(member, false))
        return problem_invalid(problem, member->name, "expected true or false");
    return 0;
}

static int read_check(const struct json_member *member, struct arena *arena, const char **check,
                      struct problem *problem)
{
    if (!member->value.length)
        return 0;
    const char *path = *check = json_member_text(member, arena);
    if (!path || !gateway_can_check(path))
        return problem_invalid(problem, member->name, "expected / and then letters, digits and / . _ ~ ? = & -");
    return 0;
}

static int read_certificate(const struct json_member *member, struct settings *settings, const char **text,
                            struct problem *problem)
{
    if (!member->value.length)
        return 0;
    const char *path = json_member_text(member, &settings->arena);
    if (!path)
        return problem_invalid(problem, member->name, "expected the path of a file");
    if (read_file(settings, path, text, problem)) {
        struct problem cause = *problem;
        return problem_invalid(problem, member->name, "can't read its file: %s", cause.message);
    }
    if (!strstr(*text, "BEGIN CERTIFICATE") || !strstr(*text, "PRIVATE KEY"))
        return problem_invalid(problem, member->name, "expected a file with a certificate and its key, as PEM");
    return 0;
}

static bool read_endpoint(struct json_reader *reader, struct endpoint *endpoint)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_span string;
    const char *text = json_reader_string(reader, &string) ? json_span_text(string, &arena, NULL) : NULL;
    return text && endpoint_parse(text, endpoint);
}

static size_t count_items(const struct json_member *member)
{
    struct json_reader reader = json_member_reader(member);
    size_t count = 0;
    if (json_reader_enter(&reader, JSON_KIND_ARRAY))
        while (json_reader_item(&reader) && json_reader_skip(&reader, NULL))
            count++;
    return count;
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
                        struct port_route *route, struct problem *problem)
{
    route->target_count = count_items(targets) + count_items(fallbacks);
    if (route->target_count > TARGETS_MAX)
        return problem_invalid(problem, targets->name, "expected at most %d", TARGETS_MAX);
    struct target *next = arena_take(arena, route->target_count + 1, sizeof *next);
    if (!(route->targets = next))
        return problem_no_memory(problem);
    return read_list(targets, false, &next, problem) ? problem->status : read_list(fallbacks, true, &next, problem);
}

static int read_route(struct json_span object, struct settings *settings, struct port_route *route,
                      struct problem *problem)
{
    enum { PORT, PUBLIC_PORT, PROTOCOL, TARGETS, FALLBACKS, CHECK, CERTIFICATE, PROXY_PROTOCOL, END };
    struct json_member members[END + 1] = {
        [PORT].name = "port",
        [PUBLIC_PORT].name = "public_port",
        [PROTOCOL].name = "protocol",
        [TARGETS].name = "targets",
        [FALLBACKS].name = "fallbacks",
        [CHECK].name = "check",
        [CERTIFICATE].name = "certificate",
        [PROXY_PROTOCOL].name = "proxy_protocol",
    };
    if (json_members_take(object, members, NULL, problem) ||
        read_number(&members[PORT], UINT16_MAX, &route->port, problem))
        return problem->status;
    if (settings_find_route(settings, route->port))
        return problem_invalid(problem, "port", "another route has it too");
    route->public_port = route->port;
    if (read_number(&members[PUBLIC_PORT], UINT16_MAX, &route->public_port, problem) ||
        read_protocol(&members[PROTOCOL], &route->protocol, problem) ||
        read_targets(&members[TARGETS], &members[FALLBACKS], &settings->arena, route, problem) ||
        read_check(&members[CHECK], &settings->arena, &route->check, problem) ||
        read_flag(&members[PROXY_PROTOCOL], &route->sends_proxy_protocol, problem))
        return problem->status;
    return read_certificate(&members[CERTIFICATE], settings, &route->certificate, problem);
}

static int read_routes(const struct json_member *member, struct settings *settings, struct problem *problem)
{
    struct json_reader reader = json_member_reader(member);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY) || count_items(member) > GATEWAY_ROUTES_MAX)
        return problem_invalid(problem, member->name, "expected a list of at most %d routes", GATEWAY_ROUTES_MAX);
    for (struct json_span object; json_reader_item(&reader) && json_reader_skip(&reader, &object);) {
        if (read_route(object, settings, &settings->routes[settings->route_count], problem))
            return problem_within(problem, "routes[%zu]", settings->route_count);
        settings->route_count++;
    }
    return 0;
}

static int read_resolver(const struct json_member *member, struct endpoint *resolver, struct problem *problem)
{
    struct json_reader reader = json_member_reader(member);
    if (member->value.length && (!read_endpoint(&reader, resolver) || resolver->family == AF_UNSPEC))
        return problem_invalid(problem, member->name, "expected ADDRESS:PORT");
    return 0;
}

/* Unknown members are passed over, here and in a route: a running gateway may be older than its file. */
static int read_document(const char *text, struct settings *settings, struct problem *problem)
{
    enum { HOLD, RESOLVER, ROUTES, END };
    struct json_member members[END + 1] = {
        [HOLD].name = "hold_s", [RESOLVER].name = "resolver", [ROUTES].name = "routes"
    };
    if (json_members_take((struct json_span){ text, strlen(text) }, members, NULL, problem) ||
        read_number(&members[HOLD], HOLD_MAX_S, &settings->hold_s, problem) ||
        read_resolver(&members[RESOLVER], &settings->resolver, problem))
        return problem->status;
    return read_routes(&members[ROUTES], settings, problem);
}

int settings_read(const char *path, struct settings *settings, struct problem *problem)
{
    const char *text = NULL;
    *settings = (struct settings){ .digest = FNV1A_64_START, .hold_s = DEFAULT_HOLD_S };
    if (read_file(settings, path, &text, problem))
        return FAIL(problem, "can't read the file of routes: %s", problem->message);
    if (!read_document(text, settings, problem))
        return 0;
    struct problem cause = *problem;
    return FAIL(problem, "the file of routes is refused: %s%s%s", cause.where, *cause.where ? ": " : "", cause.message);
}

void settings_clear(struct settings *settings)
{
    arena_clear(&settings->arena);
    *settings = (struct settings){ 0 };
}

const struct port_route *settings_find_route(const struct settings *settings, unsigned port)
{
    for (size_t i = 0; i < settings->route_count; i++)
        if (settings->routes[i].port == port)
            return &settings->routes[i];
    return NULL;
}
