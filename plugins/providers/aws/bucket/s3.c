/*
 * s3.c - the verbs of a bucket on Amazon S3, and on services that are compatible with it (Amazon S3 API Reference)
 *
 * Requests have the oldest forms, which all of these know: no aws-chunked, and no x-amz-checksum-*.
 */
#include <ctype.h>
#include <openssl/evp.h>
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/common/cloud/bucket/bucket.h"
#include "plugins/common/cloud/credentials/aws_sign.h"
#include "plugins/providers/aws/api/request.h"
#include "plugins/providers/aws/aws.h"
#include "sdk/kit/http.h"

/* It tells where any bucket is, and is what compatible services without regions expect. */
#define DEFAULT_REGION "us-east-1"
#define MARK_HEADER "x-amz-meta-memories-upload"

/* ---- Asking ---- */

static const char *list_of_parts(struct memories_call *call, json_object *receipts)
{
    struct buffer text = plugin_buffer(call);
    buffer_add(&text, "<CompleteMultipartUpload xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">");
    for (size_t i = 0; i < json_count(receipts); i++)
        buffer_printf(&text, "<Part><ETag>%s</ETag><PartNumber>%zu</PartNumber></Part>", json_string_at(receipts, i),
                      i + 1);
    buffer_add(&text, "</CompleteMultipartUpload>");
    return buffer_text(&text);
}

/* With its question mark, or "". */
static const char *query_of(struct memories_call *call, const struct bucket_request *request)
{
    switch (request->verb) {
    case BUCKET_LIST: {
        const char *query =
            url_query(call, plugin_format(call, "?list-type=2&encoding-type=url&max-keys=%d", request->limit), "prefix",
                      request->key, NULL);
        return request->cursor ? url_query(call, query, "continuation-token", request->cursor, NULL) : query;
    }
    case BUCKET_BEGIN:
        return "?uploads";
    case BUCKET_PUT_PART:
        return url_query(call, plugin_format(call, "?partNumber=%zu", request->part), "uploadId", request->upload->id,
                         NULL);
    case BUCKET_FINISH:
    case BUCKET_ABORT:
        return url_query(call, "", "uploadId", request->upload->id, NULL);
    default:
        return "";
    }
}

/* Buckets with Object Lock demand it. A libcrypto in FIPS mode has none; the signature covers the body in any case. */
static void add_md5(struct memories_call *call, struct bucket_message *message)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned bytes;
    bool has_md5 = EVP_Digest(message->body, message->body_bytes, digest, &bytes, EVP_md5(), NULL);
    const char *text = has_md5 ? plugin_base64(call, digest, bytes, 0) : NULL;
    if (text)
        bucket_add_header(message, plugin_format(call, "Content-MD5: %s", text));
}

static void set_content(struct memories_call *call, struct bucket_request *request)
{
    struct bucket_message *message = &request->message;
    if (request->body)
        add_md5(call, message);
    if (request->body || request->verb == BUCKET_BEGIN)
        bucket_add_header(message, "Content-Type: application/octet-stream");
    if (request->verb == BUCKET_CREATE) {
        bucket_add_header(message, "If-None-Match: *");
    } else if (request->verb == BUCKET_BEGIN) {
        bucket_add_header(message, plugin_format(call, MARK_HEADER ": %s", request->upload->mark));
    } else if (request->verb == BUCKET_FINISH) {
        bucket_add_header(message, "Content-Type: application/xml");
        message->body = list_of_parts(call, request->upload->receipts);
        message->body_bytes = message->body ? strlen(message->body) : 0;
    }
}

