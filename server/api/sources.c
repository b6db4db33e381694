/* sources.c - /v1/sources: maps and satellite data, which the worker has */
#include <string.h>

#include "server/api/worker_sources.h"

static int pass_on(struct request *request)
{
    const struct api *api = request->context;
    AUTO_BUFFER struct buffer path = { 0 }, place = { 0 };
    /* NULL unless a value is asked for a note. A map may have a field of the same name. */
    const char *route = request->argument ? strchr(request->argument, '/') : NULL;
    const char *id = route && !strcmp(route, "/value") ? request_parameter(request, "memory") : NULL;
    if (id && worker_sources_find_place(request, id, &place))
        return request->problem.status;
    relay_add_target(&path, request);
    if (id && request->is_space_parameter) /* the link to the next page has to lead to the same note */
        buffer_printf(&path, "&space=%s", request->space);
    if (path.failed)
        return problem_no_memory(&request->problem);
    const struct errand errand = {
        .path = path.data, .body = id ? &place : NULL, .timeout_ms = SOURCE_PATIENCE_MS, .changes_nothing = true
    };
    return relay_pass(api->relay, &errand, request);
}

static int answer_list(struct request *request)
{
    const struct api *api = request->context;
    if (api->relay)
        return pass_on(request);
    buffer_add(&request->answer, "{\"sources\":[]}");
    return api_check_parameters(request, NULL);
}

static int answer_source(struct request *request)
{
    const struct api *api = request->context;
    if (api->relay)
        return pass_on(request);
    return problem_set(&request->problem, 404, "not_found",
                       "this server has no sources: add them to server.sources in the deployment's configuration, "
                       "or start the server with --worker");
}

const struct route sources_routes[] = {
    { .method = "GET", .path = "/v1/sources", .right = RIGHT_READ, .answer = answer_list },
    { .method = "GET", .path = "/v1/sources/*", .right = RIGHT_READ, .answer = answer_source, .is_abortable = true },
    { 0 },
};
