/* subject_aws.c - what an external account on AWS hands in: a signed request that tells who it is there */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/aws_sign.h"
#include "plugins/providers/gcp/credentials/sources.h"

#define TIMEOUT_MS 3000

/* The caller's credentials for AWS, in the call's memory. */
struct aws_caller {
    const char *access_key_id, *secret_access_key, *session_token, *region;
};

/* ---- The instance's metadata, at the places that the file names ---- */

static int32_t ask(const struct credential_search *search, const char *method, const char *url, const char *header,
                   const char **text)
{
    const char *const headers[] = { header, NULL };
    const struct memories_http_response *response;
    if (!url)
        return plugin_no_memory(search->call);
    if (!gcp_url_is_metadata(url))
        return credential_wrong_url(search, "credential_source", url, "http://169.254.169.254/…");
    int32_t code = url_fetch(search->call, method, url, headers, NULL, TIMEOUT_MS, &response);
    if (code)
        return code;
    if (response->status != 200)
        return plugin_fail(search->call, MEMORIES_DENIED, search->where,
                           "set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION, or run the command on an AWS "
                           "instance",
                           "%s returns no AWS instance metadata: %s", url,
                           response->status ? plugin_format(search->call, "HTTP status %d", response->status)
                                            : response->error);
    *text = plugin_copy(search->call, response->body);
    return *text ? MEMORIES_OK : plugin_no_memory(search->call);
}

/* "X-aws-ec2-metadata-token: …", or NULL where the file asks for none */
static int32_t find_session(const struct credential_search *search, json_object *source, const char **header)
{
    const char *url = json_get_string(source, "imdsv2_session_token_url"), *token = NULL;
    *header = NULL;
    if (!url)
        return MEMORIES_OK;
    int32_t code = ask(search, "PUT", url, "X-aws-ec2-metadata-token-ttl-seconds: 300", &token);
    if (code)
        return code;
    *header = plugin_format(search->call, "X-aws-ec2-metadata-token: %s", token);
    return *header ? MEMORIES_OK : plugin_no_memory(search->call);
}

static int32_t read_keys(const struct credential_search *search, json_object *source, const char *header,
                         struct aws_caller *caller)
{
    const char *url = json_get_string(source, "url"), *role = NULL, *text = NULL;
    if (!url)
        return plugin_fail(
            search->call, MEMORIES_DENIED, search->where, "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
            "there are no AWS credentials for the workload identity federation that %s configures", search->where);
    int32_t code = ask(search, "GET", url, header, &role);
    if (!code)
        code = ask(search, "GET", plugin_format(search->call, "%s/%.*s", url, (int)strcspn(role, "\r\n"), role), header,
                   &text);
    if (code)
        return code;
    AUTO_JSON json_object *keys = json_tokener_parse(text);
    const char *id = json_get_string(keys, "AccessKeyId"), *secret = json_get_string(keys, "SecretAccessKey");
    if (!id || !secret)
        return plugin_fail(search->call, MEMORIES_DENIED, search->where, NULL, "%s returned no AWS credentials", url);
    caller->access_key_id = plugin_format(search->call, "%s", id);
    caller->secret_access_key = plugin_format(search->call, "%s", secret);
    caller->session_token = plugin_copy(search->call, json_get_string(keys, "Token"));
    return caller->access_key_id && caller->secret_access_key ? MEMORIES_OK : plugin_no_memory(search->call);
}

/* The place tells a zone: "us-west-2a" is in us-west-2. */
static int32_t read_region(const struct credential_search *search, json_object *source, const char *header,
                           struct aws_caller *caller)
{
    const char *url = json_get_string(source, "region_url"), *zone = NULL;
    if (!url)
        return plugin_fail(search->call, MEMORIES_DENIED, search->where, "set AWS_REGION",
                           "no AWS region is specified for the workload identity federation that %s configures",
                           search->where);
    int32_t code = ask(search, "GET", url, header, &zone);
    if (code)
        return code;
    size_t length = strcspn(zone, "\r\n");
    caller->region = plugin_format(search->call, "%.*s", length ? (int)length - 1 : 0, zone);
    return caller->region ? MEMORIES_OK : plugin_no_memory(search->call);
}