/* path: not quoted, for S3 alone signs a path that is quoted only once. */
static int32_t sign(struct memories_call *call, struct bucket_message *message, const struct aws_signer *signer,
                    const char *path, const char *query)
{
    char timestamp[SIGN_TIMESTAMP_BYTES], body_hash[SHA256_HEX];
    const struct aws_identity *identity = &signer->identity;
    if (!digest_sha256_hex(message->body, message->body_bytes, body_hash))
        return plugin_no_memory(call);
    sign_timestamp(plugin_host->now_ms(call) + signer->setting.clock_offset_ms, timestamp);
    bucket_add_header(message, plugin_format(call, "X-Amz-Date: %s", timestamp));
    bucket_add_header(message, plugin_format(call, "X-Amz-Content-Sha256: %s", body_hash));
    if (identity->session_token)
        bucket_add_header(message, plugin_format(call, "X-Amz-Security-Token: %s", identity->session_token));
    const struct sign_scope scope = { timestamp, signer->setting.region, aws_s3.signing_name };
    const struct sign_request request = { .method = message->method,
                                          .path = path,
                                          .query = *query ? query + 1 : query,
                                          .headers = message->headers,
                                          .body_hash = body_hash,
                                          .keep_path = true };
    const char *authorization =
        sign_authorization(call, &scope, identity->access_key_id, identity->secret_access_key, &request);
    if (!authorization)
        return plugin_no_memory(call);
    bucket_add_header(message, plugin_format(call, "Authorization: %s", authorization));
    return MEMORIES_OK;
}

static int32_t find_signer(struct aws *aws, struct memories_call *call, struct bucket_message *message)
{
    struct aws_signer *signer = plugin_allocate(call, sizeof *signer);
    if (!signer)
        return plugin_no_memory(call);
    message->signer = signer;
    const struct settings *settings = aws_client_settings(&aws->client, call);
    if (!settings)
        return MEMORIES_INVALID; /* reported */
    const char *region = aws_noted_region(aws, call);
    region = region ? region : json_get_string(aws->cloud.bucket.options, "region");
    if (!region && settings->profile_is_explicit) /* AWS_REGION is that of the nodes, which other services refuse */
        region = settings_of_profile(settings, settings->profile, "region");
    region = region ? region : settings_region(settings);
    return aws_client_signer(&aws->client, call, region ? region : DEFAULT_REGION, signer);
}

static int32_t compose(struct cloud *cloud, struct memories_call *call, struct bucket_request *request)
{
    static const char *const methods[] = {
        [BUCKET_CREATE] = "PUT",    [BUCKET_PUT] = "PUT",      [BUCKET_GET] = "GET",      [BUCKET_LIST] = "GET",
        [BUCKET_DELETE] = "DELETE", [BUCKET_BEGIN] = "POST",   [BUCKET_PUT_PART] = "PUT", [BUCKET_FINISH] = "POST",
        [BUCKET_CONFIRM] = "HEAD",  [BUCKET_ABORT] = "DELETE",
    };
    struct bucket_message *message = &request->message;
    int32_t code = message->signer ? MEMORIES_OK : find_signer((struct aws *)cloud, call, message);
    if (code)
        return code;
    const struct aws_signer *signer = message->signer;
    struct aws_endpoint endpoint;
    code = aws_endpoint_of_bucket(call, signer->setting.settings, cloud->bucket.name, signer->setting.region,
                                  json_get_string(cloud->bucket.options, BUCKET_ENDPOINT), &endpoint);
    if (code)
        return code;

    bool is_list = request->verb == BUCKET_LIST;
    const char *key = is_list ? "" : request->key, *slash = is_list && *endpoint.path ? "" : "/";
    const char *path = plugin_format(call, "%s%s%s", endpoint.path, slash, key), *query = query_of(call, request);
    if (!path || !query)
        return plugin_no_memory(call);
    message->method = methods[request->verb];
    message->url = plugin_format(call, "%s%s%s%s", endpoint.url, slash, bucket_quote(call, key, "/"), query);
    bucket_add_header(message, plugin_format(call, "Host: %s", endpoint.authority));
    set_content(call, request);
    return sign(call, message, signer, path, query);
}

/* ---- Reading ---- */

#define PERMISSION_HINT                                                                                             \
    "docs/operating/team/places.md lists the required permissions; to see which identity is in use, run: memories " \
    "doctor aws"
