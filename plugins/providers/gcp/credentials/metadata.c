/* metadata.c - the service account of the machine or container that this runs in */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "sdk/kit/http.h"

#define FLAVOR "Metadata-Flavor: Google"
/* Elsewhere nobody has that name, or nobody answers, and the user waits for this. */
#define TIMEOUT_MS 3000

enum question { TOKEN, EMAIL, PROJECT, QUESTIONS };

static bool is_switched_off(const struct gcp_settings *settings)
{
    const char *variable = text_of_variable("NO_GCE_CHECK");
    const char *property = gcp_setting(settings, "core", "check_gce_metadata");
    return (variable && !strcasecmp(variable, "true")) || (property && strchr("Ff0Nn", *property));
}

static const char *host(void)
{
    const char *name = text_of_variable("GCE_METADATA_HOST"), *old = text_of_variable("GCE_METADATA_ROOT");
    return name ? name : old ? old : "metadata.google.internal";
}

static uint32_t timeout_ms(void)
{
    const char *seconds = text_of_variable("GCE_METADATA_TIMEOUT");
    uint32_t given = seconds ? (uint32_t)strtoul(seconds, NULL, 10) * 1000 : 0;
    return given ? given : TIMEOUT_MS;
}

/* Asks all at once; a machine of Google's says so in each answer. */
static int32_t ask(struct memories_call *call, const struct memories_http_response *answers[QUESTIONS])
{
    static const char *const paths[QUESTIONS] = { "instance/service-accounts/default/token",
                                                  "instance/service-accounts/default/email", "project/project-id" };
    static const char *const headers[] = { FLAVOR, NULL };
    struct memories_http_request requests[QUESTIONS];
    const struct memories_http_request *list[QUESTIONS];
    for (size_t i = 0; i < QUESTIONS; i++) {
        requests[i] = (struct memories_http_request){ .size = sizeof requests[i],
                                                      .timeout_ms = timeout_ms(),
                                                      .method = "GET",
                                                      .url = plugin_format(call, "http://%s/computeMetadata/v1/%s",
                                                                           host(), paths[i]),
                                                      .headers = headers };
        list[i] = &requests[i];
        if (!requests[i].url)
            return plugin_no_memory(call);
    }
    return plugin_http(call, list, QUESTIONS, answers);
}

static bool is_google(const struct memories_http_response *answer)
{
    const char *flavor = header_find(answer, "metadata-flavor");
    return flavor && !strncmp(flavor, "Google", 6);
}

static const char *text_of(struct memories_call *call, const struct memories_http_response *answer)
{
    return answer->status == 200 && is_google(answer) && *answer->body
               ? plugin_format(call, "%.*s", (int)strcspn(answer->body, "\r\n"), answer->body)
               : NULL;
}

int32_t credentials_from_metadata(const struct credential_search *search, struct access_token *found)
{
    struct memories_call *call = search->call;
    const struct memories_http_response *answers[QUESTIONS];
    if (is_switched_off(search->settings))
        return MEMORIES_OK;
    int32_t code = ask(call, answers);
    if (code || answers[TOKEN]->status == 0 || !is_google(answers[TOKEN]))
        return code;
    AUTO_JSON json_object *document = json_tokener_parse(answers[TOKEN]->body);
    const char *token = answers[TOKEN]->status == 200 ? json_get_string(document, "access_token") : NULL;
    if (!token)
        return plugin_fail(call, answers[TOKEN]->status >= 500 ? MEMORIES_TRANSIENT : MEMORIES_DENIED, host(),
                           "give the machine a service account: gcloud compute instances set-service-account",
                           "the metadata server has no access token: HTTP status %d", answers[TOKEN]->status);
    *found = (struct access_token){
        .text = plugin_format(call, "%s", token),
        .expires_ms = plugin_host->now_ms(call) + json_get_int(document, "expires_in", 0) * 1000,
        .source = "the machine's service account",
        .principal = text_of(call, answers[EMAIL]),
        .project = text_of(call, answers[PROJECT]),
    };
    return found->text ? MEMORIES_OK : plugin_no_memory(call);
}
