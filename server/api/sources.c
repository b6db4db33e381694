/* sources.c - /v1/sources: maps and satellite data, which the worker has */
#include "server/api/worker_sources.h"

static int pass_on(struct request *request)
{
    const struct api *api = request->context;
    AUTO_BUFFER struct buffer path = { 0 };
    relay_add_target(&path, request);
    if (path.failed)
        return problem_no_memory(&request->problem);
    return relay_pass(api->relay, &(struct errand){ .path = path.data, .timeout_ms = SOURCE_PATIENCE_MS }, request);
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
                       "this server has no sources: name them in server.sources of the deployment, or give the server "
                       "--worker");
}

const struct route sources_routes[] = {
    { .method = "GET", .path = "/v1/sources", .right = RIGHT_READ, .answer = answer_list },
    { .method = "GET", .path = "/v1/sources/*", .right = RIGHT_READ, .answer = answer_source, .is_abortable = true },
    { 0 },
};
