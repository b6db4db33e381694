/* front.c - the gateway's settings, from the options and the routes; see front.h */
#include "server/main/front.h"

#include <string.h>

#include "server/http/service.h"

/* GDAL reads ten notes a request, as fast as it gets them, and takes a refusal for their end. */
#define DEFAULT_RATE 20000
#define DEFAULT_WRITE_RATE 10000
/* Less than HAProxy's buffer, so that no body without a token keeps the service waiting. */
#define OPEN_BODY_BYTES_MAX 4096

static int plan_own_service(const struct route *const *tables, struct arena *arena, struct gateway_settings *settings,
                            struct problem *problem)
{
    size_t count = 1;
    for (const struct route *const *table = tables; *table; table++)
        for (const struct route *route = *table; route->path; route++)
            count++;
    struct gateway_rule *rule = arena_take(arena, count, sizeof *rule);
    if (!rule)
        return problem_no_memory(problem);
    settings->health_path = "/healthz";
    settings->rules = rule;
    settings->rule_count = count;
    for (const struct route *const *table = tables; *table; table++) {
        for (const struct route *route = *table; route->path; route++) {
            int64_t bytes_max = route->is_bulk ? BULK_BYTES_MAX : (int64_t)BODY_BYTES_MAX;
            *rule++ = (struct gateway_rule){ route->method, route->path, route->right,
                                             route->right == RIGHT_NONE ? OPEN_BODY_BYTES_MAX : bytes_max };
        }
    }
    *rule = (struct gateway_rule){ "GET", NULL, RIGHT_NONE, OPEN_BODY_BYTES_MAX };
    return 0;
}

static int plan_other_service(const struct options *options, struct arena *arena, struct gateway_settings *settings,
                              struct problem *problem)
{
    const struct gateway_rule rules[] = {
        { "GET", options->health_path, RIGHT_NONE, OPEN_BODY_BYTES_MAX },
        { "GET", NULL, RIGHT_READ, BULK_BYTES_MAX },
        { "OPTIONS", NULL, RIGHT_READ, BULK_BYTES_MAX },
        { NULL, NULL, RIGHT_WRITE, BULK_BYTES_MAX },
    };
    struct gateway_rule *copy = arena_take(arena, 1, sizeof rules);
    struct endpoint *servers = arena_take(arena, options->gateway_for.count, sizeof *servers);
    if (!copy || !servers)
        return problem_no_memory(problem);
    memcpy(copy, rules, sizeof rules);
    size_t first = options->health_path ? 0 : 1;
    settings->rules = copy + first;
    settings->rule_count = sizeof rules / sizeof rules[0] - first;
    for (size_t i = 0; i < options->gateway_for.count; i++)
        endpoint_parse(options->gateway_for.items[i], &servers[i]);
    settings->servers = servers;
    settings->server_count = options->gateway_for.count;
    return 0;
}

int front_plan(const struct options *options, const struct route *const *tables, struct arena *arena,
               struct gateway_settings *settings, struct problem *problem)
{
    *settings = (struct gateway_settings){
        .identity = { options->certificate, options->key },
        .site = { .certificate = options->site_certificate },
        .takes_plain_tokens = options->plain,
        .rate = options->rate ? options->rate : DEFAULT_RATE,
        .write_rate = options->write_rate ? options->write_rate : DEFAULT_WRITE_RATE,
        .timeout_s = options->request_timeout_s,
        .health_path = options->health_path,
        .requests_max = SERVICE_REQUESTS_MAX,
        .tunnel = { .name = options->upstream_name,
                    .authority = options->authority,
                    .client = { options->client_certificate, options->client_key } },
    };
    if (options->authority) {
        struct gateway_tunnel *tunnel = &settings->tunnel;
        endpoint_parse(options_upstream(options), &tunnel->upstream);
        if (!tunnel->name && !(tunnel->name = arena_copy(arena, tunnel->upstream.host, strlen(tunnel->upstream.host))))
            return problem_no_memory(problem);
    }
    if (options->gateway_for.count)
        return plan_other_service(options, arena, settings, problem);
    return plan_own_service(tables, arena, settings, problem);
}