#define CREDENTIALS_HINT                                                                                           \
    "check the credentials; to use other credentials for the bucket than for the nodes, add ?profile=NAME to the " \
    "address"
#define REGION_HINT "name the bucket's region in the address: ?region=NAME"

/* Those of which the HTTP status does not say enough. */
static const struct {
    const char *name;
    int32_t code;
    const char *hint;
} errors[] = {
    { "ConditionalRequestConflict", MEMORIES_TRANSIENT, NULL },
    { "OperationAborted", MEMORIES_TRANSIENT, NULL },
    { "RequestTimeout", MEMORIES_TRANSIENT, NULL },
    { "IncompleteBody", MEMORIES_TRANSIENT, NULL },
    { "BadDigest", MEMORIES_TRANSIENT, NULL },
    { "XAmzContentSHA256Mismatch", MEMORIES_TRANSIENT, NULL },
    { "AccessDenied", MEMORIES_DENIED, PERMISSION_HINT },
    { "ExpiredToken", MEMORIES_DENIED, CREDENTIALS_HINT },
    { "InvalidToken", MEMORIES_DENIED, CREDENTIALS_HINT },
    { "InvalidAccessKeyId", MEMORIES_DENIED, CREDENTIALS_HINT },
    { "SignatureDoesNotMatch", MEMORIES_DENIED, CREDENTIALS_HINT },
    { "AuthorizationHeaderMalformed", MEMORIES_INVALID, REGION_HINT },
    { "IllegalLocationConstraintException", MEMORIES_INVALID, REGION_HINT },
    { "InvalidRegionName", MEMORIES_INVALID, REGION_HINT },
    { "PermanentRedirect", MEMORIES_INVALID, REGION_HINT },
    { "TemporaryRedirect", MEMORIES_INVALID, REGION_HINT },
    { "InvalidObjectState", MEMORIES_CONFLICT, "the object is archived: restore it with aws s3api restore-object" },
    { "NoSuchBucket", MEMORIES_NOT_FOUND,
      "create the bucket (aws s3 mb s3://NAME); for a service other than AWS, add ?endpoint=https://HOST to "
      "the address, or set AWS_ENDPOINT_URL_S3" },
    { "NotImplemented", MEMORIES_UNSUPPORTED,
      "docs/operating/team/places.md lists the features that a storage service must "
      "support" },
};

/* A bare 404 may be a proxy's, so only S3's own word counts. The response to HEAD has none. */
static bool is_absent(const struct bucket_request *request)
{
    if (request->verb == BUCKET_CONFIRM)
        return request->response.status == 404;
    if (request->verb == BUCKET_GET || request->verb == BUCKET_DELETE)
        return text_equals(request->reason, "NoSuchKey");
    return request->upload && text_equals(request->reason, "NoSuchUpload");
}

/* The request's token becomes the region that the service names. */
static void read_error(struct memories_call *call, struct bucket_request *request, json_object *document)
{
    const char *message = json_get_string(document, "Message");
    const char *region = header_find(&request->response, "x-amz-bucket-region");
    request->token = region ? region : plugin_copy(call, json_get_string(document, "Region"));
    request->reason = plugin_copy(call, json_get_string(document, "Code"));
    if (request->reason)
        request->error.cause = message ? plugin_format(call, "%s: %s", request->reason, message) : request->reason;
    for (size_t i = 0; i < ARRAY_COUNT(errors); i++) {
        if (text_equals(request->reason, errors[i].name)) {
            request->error.code = errors[i].code;
            request->error.hint = errors[i].hint;
        }
    }
    if (request->verb == BUCKET_CREATE && request->response.status == 412)
        request->outcome = BUCKET_EXISTS;
    else if (is_absent(request))
        request->outcome = BUCKET_ABSENT;
}

/* Keys are asked for in the encoding of forms, since XML can't hold all that others may have given their objects. Not
 * every service complies. */