static int32_t find_caller(const struct credential_search *search, json_object *source, struct aws_caller *caller)
{
    const char *region = text_of_variable("AWS_REGION"), *header = NULL;
    *caller = (struct aws_caller){ .access_key_id = text_of_variable("AWS_ACCESS_KEY_ID"),
                                   .secret_access_key = text_of_variable("AWS_SECRET_ACCESS_KEY"),
                                   .session_token = text_of_variable("AWS_SESSION_TOKEN"),
                                   .region = region ? region : text_of_variable("AWS_DEFAULT_REGION") };
    bool has_keys = caller->access_key_id && caller->secret_access_key;
    int32_t code = has_keys && caller->region ? MEMORIES_OK : find_session(search, source, &header);
    if (!code && !has_keys)
        code = read_keys(search, source, header, caller);
    if (!code && !caller->region)
        code = read_region(search, source, header, caller);
    return code;
}

/* ---- The request ---- */

/* "https://sts.{region}.amazonaws.com?Action=…" with the region put in */
static const char *fill_region(struct memories_call *call, const char *url, const char *region)
{
    const char *place = strstr(url, "{region}");
    return place ? plugin_format(call, "%.*s%s%s", (int)(place - url), url, region, place + strlen("{region}"))
                 : plugin_format(call, "%s", url);
}

static int add_header(json_object *headers, const char *line)
{
    const char *colon = strchr(line, ':');
    json_object *name = json_object_new_string_len(line, (int)(colon - line));
    return json_add_object(headers, JSON_NEW("key", name), JSON_TEXT("value", colon + 2));
}

/* Google's token service sends the request to AWS as it is, and takes the answer for who hands it in. The audience
 * stands among what is signed, so that nobody else can use it. */
static int32_t write_request(const struct credential_search *search, const char *url, const char *audience,
                             const struct aws_caller *caller, const char **subject)
{
    struct memories_call *call = search->call;
    char timestamp[SIGN_TIMESTAMP_BYTES];
    sign_timestamp(plugin_host->now_ms(call), timestamp);
    const char *host = url + strlen("https://"), *query = strchr(url, '?');
    const char *headers[] = {
        plugin_format(call, "host: %.*s", (int)strcspn(host, "/?"), host),
        plugin_format(call, "x-amz-date: %s", timestamp),
        plugin_format(call, "x-goog-cloud-target-resource: %s", audience),
        caller->session_token ? plugin_format(call, "x-amz-security-token: %s", caller->session_token) : NULL,
        NULL,
    };
    if (!headers[0] || !headers[1] || !headers[2] || (caller->session_token && !headers[3]))
        return plugin_no_memory(call);
    const struct sign_scope scope = { timestamp, caller->region, "sts" };
    const struct sign_request request = {
        .method = "POST", .path = "/", .query = query ? query + 1 : "", .headers = headers, .body = ""
    };
    const char *signature =
        sign_authorization(call, &scope, caller->access_key_id, caller->secret_access_key, &request);
    const char *authorization = signature ? plugin_format(call, "Authorization: %s", signature) : NULL;
    AUTO_JSON json_object *document = json_object_new_object();
    json_object *list = json_set_new_array(document, "headers");
    int failed = json_set_string(document, "url", url) | json_set_string(document, "method", "POST");
    for (size_t i = 0; !failed && headers[i]; i++)
        failed |= add_header(list, headers[i]);
    const char *json =
        failed || !authorization || add_header(list, authorization)
            ? NULL
            : json_object_to_json_string_ext(document, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
    struct buffer text = plugin_buffer(call);
    if (json)
        buffer_add_encoded(&text, json, strlen(json), "");
    *subject = json ? buffer_text(&text) : NULL;
    return *subject ? MEMORIES_OK : plugin_no_memory(call);
}

int32_t subject_from_aws(const struct credential_search *search, json_object *document, const char **subject)
{
    json_object *source = json_get_object(document, "credential_source");
    const char *url = json_get_string(source, "regional_cred_verification_url");
    struct aws_caller caller;
    if (!json_says(source, "environment_id", "aws1") || !url)
        return plugin_fail(search->call, MEMORIES_UNSUPPORTED, search->where,
                           "recreate the file with: gcloud iam workload-identity-pools create-cred-config … --aws",
                           "the credentials file %s does not describe a supported AWS environment (aws1)",
                           search->where);
    int32_t code = find_caller(search, source, &caller);
    if (code)
        return code;
    url = fill_region(search->call, url, caller.region);
    if (!url)
        return plugin_no_memory(search->call);
    if (!gcp_url_is_service(url, "sts", "amazonaws.com") && !gcp_url_is_service(url, "sts", "amazonaws.com.cn"))
        return credential_wrong_url(search, "credential_source.regional_cred_verification_url", url,
                                    "https://sts.{region}.amazonaws.com?Action=GetCallerIdentity&Version=2011-06-15");
    return write_request(search, url, json_get_string(document, "audience"), &caller, subject);
}
