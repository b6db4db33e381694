/* environment.c - which variables of this process the agent's unit gets, see unit.h */
#include "agent/systemd/unit.h"

#include <fnmatch.h>
#include <string.h>

#include "agent/systemd/install.h"
#include "common/base/json.h"
#include "common/base/path.h"

enum content { NOT_NEEDED, PLAIN, ONE_PATH, PATH_LIST, SEARCH_PATH, URL, SECRET };

/* Extended patterns of fnmatch(3). The first that matches counts. */
static const struct {
    const char *names;
    enum content content;
} rules[] = {
    { "@(PATH|LD_LIBRARY_PATH)", SEARCH_PATH },
    { "@(HOME|XDG_CONFIG_HOME)", ONE_PATH },
    { "@(@(http|https|all|no)_proxy|@(HTTPS|ALL|NO)_PROXY)", URL },

    { "MEMORIES_PLUGIN_PATH", PATH_LIST },
    { "MEMORIES_@(LIBEXEC_DIR|IMAGE_DIR|MACHINE_ROOT|SERVER_PROGRAM|WORKER_PROGRAM)", ONE_PATH },
    { "MEMORIES_@(OPERATION_TIMEOUT_S|CONSISTENT_AFTER_S)", PLAIN },
    { "MEMORIES_ADDRESS_URL", URL },
    { "MEMORIES_STATE?(_LEASE_S)", PLAIN },
    { "MEMORIES_STATE_PASSPHRASE", SECRET },

    { "AWS_@(*_FILE|CA_BUNDLE)", ONE_PATH },
    { "AWS_@(?(DEFAULT_)@(PROFILE|REGION)|ROLE_ARN|ROLE_SESSION_NAME|USE_*_ENDPOINT)", PLAIN },
    { "AWS_@(IGNORE_CONFIGURED_ENDPOINT_URLS|EC2_METADATA_DISABLED)", PLAIN },
    { "AWS_@(ENDPOINT_URL*|EC2_METADATA_SERVICE_ENDPOINT)", URL },
    { "AWS_@(ACCESS_KEY_ID|SECRET_ACCESS_KEY|*_TOKEN|CONTAINER_CREDENTIALS_*)", SECRET },

    { "@(AZURE|ARM)_@(CONFIG_DIR|*_FILE|*_PATH)", ONE_PATH },
    { "@(AZURE|ARM)_@(CLIENT_ID|TENANT_ID|SUBSCRIPTION_ID|ENVIRONMENT|TOKEN_CREDENTIALS|USE_MSI)", PLAIN },
    { "@(@(AZURE|ARM)_*@(ENDPOINT|AUTHORITY_HOST)|IDENTITY_ENDPOINT|IMDS_ENDPOINT)", URL },
    { "@(@(AZURE|ARM)_*_@(SECRET|PASSWORD|TOKEN)|AZURE_ACCESS_TOKEN|IDENTITY_HEADER)", SECRET },
    { "AZURE_STORAGE_ACCOUNT", PLAIN },
    { "AZURE_STORAGE_@(KEY|CONNECTION_STRING)", SECRET },

    { "@(GOOGLE_APPLICATION_CREDENTIALS|CLOUDSDK_@(CONFIG|AUTH_*_FILE?(_OVERRIDE)))", ONE_PATH },
    { "@(GOOGLE|CLOUDSDK)_*@(PROJECT|REGION|ZONE|UNIVERSE_DOMAIN|CONFIG_NAME|IMPERSONATE_SERVICE_ACCOUNT)", PLAIN },
    { "@(GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES|NO_GCE_CHECK|GCE_METADATA_TIMEOUT)", PLAIN },
    { "@(GOOGLE_*_CUSTOM_ENDPOINT|GCE_METADATA_@(HOST|ROOT))", URL },
    { "GOOGLE_OAUTH_ACCESS_TOKEN", SECRET },

    /* For `backup.copy`. */
    { "@(RCLONE_CONFIG|RESTIC_*_FILE)", ONE_PATH },
    { "@(RCLONE|RESTIC)_*", SECRET },
};

/* A URL may have a password or a token in it, and a key is sometimes put where its path is wanted. */
static enum content content_of(const char *name, const char *value)
{
    size_t i = 0;
    while (i < ARRAY_COUNT(rules) && fnmatch(rules[i].names, name, FNM_EXTMATCH) != 0)
        i++;
    enum content content = i < ARRAY_COUNT(rules) ? rules[i].content : NOT_NEEDED;
    if ((content == URL && strpbrk(value, "@?")) || (content == ONE_PATH && *value && !path_may_be_shown(value)))
        return SECRET;
    return content;
}

static char *make_portable(const char *value, enum content content)
{
    if (content == SEARCH_PATH)
        return path_list_without_relative(value);
    if (content == PATH_LIST)
        return path_list_absolute(value);
    return content == ONE_PATH && *value ? path_absolute(value) : strdup(value);
}

static bool keep(json_object *kept, const char *name, const char *value, enum content content)
{
    AUTO_FREE char *portable = make_portable(value, content);
    AUTO_FREE char *variable = portable ? text_format("%s=%s", name, portable) : NULL;
    return variable && !json_add_string(kept, variable);
}

bool environment_sort(char *const *variables, json_object *kept, json_object *withheld)
{
    for (; *variables; variables++) {
        const char *equals = strchr(*variables, '=');
        if (!equals)
            continue;
        AUTO_FREE char *name = strndup(*variables, (size_t)(equals - *variables));
        if (!name)
            return false;
        enum content content = content_of(name, equals + 1);
        if (content == SECRET ? json_add_string(withheld, name) != 0
                              : content != NOT_NEEDED && !keep(kept, name, equals + 1, content))
            return false;
    }
    return true;
}
