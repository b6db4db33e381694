/* request.c - requests to AWS: put into words, signed, sent, and the replies read, see request.h */
#include "plugins/providers/aws/api/request.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/rest.h"
#include "plugins/common/cloud/credentials/aws_sign.h"
#include "plugins/providers/aws/api/failure.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define TIMEOUT_MS 60000

/* ---- Asking ---- */

static void set_body(struct rest_message *message, struct memories_call *call, const struct aws_request *request)
{
    size_t bytes = 0;
    const char *body;
    if (request->service->protocol == AWS_PROTOCOL_JSON) {
        body = request->parameters ? json_object_to_json_string_ext(request->parameters, JSON_C_TO_STRING_PLAIN) : "{}";
        bytes = body ? strlen(body) : 0;
    } else {
        body = query_body(call, request->service, request->action, request->parameters, &bytes);
    }
    message->failed |= !body;
    message->http.body = body;
    message->http.body_bytes = (uint32_t)bytes;
}

/* Content-Type first: what follows is the same for all services. */
static void set_headers(struct rest_message *message, struct memories_call *call, const struct aws_request *request,
                        const struct aws_endpoint *endpoint)
{
    rest_add_header(message, plugin_format(call, "Content-Type: %s", request->service->content_type));
    rest_add_header(message, plugin_format(call, "Host: %s", endpoint->authority));
    if (request->service->protocol == AWS_PROTOCOL_JSON)
        rest_add_header(message, plugin_format(call, "X-Amz-Target: %s.%s", request->service->target, request->action));
    /* CloudWatch then names the errors as its query protocol does, which is how they are documented. */
    if (request->service == &aws_cloudwatch)
        rest_add_header(message, "X-Amzn-Query-Mode: true");
}

static void set_signature(struct rest_message *message, struct memories_call *call, const struct aws_setting *setting,
                          const struct aws_request *request, const struct aws_endpoint *endpoint)
{
    char timestamp[SIGN_TIMESTAMP_BYTES];
    const struct aws_identity *identity = setting->identity;
    sign_timestamp(plugin_host->now_ms(call) + setting->clock_offset_ms, timestamp);
    rest_add_header(message, plugin_format(call, "X-Amz-Date: %s", timestamp));
    if (identity->session_token)
        rest_add_header(message, plugin_format(call, "X-Amz-Security-Token: %s", identity->session_token));
    if (message->failed)
        return;
    const struct sign_scope scope = { timestamp, endpoint->signing_region, request->service->signing_name };
    const struct sign_request sign = { .method = "POST",
                                       .path = endpoint->path,
                                       .query = "",
                                       .headers = message->headers,
                                       .body = message->http.body,
                                       .body_bytes = message->http.body_bytes };
    const char *authorization =
        sign_authorization(call, &scope, identity->access_key_id, identity->secret_access_key, &sign);
    rest_add_header(message, authorization ? plugin_format(call, "Authorization: %s", authorization) : NULL);
}

