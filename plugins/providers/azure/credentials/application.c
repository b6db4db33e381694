/* application.c - applications (service principals), as the environment names them */
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/azure/credentials/sources.h"
#include "sdk/kit/plugin.h"

/* The variables of one family. Variables of different families are not combined. */
static const struct family {
    const char *tenant, *client;
    const char *secret;
    const char *certificate, *password;
    const char *token_file, *token; /* of another identity provider, for "workload identity federation" */
} families[] = {
    { "AZURE_TENANT_ID", "AZURE_CLIENT_ID", "AZURE_CLIENT_SECRET", "AZURE_CLIENT_CERTIFICATE_PATH",
      "AZURE_CLIENT_CERTIFICATE_PASSWORD", "AZURE_FEDERATED_TOKEN_FILE", NULL },
    { "ARM_TENANT_ID", "ARM_CLIENT_ID", "ARM_CLIENT_SECRET", "ARM_CLIENT_CERTIFICATE_PATH",
      "ARM_CLIENT_CERTIFICATE_PASSWORD", "ARM_OIDC_TOKEN_FILE_PATH", "ARM_OIDC_TOKEN" },
};

static const char *value_of(const char *variable)
{
    return variable ? text_of_variable(variable) : NULL;
}

/* The file is read each time, because the identity provider replaces the token every hour. */
static int32_t from_token_file(const struct azure_search *search, struct azure_application *application,
                               const char *path, struct access_token *found)
{
    AUTO_FREE char *text = NULL;
    int32_t code =
        setting_read_token(search->call, "the federated token in", (struct setting){ path, application->where }, &text);
    if (code)
        return code;
    text[strcspn(text, " \t\r\n")] = '\0';
    application->assertion = text;
    application->where = path;
    return azure_oauth_exchange(search, application, NULL, found);
}

/* The first of the variables that is set; NULL: none is. */
static const char *find_proof(const struct family *family)
{
    const char *const variables[] = { family->secret, family->certificate, family->token_file, family->token };
    for (size_t i = 0; i < ARRAY_COUNT(variables); i++)
        if (value_of(variables[i]))
            return variables[i];
    return NULL;
}

static int32_t from_family(const struct azure_search *search, const struct family *family, struct access_token *found)
{
    const char *variable = find_proof(family), *proof = value_of(variable);
    struct azure_application application = { .tenant = text_of_variable(family->tenant),
                                             .client = text_of_variable(family->client),
                                             .where = variable };
    if (!proof)
        return MEMORIES_OK;
    if (!application.tenant || !application.client) {
        const char *missing = application.tenant ? family->client : family->tenant;
        return plugin_fail(search->call, MEMORIES_DENIED, missing,
                           plugin_format(search->call, "set the missing variable too, or unset %s", variable),
                           "%s is set, and %s is not", variable, missing);
    }
    if (variable == family->certificate) {
        application.where = proof;
        return azure_certificate_exchange(search, &application, variable, value_of(family->password), found);
    }
    if (variable == family->token_file)
        return from_token_file(search, &application, proof, found);
    application.secret = variable == family->secret ? proof : NULL;
    application.assertion = variable == family->token ? proof : NULL;
    return azure_oauth_exchange(search, &application, NULL, found);
}

int32_t azure_credentials_from_application(const struct azure_search *search, struct access_token *found)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && !found->text && i < ARRAY_COUNT(families); i++)
        code = from_family(search, &families[i], found);
    return code;
}
