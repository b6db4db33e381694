/* process.c - credentials that a program of the user's prints (credential_process of a profile) */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/aws/credentials/sources.h"
#include "sdk/kit/plugin.h"

/* Somebody may have to touch a key or to answer a push message. */
#define TIMEOUT_MS 120000

int32_t credentials_from_process(const struct credential_search *search, struct credentials *found)
{
    static const struct credential_names names = { "AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration" };
    const char *line = credential_setting(search, "credential_process"), *output;
    if (!line)
        return MEMORIES_OK;
    const char *program = command_program(search->call, line);
    const struct command command = { .line = line,
                                     .name = plugin_format(search->call, "credential_process \"%s\"",
                                                           program ? program : ""),
                                     .where = plugin_format(search->call, "profile %s", search->profile),
                                     .timeout_ms = TIMEOUT_MS };
    if (!command.name || !command.where)
        return plugin_no_memory(search->call);
    int32_t code = command_run(search->call, &command, &output);
    if (code)
        return code;
    AUTO_JSON json_object *document = json_tokener_parse(output);
    int64_t version = json_get_int(document, "Version", 0);
    if (version != 1 || !credentials_take(search->call, document, &names, found))
        return plugin_fail(search->call, MEMORIES_DENIED, command.where,
                           "the program must print {\"Version\": 1, \"AccessKeyId\": …, \"SecretAccessKey\": …}",
                           "%s prints no credentials", command.name);
    found->source = plugin_format(search->call, "credential_process of profile %s", search->profile);
    return MEMORIES_OK;
}
