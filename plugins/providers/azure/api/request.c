/* request.c - how Azure's REST APIs differ from others, see client.h */
#include "plugins/providers/azure/api/client.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

static const struct azure_cloud *cloud_of(const void *setting)
{
    return ((const struct azure_setting *)setting)->cloud;
}

/* ---- Asking ---- */

static bool is_url(const char *path)
{
    return *path != '/';
}

/* Escapes the bytes beyond ASCII, which the name of a resource group may have. */
static const char *join_url(struct memories_call *call, const char *base, const char *path)
{
    struct buffer url = plugin_buffer(call);
    buffer_add(&url, base);
    for (; *path; path++) {
        if ((unsigned char)*path < 0x80)
            buffer_add_bytes(&url, path, 1);
        else
            buffer_printf(&url, "%%%02X", (unsigned char)*path);
    }
    return buffer_text(&url);
}

/* The request's URL. It must belong to the service, because the request contains the access token. */
static int32_t locate(struct memories_call *call, const void *setting, const struct rest_request *request,
                      const char **url, struct rest_reply *reply)
{
    const struct azure_cloud *cloud = cloud_of(setting);
    const char *name = azure_service_name(request->service), *base = cloud->services[request->service].url;
    if (!base) {
        reply->error = rest_error(call, request, MEMORIES_UNSUPPORTED, "was not sent");
        reply->error.cause =
            plugin_format(call, "the endpoint of the Azure service %s in the cloud %s is unknown", name, cloud->name);
        reply->error.hint = request->service == AZURE_LOGS ? "set the endpoint in AZURE_LOG_ANALYTICS_ENDPOINT" : NULL;
    } else if (is_url(request->path) && !azure_service_has(cloud, request->service, request->path)) {
        reply->error = rest_error(call, request, MEMORIES_DENIED, "was not sent");
        reply->error.cause =
            plugin_format(call, "%.*s is not at %s", (int)strcspn(request->path, "?"), request->path, base);
    } else {
        *url = join_url(call, is_url(request->path) ? "" : base, request->path);
    }
    return MEMORIES_OK;
}

static void authorize(struct rest_message *message, struct memories_call *call, const void *setting,
                      const struct rest_request *request)
{
    const struct azure_setting *who = setting;
    rest_add_header(message, plugin_format(call, "Authorization: Bearer %s", who->tokens[request->service]));
}

/* ---- Reading ---- */

/* Some services put a byte order mark before their errors. A few lists are plain arrays: they are put into an object as
 * its `value`, as in other lists. */
static json_object *parse(const struct memories_http_response *response)
{
    const char *text = response->body;
    size_t mark = response->body_bytes >= 3 && !memcmp(text, BYTE_ORDER_MARK, 3) ? 3 : 0;
    json_object *document = response->body_bytes > mark ? json_tokener_parse(text + mark) : json_object_new_object();
    if (json_object_is_type(document, json_type_object))
        return document;
    json_object *list = json_object_is_type(document, json_type_array) ? json_object_new_object() : NULL;
    if (list && !json_set_new(list, "value", document))
        return list;
    json_object_put(list ? list : document);
    return NULL;
}

/* The header Azure-AsyncOperation is preferred, because its URL tells more than that of Location. */
static const char *find_poll(struct memories_call *call, const struct azure_cloud *cloud, enum azure_service service,
                             const struct memories_http_response *response)
{
    static const char *const names[] = { "azure-asyncoperation", "location" };
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        const char *url = header_find(response, names[i]);
        if (url && azure_service_has(cloud, service, url))
            return plugin_format(call, "%s", url);
    }
    return NULL;
}

/* Finds out from a reply whether a change goes on. Without a URL for that, the object itself is asked. */
static void follow(struct memories_call *call, const void *setting, const struct rest_request *request, const char *url,
                   const struct memories_http_response *response, struct rest_reply *reply)
{
    bool is_look = !strcmp(request->method, "GET") || !strcmp(request->method, "HEAD");
    const char *state = azure_state_of(reply->document);
    if (is_look && !is_url(request->path))
        return;
    if (is_look)
        reply->error = azure_operation_error(call, reply->document, &reply->reason);
    if (reply->error.code)
        return;
    if (!is_look || reply->status == 202)
        reply->poll = find_poll(call, cloud_of(setting), request->service, response);
    if (!reply->poll && (azure_state_goes_on(state) || (is_look && reply->status == 202)))
        reply->poll = url;
    reply->poll_after_ms = reply->poll ? header_retry_after_ms(response) : 0;
}

static struct memories_error_detail explain(struct memories_call *call, const void *setting,
                                            const struct rest_request *request, const char *what, json_object *document,
                                            struct rest_reply *reply)
{
    const struct azure_failure_place place = { .what = what,
                                               .path = request->path,
                                               .audience = cloud_of(setting)->services[request->service].audience,
                                               .challenge = reply->challenge };
    return azure_failure_of_reply(call, &place, document, reply->status, &reply->reason);
}

const struct rest_api azure_api = {
    .locate = locate, .authorize = authorize, .parse = parse, .explain = explain, .follow = follow
};
