/* exchange.c - one request to a cloud with its reply, see recorder.h */
#include "operations/tools/trial/recorder.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* Azure's list of the machine sizes in a region takes some megabytes. */
#define REPLY_BYTES_MAX (8u << 20)

/* Actions that exchange credentials for others. */
static const char *const logins[] = { "AssumeRole*",   "*token",  "*token/*", "*tokeninfo",
                                      "*credentials*", "*:sign*", NULL };
/* Actions whose replies name only what the cloud offers to everybody. */
static const char *const catalogs[] = { "DescribeInstanceType*",
                                        "DescribeAvailabilityZones",
                                        "*.GetServiceQuota",
                                        "GET */machineTypes",
                                        "GET */machineTypes/*",
                                        "GET */acceleratorTypes",
                                        "GET */projects/ubuntu-os-cloud/*",
                                        "GET */Microsoft.Compute/skus",
                                        "GET */locations/*/usages",
                                        "GET */vmSizes",
                                        "GET */publishers/*/versions",
                                        NULL };
/* The headers of replies that providers act on. */
static const char *const reply_headers[] = { "location",          "azure-asyncoperation",
                                             "retry-after",       "x-ms-retry-after-ms",
                                             "x-amz-retry-after", "x-amzn-query-error",
                                             "x-amzn-errortype" };

static int set_text(json_object *entry, const char *name, struct anonymous *anonymous, const char *text,
                    enum anonymous_kind kind)
{
    AUTO_FREE char *copy = anonymous_text(anonymous, text, kind);
    return !copy || json_set_string(entry, name, copy);
}

static int set_document(json_object *entry, const char *name, struct anonymous *anonymous, json_object *document,
                        enum anonymous_kind kind)
{
    return document && json_set_new(entry, name, anonymous_document(anonymous, document, kind));
}

/* ---- The request ---- */

/* The name that AWS has for it, or else method and path. The host is left out: it may be the user's own. New string. */
static char *action_of(const struct memories_http_request *request, json_object *parameters)
{
    const char *target = text_find_header(request->headers, "x-amz-target");
    const char *name = target ? target : json_get_string(parameters, "Action"), *host = strstr(request->url, "://");
    if (name)
        return strdup(name);
    const char *start = host ? host + 3 + strcspn(host + 3, "/?") : "";
    AUTO_FREE char *path = payload_decode(start, strcspn(start, "?"));
    return path ? text_format("%s %s", request->method, path) : NULL;
}

static int set_action(json_object *entry, struct anonymous *anonymous, const char *action)
{
    const char *space = strchr(action, ' ');
    if (!space)
        return set_text(entry, "action", anonymous, action, ANONYMOUS_TERM);
    AUTO_FREE char *path = anonymous_text(anonymous, space + 1, ANONYMOUS_SENT);
    return !path || json_set_format(entry, "action", "%.*s %s", (int)(space - action), action, path);
}

/* The others log in, ask for this machine's address, or have their credentials in the URL. */
static bool is_authorized(const struct memories_http_request *request)
{
    const char *authorization = text_find_header(request->headers, "authorization");
    return text_begins_with(authorization, "Bearer ") || text_begins_with(authorization, "AWS4-HMAC");
}

/* Headers are not recorded, but a message may quote them. */
static int learn_headers(struct anonymous *anonymous, const struct memories_http_request *request)
{
    const char *project = text_find_header(request->headers, "x-goog-user-project");
    const char *authorization = text_find_header(request->headers, "authorization"),
               *key = strstr(authorization, "Credential=");
    const char *start = key ? key + strlen("Credential=") : text_after(authorization, "Bearer ");
    AUTO_FREE char *credential = start ? strndup(start, strcspn(start, "/")) : strdup("");
    AUTO_FREE char *one = credential ? anonymous_text(anonymous, credential, ANONYMOUS_TAG) : NULL;
    AUTO_FREE char *other = anonymous_text(anonymous, project ? project : "", ANONYMOUS_ACCOUNT);
    return !one || !other;
}

/* ---- The reply ---- */

static int set_headers(json_object *entry, struct anonymous *anonymous, const struct memories_http_response *response)
{
    for (size_t i = 0; i < ARRAY_COUNT(reply_headers); i++) {
        const char *value = text_find_header(response->headers, reply_headers[i]);
        enum anonymous_kind kind = text_begins_with(reply_headers[i], "x-amzn-") ? ANONYMOUS_TERM : ANONYMOUS_RECEIVED;
        if (value && set_text(json_ensure_object(entry, "headers"), reply_headers[i], anonymous, value, kind))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* EC2 has the request's id in each reply, so that no two would be equal. */
static int blank_request_id(json_object *reply)
{
    json_each_member(reply, name, root) {
        if (json_get(root, "requestId"))
            return json_set_string(root, "requestId", "");
    }
    return 0;
}

static int set_reply(json_object *entry, struct anonymous *anonymous, const char *action,
                     const struct memories_http_response *response)
{
    if (!response->status)
        return json_set_int(entry, "error_code", response->error_code) || json_set_bool(entry, "sent", response->sent);
    if (set_headers(entry, anonymous, response) ||
        (response->status >= 400 && json_set_string(entry, "request_id", response->request_id)))
        return MEMORIES_NO_MEMORY;
    if (!response->body_bytes)
        return 0;
    if (response->body_bytes > REPLY_BYTES_MAX)
        return json_set_string(entry, "omitted", "size");
    const char *format;
    AUTO_JSON json_object *reply = payload_read(response->body, &format);
    if (!reply)
        return json_set_string(entry, "omitted", "text");
    bool is_public = response->status == 200 && form_matches(action, catalogs);
    return (!strcmp(format, "xml") && blank_request_id(reply)) || json_set_string(entry, "format", format) ||
           set_document(entry, "reply", anonymous, reply, is_public ? ANONYMOUS_TERM : ANONYMOUS_RECEIVED);
}

int exchange_describe(json_object *entry, struct anonymous *anonymous, const struct memories_http_request *request,
                      const struct memories_http_response *response)
{
    const char *query = strchr(request->url, '?'), *format;
    bool is_form =
        text_begins_with(text_find_header(request->headers, "content-type"), "application/x-www-form-urlencoded");
    AUTO_FREE char *text = strndup(request->body ? request->body : "", request->body_bytes);
    AUTO_JSON json_object *parameters = text ? payload_form(is_form ? text : query ? query + 1 : "") : NULL;
    AUTO_FREE char *action = parameters ? action_of(request, parameters) : NULL;
    if (!action)
        return MEMORIES_NO_MEMORY;
    if (!is_authorized(request) || form_matches(action, logins))
        return json_set_string(entry, "action", request->method) || json_set_int(entry, "status", response->status) ||
               json_set_string(entry, "omitted", "credentials");
    json_object_object_del(parameters, "Action");
    AUTO_JSON json_object *body = is_form ? NULL : payload_read(text, &format);
    return learn_headers(anonymous, request) || set_action(entry, anonymous, action) ||
           set_document(entry, "parameters", anonymous, parameters, ANONYMOUS_SENT) ||
           set_document(entry, "body", anonymous, body, ANONYMOUS_SENT) ||
           json_set_int(entry, "status", response->status) || set_reply(entry, anonymous, action, response);
}
