/* credentials.c - where an access token comes from, see credentials.h */
#include "plugins/providers/gcp/credentials/credentials.h"

#include <errno.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "sdk/kit/plugin.h"

#define OVERRIDE "CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE"

typedef int32_t source_fn(const struct credential_search *search, struct access_token *found);

/* ---- Tokens that somebody else has got ---- */

/* One line of printable text, or it would add lines to the request's headers. */
static int32_t take(const struct credential_search *search, const char *text, const char *source,
                    struct access_token *found)
{
    size_t length = strcspn(text, " \t\r\n");
    if (!length || text[length + strspn(text + length, " \t\r\n")])
        return plugin_fail(search->call, MEMORIES_DENIED, source, "provide only the token, without other text",
                           "there is no access token in %s", source);
    found->text = plugin_format(search->call, "%.*s", (int)length, text);
    found->source = plugin_format(search->call, "%s", source);
    return found->text && found->source ? MEMORIES_OK : plugin_no_memory(search->call);
}

static int32_t from_environment(const struct credential_search *search, struct access_token *found)
{
    const char *token = text_of_variable("GOOGLE_OAUTH_ACCESS_TOKEN");
    return token ? take(search, token, "GOOGLE_OAUTH_ACCESS_TOKEN", found) : MEMORIES_OK;
}

static int32_t from_token_file(const struct credential_search *search, struct access_token *found)
{
    const char *path = gcp_setting(search->settings, "auth", "access_token_file");
    AUTO_FREE char *text = NULL;
    if (!path)
        return MEMORIES_OK;
    const struct setting file = { path, "CLOUDSDK_AUTH_ACCESS_TOKEN_FILE" };
    int32_t code = setting_read_token(search->call, "the access token in", file, &text);
    return code ? code : take(search, text, path, found);
}

/* ---- Files of credentials ---- */

/* A file that no setting names may be missing. */
static int32_t from_file(const struct credential_search *search, struct setting path, struct access_token *found)
{
    const struct credential_search here = { .call = search->call, .settings = search->settings, .where = path.text };
    AUTO_FREE char *text = NULL;
    int number = file_read(path.text, &text);
    if (!path.source && (number == ENOENT || number == ENOTDIR))
        return MEMORIES_OK;
    if (number)
        return setting_fail_file(search->call, number, "the credentials in", path);
    AUTO_JSON json_object *document = json_tokener_parse(text);
    if (json_object_is_type(document, json_type_object))
        return credentials_from_document(&here, document, found);
    return plugin_fail(search->call, MEMORIES_DENIED, path.text,
                       "get a new copy of the credentials file from its source",
                       "%s is not a Google credentials file: it is not a JSON object", path.text);
}

static int32_t from_named_file(const struct credential_search *search, struct access_token *found)
{
    const char *path = text_of_variable("GOOGLE_APPLICATION_CREDENTIALS"), *name = "GOOGLE_APPLICATION_CREDENTIALS";
    if (!path) {
        path = gcp_setting(search->settings, "auth", "credential_file_override");
        name = text_of_variable(OVERRIDE) ? OVERRIDE : "gcloud's auth/credential_file_override";
    }
    return path ? from_file(search, (struct setting){ path, name }, found) : MEMORIES_OK;
}

static int32_t from_default_file(const struct credential_search *search, struct access_token *found)
{
    const char *path =
        plugin_format(search->call, "%s/application_default_credentials.json", search->settings->directory);
    return path ? from_file(search, (struct setting){ path, NULL }, found) : plugin_no_memory(search->call);
}

/* ---- All of them ---- */

int32_t gcp_credentials_find(struct memories_call *call, const struct gcp_settings *settings,
                             struct access_token *found)
{
    static source_fn *const sources[] = { from_environment,  from_token_file,         from_named_file,
                                          from_default_file, credentials_from_gcloud, credentials_from_metadata };
    const struct credential_search search = { .call = call, .settings = settings };
    const char *quota_project = text_of_variable("GOOGLE_CLOUD_QUOTA_PROJECT");
    int32_t code = MEMORIES_OK;
    *found = (struct access_token){ 0 };
    for (size_t i = 0; !code && !found->text && i < ARRAY_COUNT(sources); i++)
        code = sources[i](&search, found);
    if (code)
        return code;
    if (!found->text)
        return plugin_fail(
            call, MEMORIES_DENIED, "Google Cloud credentials",
            "run: gcloud auth application-default login; or set GOOGLE_APPLICATION_CREDENTIALS to a credentials file",
            "no Google Cloud credentials were found; searched the environment, %s, the login of gcloud, and the "
            "metadata server of a Google Cloud machine",
            settings->directory);
    if (quota_project)
        found->quota_project = quota_project;
    return credentials_impersonate(&search, found);
}
