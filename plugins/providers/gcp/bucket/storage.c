/* storage.c - the verbs of a bucket on Cloud Storage, by its JSON API; an upload in parts is a resumable one */
#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/api/reason.h"
#include "plugins/common/cloud/bucket/bucket.h"
#include "plugins/providers/gcp/api/request.h"
#include "plugins/providers/gcp/gcp.h"

/* "Resume Incomplete": the answer to each part but the last. */
#define STATUS_INCOMPLETE 308

/* ---- Asking ---- */

/* Uploads go to the same host, with /upload in front of the path. */
static const char *upload_url(struct memories_call *call, const char *url)
{
    const char *path = strchr(strstr(url, "://") + 3, '/');
    return plugin_format(call, "%.*s/upload%s", (int)(path - url), url, path);
}

/* objects: the URL of the bucket's collection. */
static const char *url_of(struct memories_call *call, const struct bucket_request *request, const char *objects)
{
    const char *key = request->key, *uploads = upload_url(call, objects);
    switch (request->verb) {
    case BUCKET_CREATE:
        return url_query(call, uploads, "uploadType", "media", "name", key, "ifGenerationMatch", "0", NULL);
    case BUCKET_PUT:
        return url_query(call, uploads, "uploadType", "media", "name", key, NULL);
    case BUCKET_GET:
        return plugin_format(call, "%s/%s?alt=media", objects, bucket_quote(call, key, ""));
    case BUCKET_DELETE:
        return plugin_format(call, "%s/%s", objects, bucket_quote(call, key, ""));
    case BUCKET_LIST: {
        const char *url =
            url_query(call, objects, "prefix", key, "maxResults", plugin_format(call, "%d", request->limit), "fields",
                      "kind,nextPageToken,items(name,size,timeCreated)", NULL);
        return request->cursor ? url_query(call, url, "pageToken", request->cursor, NULL) : url;
    }
    case BUCKET_BEGIN:
        return url_query(call, uploads, "uploadType", "resumable", "name", key, NULL);
    default: /* An upload's id is only the query of its URL, so that no response can send the token to another host. */
        return uploads ? plugin_format(call, "%s%s", uploads, request->upload->id) : NULL;
    }
}

static int64_t last_byte(const struct bucket_request *part)
{
    return part->offset + (int64_t)part->body_bytes - 1;
}

static void set_content(struct memories_call *call, struct bucket_request *request)
{
    struct bucket_message *message = &request->message;
    if (request->body)
        bucket_add_header(message, "Content-Type: application/octet-stream");
    if (request->verb == BUCKET_BEGIN) {
        bucket_add_header(message, "Content-Type: application/json");
        message->body = "{}";
        message->body_bytes = strlen(message->body);
    } else if (request->verb == BUCKET_PUT_PART) {
        bucket_add_header(message, plugin_format(call, "Content-Range: bytes %" PRId64 "-%" PRId64 "/%" PRId64,
                                                 request->offset, last_byte(request), request->upload->bytes));
    } else if (request->verb == BUCKET_ABORT) {
        bucket_add_header(message, "Content-Length: 0");
    }
}

static int32_t find_token(struct gcp_client *client, struct memories_call *call, struct bucket_message *message)
{
    struct access_token *token = plugin_allocate(call, sizeof *token);
    message->signer = token;
    return token ? gcp_client_token(client, call, NULL, token) : plugin_no_memory(call);
}

/* With a slash at its end. NULL: reported. */
static const char *service_url(struct cloud *cloud, struct memories_call *call)
{
    const char *named = json_get_string(cloud->bucket.options, BUCKET_ENDPOINT);
    if (!named)
        return gcp_service_url(call, &((struct gcp *)cloud)->client.settings, GCP_STORAGE);
    if (bucket_address_require_https(&cloud->bucket, call))
        return NULL;
    bool has_path = strchr(strstr(named, "://") + 3, '/');
    const char *url = plugin_format(call, "%s/%s", named, has_path ? "" : "storage/v1/");
    if (!url)
        plugin_no_memory(call);
    return url;
}

static int32_t compose(struct cloud *cloud, struct memories_call *call, struct bucket_request *request)
{
    /* The last part finishes an upload, and an unfinished one expires after a week. */
    static const char *const methods[] = {
        [BUCKET_CREATE] = "POST",   [BUCKET_PUT] = "POST",     [BUCKET_GET] = "GET",      [BUCKET_LIST] = "GET",
        [BUCKET_DELETE] = "DELETE", [BUCKET_BEGIN] = "POST",   [BUCKET_PUT_PART] = "PUT", [BUCKET_FINISH] = NULL,
        [BUCKET_CONFIRM] = NULL,    [BUCKET_ABORT] = "DELETE",
    };
    struct gcp_client *client = &((struct gcp *)cloud)->client;
    struct bucket_message *message = &request->message;
    message->method = methods[request->verb];
    if (!message->method)
        return MEMORIES_OK;
    int32_t code = message->signer ? MEMORIES_OK : find_token(client, call, message);
    if (code)
        return code;
    const char *service = service_url(cloud, call);
    if (!service)
        return MEMORIES_INVALID; /* reported */
    const char *objects = plugin_format(call, "%sb/%s/o", service, cloud->bucket.name);
    if (!objects)
        return plugin_no_memory(call);
    message->url = url_of(call, request, objects);
    const struct access_token *token = message->signer;
    bucket_add_header(message, plugin_format(call, "Authorization: Bearer %s", token->text));
    if (token->quota_project)
        bucket_add_header(message, plugin_format(call, "X-Goog-User-Project: %s", token->quota_project));
    set_content(call, request);
    return MEMORIES_OK;
}

