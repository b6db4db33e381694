/* document.c - Google's files of credentials: their types, and what all types have in common */
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/credentials/sources.h"

const char *credential_member(const struct credential_search *search, json_object *document, const char *name)
{
    const char *text = json_get_string(document, name);
    if (text && *text)
        return text;
    plugin_fail(search->call, MEMORIES_DENIED, search->where, "get a new copy of the credentials file from its source",
                "the credentials in %s have no %s field", search->where, name);
    return NULL;
}

int32_t credential_wrong_url(const struct credential_search *search, const char *name, const char *url,
                             const char *wanted)
{
    return plugin_fail(
        search->call, MEMORIES_DENIED, search->where,
        plugin_format(search->call,
                      "ask the issuer of the credentials file why the file contains this URL; the expected value "
                      "is %s",
                      wanted),
        "the field %s in %s is %s, which is not a trusted address for sending credentials", name, search->where, url);
}

/* As Google's libraries have it: the file's universe has to be the one that is configured. */
static int32_t check_universe(const struct credential_search *search, json_object *document)
{
    const char *given = json_get_string(document, "universe_domain");
    const char *universe = given && *given ? given : GCP_UNIVERSE, *wanted = gcp_settings_universe(search->settings);
    if (!strcasecmp(universe, wanted))
        return MEMORIES_OK;
    return plugin_fail(search->call, MEMORIES_DENIED, search->where,
                       plugin_format(search->call,
                                     "if you trust the credentials file, run: export GOOGLE_CLOUD_UNIVERSE_DOMAIN=%s",
                                     universe),
                       "the credentials in %s are for the Google Cloud universe domain %s, but %s is configured",
                       search->where, universe, wanted);
}

typedef int32_t document_fn(const struct credential_search *search, json_object *document, struct access_token *found);

static const struct {
    const char *type;
    document_fn *read;
} types[] = {
    { "service_account", credentials_from_service_account },
    { "authorized_user", credentials_from_user },
    { "external_account", credentials_from_external_account },
    { "external_account_authorized_user", credentials_from_external_user },
    { "impersonated_service_account", credentials_from_impersonation },
};

int32_t credentials_from_document(const struct credential_search *search, json_object *document,
                                  struct access_token *found)
{
    const char *type = credential_member(search, document, "type");
    const char *quota_project = json_get_string(document, "quota_project_id");
    int32_t code = type ? check_universe(search, document) : MEMORIES_DENIED;
    if (code)
        return code;
    for (size_t i = 0; i < ARRAY_COUNT(types); i++) {
        if (strcmp(types[i].type, type) != 0)
            continue;
        code = types[i].read(search, document, found);
        found->quota_project = plugin_copy(search->call, quota_project);
        return code || !quota_project || found->quota_project ? code : plugin_no_memory(search->call);
    }
    return plugin_fail(search->call, MEMORIES_UNSUPPORTED, search->where,
                       "run: gcloud auth application-default login; or use a service account key",
                       "memories can't use credentials of the type %s (found in %s)", type, search->where);
}
