/* metadata.c - credentials of the container or of the instance that this runs in */
#include <string.h>
#include <strings.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/aws/credentials/sources.h"
#include "sdk/kit/plugin.h"

#define CONTAINER_HOST "http://169.254.170.2"
#define CONTAINER_TIMEOUT_MS 2000
#define CONTAINER_TRIES 3
#define CONTAINER_PAUSE_S 1
#define INSTANCE_HOST "http://169.254.169.254"
#define INSTANCE_HOST_IPV6 "http://[fd00:ec2::254]"
/* Away from AWS nobody answers at that address, and the user waits for this. */
#define INSTANCE_TIMEOUT_MS 1000
#define TOKEN_TTL "21600"

static const struct credential_names metadata_names = { "AccessKeyId", "SecretAccessKey", "Token", "Expiration" };

static int32_t get(struct memories_call *call, const char *method, const char *url, const char *header,
                   uint32_t timeout_ms, const struct memories_http_response **response)
{
    return url_fetch(call, method, url, (const char *const[]){ header, NULL }, NULL, timeout_ms, response);
}

static int32_t no_answer(struct memories_call *call, const char *who, const char *url,
                         const struct memories_http_response *response)
{
    struct memories_error_detail error =
        url_refusal(call, response, url, plugin_format(call, "the %s returned no credentials for AWS", who));
    return error.message ? plugin_host->fail(call, &error) : plugin_no_memory(call);
}

/* ---- Container (ECS, EKS Pod Identity) ---- */

/* Plain HTTP is allowed only to local addresses, which no other machine can pose as. */
static bool is_trusted(const char *url)
{
    struct url_place place = url_read(url);
    return !strncmp(url, "https://", 8) || url_is_loopback(url) || url_host_is(&place, "169.254.170.2") ||
           url_host_is(&place, "169.254.170.23") || url_host_is(&place, "[fd00:ec2::23]");
}

/* "Authorization: …" or NULL in *header. */
static int32_t authorization(struct memories_call *call, const char **header)
{
    const struct setting file = setting_find((const char *const[]){ "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", NULL });
    const char *token = text_of_variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
    AUTO_FREE char *text = NULL;
    *header = NULL;
    int32_t code = file.text ? setting_read_token(call, "the container's token", file, &text) : MEMORIES_OK;
    if (code)
        return code;
    token = file.text ? text : token;
    if (!token)
        return MEMORIES_OK;
    if (strpbrk(token, "\r\n"))
        return plugin_fail(call, MEMORIES_DENIED, file.text ? file.text : "AWS_CONTAINER_AUTHORIZATION_TOKEN", NULL,
                           "the authorization token for the container credentials has more than one line");
    *header = plugin_format(call, "Authorization: %s", token);
    return *header ? MEMORIES_OK : plugin_no_memory(call);
}

/* While a container starts, its agent may not be ready yet. */
static int32_t ask_container(struct memories_call *call, const char *url, const char *header,
                             const struct memories_http_response **response)
{
    for (int tries = 1;; tries++) {
        int32_t code = get(call, "GET", url, header, CONTAINER_TIMEOUT_MS, response);
        bool may_pass = !code && ((*response)->status == 0 || (*response)->status >= 500);
        if (!may_pass || tries == CONTAINER_TRIES || plugin_host->cancelled(call))
            return code;
        nanosleep(&(struct timespec){ .tv_sec = CONTAINER_PAUSE_S }, NULL);
    }
}

int32_t credentials_from_container(const struct credential_search *search, struct credentials *found)
{
    struct memories_call *call = search->call;
    const char *relative = text_of_variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    const char *url = text_of_variable("AWS_CONTAINER_CREDENTIALS_FULL_URI"), *header = NULL;
    const struct memories_http_response *response = NULL;
    if (relative)
        url = plugin_format(call, CONTAINER_HOST "%s", relative);
    if (!url)
        return MEMORIES_OK;
    if (!is_trusted(url))
        return plugin_fail(
            call, MEMORIES_DENIED, "AWS_CONTAINER_CREDENTIALS_FULL_URI", "use https, or a local address",
            "container credentials are not fetched from %s without TLS, because that address is not local", url);
    int32_t code = FIRST_FAILURE(authorization(call, &header), ask_container(call, url, header, &response));
    if (code)
        return code;
    AUTO_JSON json_object *document = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    found->source = plugin_format(call, "the container (%s)", url);
    return credentials_take(call, document, &metadata_names, found) ? MEMORIES_OK
                                                                    : no_answer(call, "container", url, response);
}

/* ---- Instance (IMDSv2) ---- */

static const char *instance_host(const struct credential_search *search)
{
    const struct settings *settings = search->setting->settings;
    const char *host = settings_value(settings, "AWS_EC2_METADATA_SERVICE_ENDPOINT", "ec2_metadata_service_endpoint");
    const char *mode =
        settings_value(settings, "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "ec2_metadata_service_endpoint_mode");
    if (host)
        return plugin_format(search->call, "%.*s", (int)(strlen(host) - (host[strlen(host) - 1] == '/')), host);
    return mode && !strcasecmp(mode, "ipv6") ? INSTANCE_HOST_IPV6 : INSTANCE_HOST;
}

static bool is_disabled(void)
{
    const char *value = text_of_variable("AWS_EC2_METADATA_DISABLED");
    return value && !strcasecmp(value, "true");
}

/* Whether this machine is not an instance, or has no role. The search for credentials does not fail for that. */
static bool is_nothing(const struct memories_http_response *response)
{
    return response->status == 0 || response->status == 404 || response->status == 403 || response->status == 405;
}

int32_t credentials_from_instance(const struct credential_search *search, struct credentials *found)
{
    struct memories_call *call = search->call;
    const struct memories_http_response *response = NULL;
    if (is_disabled())
        return MEMORIES_OK;
    const char *host = instance_host(search), *ttl = "X-aws-ec2-metadata-token-ttl-seconds: " TOKEN_TTL;
    const char *base = host ? plugin_format(call, "%s/latest/meta-data/iam/security-credentials/", host) : NULL;
    int32_t code = get(call, "PUT", host ? plugin_format(call, "%s/latest/api/token", host) : NULL, ttl,
                       INSTANCE_TIMEOUT_MS, &response);
    if (code || is_nothing(response))
        return code;
    if (response->status != 200)
        return no_answer(call, "instance", host, response);
    const char *token = plugin_format(call, "X-aws-ec2-metadata-token: %s", response->body);
    code = token ? get(call, "GET", base, token, INSTANCE_TIMEOUT_MS, &response) : plugin_no_memory(call);
    if (code || is_nothing(response))
        return code;
    if (response->status != 200)
        return no_answer(call, "instance", base, response);
    const char *role = plugin_format(call, "%.*s", (int)strcspn(response->body, "\r\n"), response->body);
    const char *url = role ? plugin_format(call, "%s%s", base, role) : NULL;
    code = get(call, "GET", url, token, INSTANCE_TIMEOUT_MS, &response);
    if (code)
        return code;
    AUTO_JSON json_object *document = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    found->source = plugin_format(call, "the instance's role %s", role);
    return credentials_take(call, document, &metadata_names, found) ? MEMORIES_OK
                                                                    : no_answer(call, "instance", url, response);
}