static const char *key_of(struct memories_call *call, json_object *document, json_object *object)
{
    const char *from = json_get_string(object, "Key");
    if (!from || !json_says(document, "EncodingType", "url"))
        return from;
    char *key = plugin_allocate(call, strlen(from) + 1);
    for (char *to = key; to && *from; to++, from++) {
        *to = *from == '+' ? ' ' : *from;
        if (*from == '%' && isxdigit((unsigned char)from[1]) && isxdigit((unsigned char)from[2]) &&
            !text_begins_with(from, "%00")) {
            *to = (char)strtol((char[]){ from[1], from[2], '\0' }, NULL, 16);
            from += 2;
        }
    }
    return key;
}

static bool read_objects(struct cloud *cloud, struct memories_call *call, struct bucket_request *request,
                         json_object *document)
{
    json_each(json_get_array(document, "Contents"), object) {
        const struct bucket_listed listed = { .key = key_of(call, document, object),
                                              .bytes = json_get_string(object, "Size"),
                                              .modified_ms =
                                                  rfc3339_parse_ms(json_get_string(object, "LastModified")) };
        bucket_add_listed(cloud, request, listed);
    }
    if (json_says(document, "IsTruncated", "false"))
        return true;
    request->token = plugin_copy(call, json_get_string(document, "NextContinuationToken"));
    return request->token && *request->token;
}

/* Returns whether the response has what the verb needs. */
static bool read_success(struct cloud *cloud, struct memories_call *call, struct bucket_request *request,
                         json_object *document)
{
    switch (request->verb) {
    case BUCKET_LIST:
        return read_objects(cloud, call, request, document);
    case BUCKET_BEGIN:
        request->token = plugin_copy(call, json_get_string(document, "UploadId"));
        return request->token;
    case BUCKET_CREATE:
    case BUCKET_PUT:
    case BUCKET_PUT_PART:
        request->token = header_find(&request->response, "etag");
        return request->token && !strpbrk(request->token, "<&"); /* that of a part goes back as XML */
    case BUCKET_FINISH: /* its status is sent before the work, so the body may be an error */
        return json_get(document, "ETag") && !json_get(document, "Code");
    case BUCKET_CONFIRM:
        if (!text_equals(header_find(&request->response, MARK_HEADER), request->upload->mark))
            request->outcome = BUCKET_ABSENT;
        return true;
    default:
        return true;
    }
}

static int32_t read_response(struct cloud *cloud, struct memories_call *call, struct bucket_request *request)
{
    if (request->verb == BUCKET_GET && request->outcome == BUCKET_DONE)
        return MEMORIES_OK;
    /* White space keeps the connection alive while an upload is finished. */
    const char *body = request->response.body + strspn(request->response.body, " \r\n");
    bool no_memory = false;
    AUTO_JSON json_object *document = *body ? xml_to_json(body, strlen(body), &no_memory) : NULL;
    if (no_memory)
        return plugin_no_memory(call);
    if (request->outcome == BUCKET_DONE && !read_success(cloud, call, request, document))
        bucket_fail_unreadable(request);
    if (request->outcome == BUCKET_FAILED)
        read_error(call, request, document);
    return MEMORIES_OK;
}

static int32_t correct(struct cloud *cloud, struct memories_call *call, const struct bucket_request *request,
                       bool *is_corrected)
{
    struct aws *aws = (struct aws *)cloud;
    const struct aws_signer *signer = request->message.signer;
    const char *region = request->token;
    if (region && *region && strcmp(region, signer->setting.region) != 0) {
        aws_note_region(aws, region);
        *is_corrected = true;
        return MEMORIES_OK;
    }
    const struct aws_reply reply = { .code = request->reason, .date_ms = header_date_ms(&request->response) };
    return aws_client_correct(&aws->client, call, signer, &reply, is_corrected);
}

static const char *const options[] = { "region", "profile", BUCKET_ENDPOINT, NULL };

const struct bucket_ops s3_ops = {
    .scheme = "s3",
    .options = options,
    .may_take_few_parts = true,
    .keeps_unfinished = true,
    .compose = compose,
    .read = read_response,
    .correct = correct,
};
