/* gcloud.c - the token of the account that gcloud itself works with (gcloud auth login) */
#include "common/base/child.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/gcp/credentials/sources.h"

/* gcloud starts slowly, and asks Google for a new token. */
#define TIMEOUT_MS 60000

/* gcloud's own files are for gcloud alone; this command is for other programs. An account that nobody chose is that of
 * the machine, whose metadata server is asked at once. Impersonation comes after all sources: gcloud is not to do it
 * too. */
int32_t credentials_from_gcloud(const struct credential_search *search, struct access_token *found)
{
    const char *account = gcp_setting(search->settings, "core", "account"), *output;
    const struct command run = { .line = "exec env CLOUDSDK_AUTH_IMPERSONATE_SERVICE_ACCOUNT= gcloud config "
                                         "config-helper --format='json(credential)'",
                                 .name = "gcloud config config-helper",
                                 .where = "gcloud",
                                 .timeout_ms = TIMEOUT_MS };
    if (!account || !text_of_variable("PATH") || !child_is_found("gcloud"))
        return MEMORIES_OK;
    int32_t code = command_run(search->call, &run, &output);
    if (code)
        return code;
    AUTO_JSON json_object *document = json_tokener_parse(output);
    json_object *credential = json_get_object(document, "credential");
    const char *token = json_get_string(credential, "access_token");
    if (!token)
        return plugin_fail(search->call, MEMORIES_DENIED, "gcloud", "log in: gcloud auth application-default login",
                           "gcloud returned no access token for %s", account);
    *found = (struct access_token){ .text = plugin_format(search->call, "%s", token),
                                    .expires_ms = rfc3339_parse(json_get_string(credential, "token_expiry")),
                                    .source = "gcloud's login",
                                    .principal = plugin_format(search->call, "%s", account) };
    return found->text && found->principal ? MEMORIES_OK : plugin_no_memory(search->call);
}
