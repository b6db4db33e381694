/* spaces.c - the route /v1/spaces: those that have notes, as far as the token may know */
#include <inttypes.h>

#include "server/api/api.h"

static int list_spaces(struct request *request)
{
    const struct api *api = request->context;
    struct buffer *answer = &request->answer;
    struct space_listing listing = { .only = request->has_all_spaces ? NULL : request->space,
                                     .after = request_parameter(request, "after") };
    if (api_check_parameters(request, (const char *[]){ "limit", "after", "revision", NULL }) ||
        api_read_limit(request, LIMIT_MAX, &listing.limit) || api_catch_up(request) ||
        store_spaces(api->store, &listing, &request->arena, &request->problem))
        return request->problem.status;

    buffer_add(answer, "{\"spaces\":[");
    for (size_t i = 0; i < listing.count; i++) {
        buffer_add_member(answer, i ? ",{\"name\":" : "{\"name\":", listing.spaces[i].name);
        buffer_printf(answer, ",\"count\":%" PRId64 "}", listing.spaces[i].notes);
    }
    buffer_printf(answer, "],\"revision\":%" PRId64 ",\"links\":[", listing.revision);
    if (listing.has_more) {
        buffer_add(answer, "{\"rel\":\"next\",\"href\":");
        api_add_link(answer, request, "after", listing.spaces[listing.count - 1].name);
        buffer_add(answer, "}");
    }
    buffer_add(answer, "]}");
    return 0;
}

const struct route spaces_routes[] = {
    { .method = "GET", .path = "/v1/spaces", .right = RIGHT_READ, .answer = list_spaces },
    { 0 },
};