/* ---- Reading ---- */

/* Only the words tell a missing object from a missing bucket. */
static bool is_absent(const struct bucket_request *request)
{
    int32_t status = request->response.status;
    if (request->verb == BUCKET_PUT_PART)
        return status == 404 || status == 410 || status == 499;
    return (request->verb == BUCKET_GET || request->verb == BUCKET_DELETE) && status == 404 &&
           strstr(request->response.body, "No such object");
}

static void read_error(struct memories_call *call, struct bucket_request *request, json_object *document)
{
    const struct memories_http_response *response = &request->response;
    const struct gcp_failure_place place = { .what = "the request was refused",
                                             .service = gcp_service_name(GCP_STORAGE) };
    unsigned reason;
    request->error = gcp_failure_of_reply(call, &place, document, response->status, &reason);
    if (!document && *response->body != '<') /* a download's errors are plain text */
        request->error.cause = plugin_format(call, "%.500s", response->body);
    if (request->verb == BUCKET_CREATE && response->status == 412 && reason == REASON_STALE)
        request->outcome = BUCKET_EXISTS;
    else if (is_absent(request))
        request->outcome = BUCKET_ABSENT;
    else if (response->status == 409) /* with another change of the same object */
        request->error.code = MEMORIES_TRANSIENT;
    else if (response->status == 404)
        request->error.hint = "create the bucket: gcloud storage buckets create gs://NAME";
    else if (response->status == 403 && strstr(response->body, "scope(s)"))
        request->error.hint =
            "by default, an instance has read-only access to buckets: stop the instance, and run: gcloud "
            "compute instances set-service-account NAME --scopes=cloud-platform";
    else if (response->status == 403 && strstr(response->body, "storage.objects."))
        request->error.hint =
            "grant the role roles/storage.objectUser on the bucket; to see which identity is in use, run: memories "
            "doctor gcp";
}

/* The service may keep less than it got. The part is then sent again whole: bytes that it has are ignored. */
static void read_incomplete(struct bucket_request *request)
{
    const char *kept = text_after(header_find(&request->response, "range"), "bytes=0-");
    if (kept && strtoll(kept, NULL, 10) == last_byte(request) && request->part < request->upload->part_count)
        request->outcome = BUCKET_DONE;
    else
        bucket_fail(request, MEMORIES_TRANSIENT,
                    "the storage service stored only some of the bytes of an upload chunk");
}

static void read_objects(struct cloud *cloud, struct bucket_request *request, json_object *objects)
{
    json_each(objects, object) {
        const struct bucket_listed listed = { .key = json_get_string(object, "name"),
                                              .bytes = json_get_string(object, "size"),
                                              .modified_ms = rfc3339_parse_ms(json_get_string(object, "timeCreated")) };
        bucket_add_listed(cloud, request, listed);
    }
}

/* Returns whether the response has what the verb needs. */
static bool read_success(struct cloud *cloud, struct memories_call *call, struct bucket_request *request,
                         json_object *document)
{
    const char *location = header_find(&request->response, "location");
    switch (request->verb) {
    case BUCKET_LIST:
        read_objects(cloud, request, json_get_array(document, "items"));
        request->token = plugin_copy(call, json_get_string(document, "nextPageToken"));
        return json_says(document, "kind", "storage#objects");
    case BUCKET_BEGIN:
        request->token = location ? strchr(location, '?') : NULL;
        return request->token;
    case BUCKET_CREATE:
    case BUCKET_PUT:
    case BUCKET_PUT_PART:
        return json_says(
            document, "size",
            plugin_format(call, "%" PRId64, request->upload ? request->upload->bytes : (int64_t)request->body_bytes));
    default:
        return true;
    }
}

static int32_t read_response(struct cloud *cloud, struct memories_call *call, struct bucket_request *request)
{
    if (request->verb == BUCKET_GET && request->outcome == BUCKET_DONE)
        return MEMORIES_OK;
    AUTO_JSON json_object *document = rest_parse(&request->response);
    if (request->verb == BUCKET_PUT_PART && request->response.status == STATUS_INCOMPLETE)
        read_incomplete(request);
    else if (request->outcome == BUCKET_FAILED)
        read_error(call, request, document);
    else if (!read_success(cloud, call, request, document))
        bucket_fail_unreadable(request);
    return MEMORIES_OK;
}

static int32_t correct(struct cloud *cloud, struct memories_call *call, const struct bucket_request *request,
                       bool *is_corrected)
{
    if (request->response.status != 401)
        return MEMORIES_OK;
    const char *refused = ((const struct access_token *)request->message.signer)->text;
    struct access_token token;
    int32_t code = gcp_client_token(&((struct gcp *)cloud)->client, call, refused, &token);
    *is_corrected = !code && !text_equals(token.text, refused);
    return code;
}

const struct bucket_ops storage_ops = {
    .scheme = "gs",
    .options = (const char *const[]){ BUCKET_ENDPOINT, NULL },
    .needs_parts_in_order = true,
    .compose = compose,
    .read = read_response,
    .correct = correct,
};
