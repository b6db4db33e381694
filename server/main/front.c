/* front.c - the gateway's settings, from the options; see front.h */
#include "server/main/front.h"

#include <string.h>

#include "common/service/program/daemon.h"

/* GDAL reads ten notes a request, as fast as it gets them, and takes a refusal for their end. */
#define DEFAULT_RATE 20000
#define DEFAULT_WRITE_RATE 10000
/* All servers and workers of a deployment have this name. */
#define WORKER_CERTIFICATE_NAME "memories-server"

static int plan_other_service(const struct options *options, struct arena *arena, struct gateway_settings *settings,
                              struct problem *problem)
{
    const struct gateway_rule rules[] = {
        { "GET", options->health_path, RIGHT_NONE, OPEN_BODY_BYTES_MAX, false },
        { "GET", NULL, RIGHT_READ, BULK_BYTES_MAX, false },
        { "OPTIONS", NULL, RIGHT_READ, BULK_BYTES_MAX, false },
        { NULL, NULL, RIGHT_WRITE, BULK_BYTES_MAX, false },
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

static int plan_log_tunnel(const struct options *options, struct arena *arena, struct gateway_tunnel *tunnel,
                           struct problem *problem)
{
    *tunnel = (struct gateway_tunnel){ .name = options->upstream_name,
                                       .authority = options->authority,
                                       .client = { options->client_certificate, options->client_key } };
    endpoint_parse(options_upstream(options), &tunnel->upstream);
    if (!tunnel->name && !(tunnel->name = arena_copy(arena, tunnel->upstream.host, strlen(tunnel->upstream.host))))
        return problem_no_memory(problem);
    return 0;
}

int front_plan(const struct options *options, struct arena *arena, struct gateway_settings *settings,
               struct problem *problem)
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
        .tunnels[TUNNEL_WORKER] = { .name = WORKER_CERTIFICATE_NAME, .authority = options->worker_authority },
    };
    if (options->worker_authority)
        endpoint_parse(options->worker, &settings->tunnels[TUNNEL_WORKER].upstream);
    if (options->authority && plan_log_tunnel(options, arena, &settings->tunnels[TUNNEL_LOG], problem))
        return problem->status;
    return options->gateway_for.count ? plan_other_service(options, arena, settings, problem) : 0;
}