static int32_t compose(struct rest_message *message, struct memories_call *call, const struct aws_setting *setting,
                       const struct aws_request *request)
{
    struct aws_endpoint endpoint;
    int32_t code = aws_endpoint_find(call, setting->settings, request->service, setting->region, &endpoint);
    if (code)
        return code;
    message->http = (struct memories_http_request){
        .size = sizeof message->http, .timeout_ms = TIMEOUT_MS, .method = "POST", .url = endpoint.url
    };
    set_body(message, call, request);
    set_headers(message, call, request, &endpoint);
    if (setting->identity && !message->failed)
        set_signature(message, call, setting, request, &endpoint);
    message->http.headers = message->headers;
    return message->failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- Reading ---- */

/* What a service says about an error, whatever its protocol. */
struct complaint {
    struct memories_call *call;
    const char *code;
    const char *message;
    const char *request_id;
};

static void read_xml_complaint(struct complaint *complaint, json_object *document)
{
    json_object *errors = json_get_object(document, "Errors"); /* EC2's has them one level deeper */
    json_object *error = json_get_object(errors ? errors : document, "Error");
    const char *request_id = json_get_string_or(document, "RequestId", json_get_string(document, "RequestID"));
    complaint->code = plugin_copy(complaint->call, json_get_string(error, "Code"));
    complaint->message = plugin_copy(complaint->call, json_get_string(error, "Message"));
    if (request_id)
        complaint->request_id = plugin_copy(complaint->call, request_id);
}

/* "com.amazonaws.logs#ResourceNotFoundException" and "Name:http://…" -> the name alone */
static const char *bare_name(struct complaint *complaint, const char *name)
{
    const char *hash = name ? strchr(name, '#') : NULL;
    name = hash ? hash + 1 : name;
    return name ? plugin_format(complaint->call, "%.*s", (int)strcspn(name, ":;"), name) : NULL;
}

static void read_json_complaint(struct complaint *complaint, const struct memories_http_response *response,
                                json_object *document)
{
    const char *code = header_find(response, "x-amzn-query-error");
    code = code ? code : json_get_string(document, "__type");
    code = code ? code : header_find(response, "x-amzn-errortype");
    const char *message = json_get_string(document, "message");
    complaint->code = bare_name(complaint, code);
    complaint->message = plugin_copy(complaint->call, message ? message : json_get_string(document, "Message"));
}

static json_object *parse(const struct aws_request *request, const struct memories_http_response *response,
                          bool *no_memory)
{
    *no_memory = false;
    if (request->service->protocol == AWS_PROTOCOL_JSON)
        return rest_parse(response);
    return xml_to_json(response->body, response->body_bytes, no_memory);
}

static struct memories_error_detail make_error(struct memories_call *call, const struct aws_request *request,
                                               int32_t code, const char *how)
{
    const char *message = plugin_format(call, "%s %s", request->action, how);
    struct memories_error_detail error = { .size = sizeof error, .code = code, .message = message };
    return message ? error : rest_out_of_memory();
}

static void read_error(struct memories_call *call, const struct aws_request *request,
                       const struct memories_http_response *response, json_object *document, struct aws_reply *reply)
{
    struct complaint complaint = { .call = call };
    complaint.request_id = plugin_copy(call, response->request_id);
    if (request->service->protocol == AWS_PROTOCOL_JSON)
        read_json_complaint(&complaint, response, document);
    else
        read_xml_complaint(&complaint, document);
    bool is_plan = failure_is_plan(complaint.code, complaint.message);
    int32_t result = plugin_lacks_memory()                       ? MEMORIES_NO_MEMORY
                     : is_plan                                   ? MEMORIES_QUOTA
                     : failure_is_former_type(complaint.message) ? MEMORIES_TRANSIENT
                                                                 : failure_code(complaint.code, response->status);
    const char *retry_after = header_find(response, "x-amz-retry-after"),
               *seconds = header_find(response, "retry-after");
    reply->code = complaint.code;
    reply->error = make_error(call, request, result, "was refused");
    reply->error.http_status = response->status;
    reply->error.request_id = complaint.request_id;
    reply->error.hint = is_plan                                      ? FREE_PLAN_HINT
                        : failure_is_no_balancers(complaint.message) ? NO_BALANCERS_HINT
                                                                     : failure_hint(result, complaint.code);
    reply->error.retry_after_ms = retry_after ? (uint32_t)strtoul(retry_after, NULL, 10)
                                  : seconds   ? (uint32_t)strtoul(seconds, NULL, 10) * 1000
                                              : 0;
    reply->error.cause = plugin_format(call, "%s%s%s", complaint.code ? complaint.code : "HTTP status",
                                       complaint.message || !complaint.code ? ": " : "",
                                       complaint.message ? complaint.message
                                       : complaint.code  ? ""
                                                         : plugin_format(call, "%d", response->status));
}

static void read_reply(struct memories_call *call, const struct aws_request *request,
                       const struct memories_http_response *response, struct aws_reply *reply)
{
    bool no_memory;
    reply->was_sent = response->status || !MEMORIES_HAS(response, memories_http_response, sent) || response->sent;
    if (response->status == 0) {
        reply->error = make_error(call, request, response->error_code, "got no response");
        reply->error.cause = plugin_copy(call, response->error);
        return;
    }
    reply->date_ms = header_date_ms(response);
    AUTO_JSON json_object *document = parse(request, response, &no_memory);
    if (no_memory) {
        reply->error =
            make_error(call, request, MEMORIES_NO_MEMORY, "got a response, but ran out of memory reading it");
    } else if (response->status < 200 || response->status > 299) {
        read_error(call, request, response, document, reply);
    } else if (!document) {
        reply->error = make_error(call, request, MEMORIES_TRANSIENT, "got a response that can't be parsed");
        reply->error.cause = plugin_format(call, "%u bytes that can't be parsed as %s", response->body_bytes,
                                           request->service->protocol == AWS_PROTOCOL_JSON ? "JSON object" : "XML");
    } else {
        char name[64]; /* <XResponse><XResult>…</XResult> */
        snprintf(name, sizeof name, "%sResult", request->action);
        json_object *result = request->service->protocol == AWS_PROTOCOL_QUERY ? json_get(document, name) : NULL;
        reply->document = result ? json_ref(result) : STEAL(document);
    }
}

static void suspect_region(struct memories_call *call, const char *region, struct aws_reply *reply)
{
    if (failure_is(reply->code, FAILURE_UNKNOWN_KEY) && aws_region_is_optional(region))
        reply->error.hint =
            plugin_format(call,
                          "AWS returns this error in a region that the account has not enabled: enable the "
                          "region (aws account enable-region --region-name %s), or choose another region; "
                          "if the region is enabled, the credentials are wrong",
                          region);
}

/* ---- Both ---- */

int32_t aws_exchange(struct memories_call *call, const struct aws_setting *setting, const struct aws_request *requests,
                     size_t count, struct aws_reply *replies)
{
    memset(replies, 0, count * sizeof *replies);
    struct rest_message *messages = plugin_host->allocate(call, (count + 1) * sizeof *messages);
    const struct memories_http_request **list = plugin_host->allocate(call, (count + 1) * sizeof *list);
    const struct memories_http_response **responses = plugin_host->allocate(call, (count + 1) * sizeof *responses);
    if (!messages || !list || !responses)
        return plugin_no_memory(call);
    for (size_t i = 0; i < count; i++) {
        int32_t code = compose(&messages[i], call, setting, &requests[i]);
        if (code)
            return code;
        list[i] = &messages[i].http;
    }
    int32_t code = count ? plugin_http(call, list, count, responses) : MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        read_reply(call, &requests[i], responses[i], &replies[i]);
        suspect_region(call, setting->region, &replies[i]);
    }
    return code;
}

int aws_add_filter(json_object *parameters, const char *name, const char *value)
{
    json_object *filter = json_add_new_object(json_ensure_array(parameters, "Filter"));
    return json_set_string(filter, "Name", name) | json_add_string(json_set_new_array(filter, "Value"), value);
}

void aws_replies_clear(struct aws_reply *replies, size_t count)
{
    for (size_t i = 0; replies && i < count; i++)
        json_object_put(STEAL(replies[i].document));
}

bool aws_reply_may_have_effect(const struct aws_reply *reply)
{
    if (!reply->error.code)
        return reply->document;   /* without one nothing was sent */
    if (reply->error.http_status) /* what AWS refuses it has not done; what fails within it it may have */
        return reply->error.http_status >= 500 && reply->error.code == MEMORIES_TRANSIENT;
    return reply->was_sent;
}
