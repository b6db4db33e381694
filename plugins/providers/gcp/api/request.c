/* request.c - what Google Cloud's REST APIs have of their own, see request.h */
#include "plugins/providers/gcp/api/request.h"

#include <string.h>

#include "plugins/common/cloud/api/formats.h"
#include "sdk/kit/plugin.h"

/* An operation's `wait` answers after two minutes at the latest. */
#define WAIT_TIMEOUT_MS 180000

/* A UUID of version 8 (RFC 9562, 5.8), whose bits are an application's own. */
const char *gcp_request_id(struct memories_call *call, const char *token)
{
    char hex[SHA256_HEX];
    if (!digest_sha256_hex(token, strlen(token), hex))
        return NULL;
    return plugin_format(call, "%.8s-%.4s-8%.3s-a%.3s-%.12s", hex, hex + 8, hex + 12, hex + 15, hex + 18);
}

static int32_t locate(struct memories_call *call, const void *setting, const struct rest_request *request,
                      const char **url, struct rest_reply *reply)
{
    const char *base = gcp_service_url(call, ((const struct gcp_setting *)setting)->settings, request->service);
    *url = base ? plugin_format(call, "%s%s", base, request->path) : NULL;
    return base ? MEMORIES_OK : MEMORIES_INVALID; /* reported */
}

static bool is_wait(const struct rest_request *request)
{
    size_t length = strcspn(request->path, "?");
    return length > 5 && !strncmp(request->path + length - 5, "/wait", 5);
}

static void authorize(struct rest_message *message, struct memories_call *call, const void *setting,
                      const struct rest_request *request)
{
    const struct gcp_setting *who = setting;
    rest_add_header(message, plugin_format(call, "Authorization: Bearer %s", who->token));
    if (who->quota_project)
        rest_add_header(message, plugin_format(call, "X-Goog-User-Project: %s", who->quota_project));
    if (!request->timeout_ms && is_wait(request))
        message->http.timeout_ms = WAIT_TIMEOUT_MS;
}

static struct memories_error_detail explain(struct memories_call *call, const void *setting,
                                            const struct rest_request *request, const char *what, json_object *document,
                                            struct rest_reply *reply)
{
    const struct gcp_failure_place place = { .what = what,
                                             .service = gcp_service_name(request->service),
                                             .project = ((const struct gcp_setting *)setting)->project };
    return gcp_failure_of_reply(call, &place, document, reply->status, &reply->reason);
}

const struct rest_api gcp_api = { .locate = locate, .authorize = authorize, .parse = rest_parse, .explain = explain };
