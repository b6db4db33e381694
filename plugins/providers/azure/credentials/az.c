/* az.c - the token of the account that az itself works with (az login) */
#include "common/base/child.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/azure/credentials/sources.h"
#include "sdk/kit/quote.h"

/* az starts slowly, and may have to ask for a new token. */
#define TIMEOUT_MS 60000

static const char *write_line(const struct azure_search *search)
{
    struct buffer line = plugin_buffer(search->call);
    const char *scope = azure_oauth_scope(search);
    buffer_add(&line, "exec env AZURE_CORE_COLLECT_TELEMETRY=no az account get-access-token --output json "
                      "--scope ");
    quote_shell(&line, scope ? scope : "");
    if (search->subscription) {
        buffer_add(&line, " --subscription ");
        quote_shell(&line, search->subscription);
    }
    return scope ? buffer_text(&line) : NULL;
}

/* Reads "expires_on", seconds since 1970. "expiresOn" is not used, because its time zone is not known. */
static int64_t end_of(json_object *document)
{
    return json_object_get_int64(json_get(document, "expires_on")) * 1000;
}

/* Other programs get az's token by this command; its files are private to az. */
int32_t azure_credentials_from_az(const struct azure_search *search, struct access_token *found)
{
    struct memories_call *call = search->call;
    const char *output;
    if (!azure_settings_login(search->settings, search->cloud->name) || !text_of_variable("PATH") ||
        !child_is_found("az"))
        return MEMORIES_OK;
    const struct command run = {
        .line = write_line(search), .name = "az account get-access-token", .where = "az", .timeout_ms = TIMEOUT_MS
    };
    int32_t code = run.line ? command_run(call, &run, &output) : plugin_no_memory(call);
    if (code)
        return code;
    AUTO_JSON json_object *document = json_tokener_parse(output);
    const char *token = json_get_string(document, "accessToken"), *tenant = json_get_string(document, "tenant");
    if (!token)
        return plugin_fail(call, MEMORIES_DENIED, "az", "log in: az login", "az returned no access token");
    *found = (struct access_token){ .text = plugin_format(call, "%s", token),
                                    .expires_ms = end_of(document),
                                    .source = "az's login",
                                    .tenant = plugin_copy(call, tenant) };
    return found->text ? MEMORIES_OK : plugin_no_memory(call);
}
