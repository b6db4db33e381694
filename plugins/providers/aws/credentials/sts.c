/* sts.c - credentials of a role, assumed by somebody who may, or with a token of an identity provider */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/aws/credentials/sources.h"
#include "sdk/kit/plugin.h"

static const struct credential_names sts_names = { "AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration" };

/* `parameters` is taken over; `what`: for messages. */
static int32_t ask(const struct credential_search *search, const struct aws_identity *identity, const char *action,
                   json_object *parameters, const char *what, struct credentials *found)
{
    AUTO_JSON json_object *owned = parameters;
    struct aws_setting setting = *search->setting;
    const struct aws_request request = { &aws_sts, action, parameters };
    AUTO_AWS_REPLY struct aws_reply reply = { 0 };
    setting.identity = identity;
    if (!what || !parameters)
        return plugin_no_memory(search->call);
    int32_t code = aws_exchange(search->call, &setting, &request, 1, &reply);
    found->source = reply.error.where = what;
    if (code || reply.error.code)
        return code ? code : plugin_host->fail(search->call, &reply.error);
    if (credentials_take(search->call, json_get_object(reply.document, "Credentials"), &sts_names, found))
        return MEMORIES_OK;
    return plugin_fail(search->call, MEMORIES_TRANSIENT, what, NULL, "%s returned no credentials", action);
}

/* Names the session in the trail of the account: by whom a call was made. */
static const char *session_name(const struct credential_search *search, const char *configured)
{
    return configured
               ? configured
               : plugin_format(search->call, "memories-%lld", (long long)plugin_host->now_ms(search->call) / 1000);
}

int32_t credentials_from_role(const struct credential_search *search, const struct credentials *source,
                              struct credentials *found)
{
    const char *role = credential_setting(search, "role_arn"), *mfa = credential_setting(search, "mfa_serial");
    const char *name = session_name(search, credential_setting(search, "role_session_name"));
    const char *what =
        plugin_format(search->call, "role %s (profile %s), assumed with %s", role, search->profile, source->source);
    if (mfa)
        return plugin_fail(search->call, MEMORIES_UNSUPPORTED,
                           plugin_format(search->call, "profile %s", search->profile),
                           "run: eval \"$(aws configure export-credentials --format env)\", which prompts for the "
                           "password",
                           "the profile %s requires a one-time password (mfa_serial = %s)", search->profile, mfa);
    json_object *parameters =
        json_build(JSON_TEXT("RoleArn", role), JSON_TEXT("RoleSessionName", name),
                   JSON_OPTIONAL_TEXT("ExternalId", credential_setting(search, "external_id")),
                   JSON_OPTIONAL_TEXT("DurationSeconds", credential_setting(search, "duration_seconds")));
    return ask(search, &source->identity, "AssumeRole", parameters, what, found);
}

/* The environment's, unless the program named a profile, else the profile's. */
static const char *web_setting(const struct credential_search *search, const char *variable, const char *key)
{
    const char *value = search->from_program ? NULL : text_of_variable(variable);
    return value ? value : credential_setting(search, key);
}

int32_t credentials_from_web_identity(const struct credential_search *search, struct credentials *found)
{
    static const char variable[] = "AWS_WEB_IDENTITY_TOKEN_FILE", key[] = "web_identity_token_file";
    const char *file = web_setting(search, variable, key);
    const char *source = file == text_of_variable(variable) ? variable : key;
    const char *role = web_setting(search, "AWS_ROLE_ARN", "role_arn");
    const char *name = session_name(search, web_setting(search, "AWS_ROLE_SESSION_NAME", "role_session_name"));
    AUTO_FREE char *token = NULL;
    if (!file)
        return MEMORIES_OK;
    if (!role)
        return plugin_fail(search->call, MEMORIES_DENIED, "AWS_ROLE_ARN",
                           "set the role that the token assumes, with the variable AWS_ROLE_ARN or the profile's "
                           "`role_arn` setting",
                           "a web identity token is set (%s), but no role is set for the token to assume", source);
    int32_t code = setting_read_token(search->call, "the web identity token", (struct setting){ file, source }, &token);
    if (code)
        return code;
    token[strcspn(token, "\r\n")] = '\0';
    json_object *parameters = json_build(JSON_TEXT("RoleArn", role), JSON_TEXT("RoleSessionName", name),
                                         JSON_TEXT("WebIdentityToken", token));
    return ask(search, NULL, "AssumeRoleWithWebIdentity", parameters,
               plugin_format(search->call, "role %s, assumed with the web identity token %s", role, file), found);
}
