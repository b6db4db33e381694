/* openapi.c - /openapi.json, the description of all routes. Tests hold it against the routes and their answers. */
#include <string.h>

#include "common/base/embedded.h"
#include "server/api/api.h"

EMBED_FILE(openapi_document, "server/api/openapi.json");

static int answer_document(struct request *request)
{
    /* OGC API Features demands OpenAPI's own media type, which browsers and most generators don't know. */
    const char *accepted = request_header(request, "Accept");
    if (accepted && strstr(accepted, "openapi+json"))
        request->content_type = OPENAPI_MEDIA_TYPE;
    request_add_header(request, "Vary", "Accept");
    buffer_add_bytes(&request->answer, openapi_document, EMBEDDED_BYTES(openapi_document));
    return 0;
}

const struct route openapi_routes[] = {
    { .method = "GET", .path = "/openapi.json", .right = RIGHT_NONE, .answer = answer_document },
    { 0 },
};
