/* archive_access.c - checks the role or the keys with which nodes reach their archive, see checks.h */
#include "operations/blueprint/checks.h"

#include <regex.h>
#include <string.h>

#include "common/base/text.h"
#include "common/product/archive_role.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "operations/bootstrap/notes.h"
#include "operations/record/care.h"

/* ---- The role ---- */

/* It has the form of the provider's key for the services' role. */
static int check_role_form(const struct plugin *provider, const char *key, json_object *role, memories_error **error)
{
    json_object *form = json_get(json_get(json_get(provider->description, "schema"), "properties"), key);
    if (!form)
        return 0;

    AUTO_SCHEMA struct schema *schema = schema_compile(form, provider->name, error);
    return schema ? schema_require(schema, role, ARCHIVE_ROLE_WHERE, error) : MEMORIES_INVALID;
}

static int check_role(const struct plugin *provider, json_object *config, memories_error **error)
{
    static const char use_keys[] = "set backup.archive.role=null, and provide access keys with --secret "
                                   "archive-keys=FILE";
    json_object *archive = care_archive_key(config);
    json_object *support = json_get_object(provider->description, "archive_role");
    if (!support)
        return error_with_hint(error, MEMORIES_INVALID, use_keys,
                               "provider %s can't give its nodes a role (a cloud identity) for access to the "
                               "backup archive",
                               provider->name);

    const char *prefix = json_get_string(support, "prefix");
    if (!text_begins_with(json_get_string(archive, "to"), prefix))
        return error_with_hint(
            error, MEMORIES_INVALID, use_keys,
            "on provider %s, the role in backup.archive.role can only access an archive at an address "
            "that begins with %s",
            provider->name, prefix);
    if (json_get(archive, "keys"))
        return error_with_hint(error, MEMORIES_INVALID, "remove the key backup.archive.keys from the configuration",
                               "the archive has both a role and access keys, but can use only one kind of credentials");

    const char *key = services_role_key(provider->description);
    if (json_get(config, key))
        return error_with_hint(
            error, MEMORIES_INVALID,
            "remove that key from the configuration, or use access keys for the archive instead of a role",
            "the key %s lets the application reach the cloud's metadata service, so the application "
            "could use the archive's role to delete the archive",
            key);
    return check_role_form(provider, key, json_get(archive, "role"), error);
}

int archive_access_check_role(const struct plugin *provider, json_object *config, memories_error **error)
{
    int failed = archive_role_of(config) ? check_role(provider, config, error) : 0;
    if (failed)
        error_where(error, ARCHIVE_ROLE_WHERE);
    return failed;
}

static bool is_application_as_root(json_object *service)
{
    const char *user = json_get_string_or(service, "user", json_get_string_or(service, "default_user", "root"));
    return !strcmp(user, "root") && !text_begins_with(json_get_string(service, "name"), "memories-");
}

static int warn_of_root(struct blueprint *blueprint, const char *kind, const char *name, const char *advice)
{
    AUTO_FREE char *text =
        text_format("%s %s runs as root, so it can use this role (the nodes' cloud identity) and delete the "
                    "archive; %s",
                    kind, name, advice);
    return notes_warn(blueprint->notes, ARCHIVE_ROLE_WHERE, text);
}

int archive_access_warn_of_root(struct blueprint *blueprint)
{
    if (!archive_role_of(blueprint->config))
        return 0;

    int failed = 0;
    json_object *node = json_at(json_get_array(blueprint->spec, "nodes"), 0);
    json_each(json_get_array(json_get(node, "bootstrap"), "services"), service)
        if (is_application_as_root(service))
            failed |= warn_of_root(blueprint, "the service", json_get_string(service, "name"),
                                   "run the service as a user other than root");

    json_object *hooks = json_get(json_get(blueprint->config, "workload"), "backup");
    if ((json_get(hooks, "before") || json_get(hooks, "after")) && !json_get(hooks, "service"))
        failed |= warn_of_root(blueprint, "a command of", "workload.backup", "set workload.backup.service");
    return failed;
}

/* ---- Keys ---- */

int archive_access_warn_of_session(struct blueprint *blueprint, const char *keys)
{
    /* AWS's token as a variable or in JSON, and Azure's user delegation SAS. */
    static const char pattern[] = "^[^#]*(session_?token[\" ]*[=:][\"' ]*[a-z0-9/+]|skoid=)";
    if (!keys)
        return 0;

    regex_t session;
    if (regcomp(&session, pattern, REG_EXTENDED | REG_ICASE | REG_NEWLINE | REG_NOSUB))
        return MEMORIES_NO_MEMORY;
    bool expires = !regexec(&session, keys, 0, NULL, 0);
    regfree(&session);
    if (!expires)
        return 0;

    return notes_warn(blueprint->notes, "config.backup.archive.keys",
                      "these access keys are temporary, and archiving stops when they expire; use long-term keys, or "
                      "on a cloud use the nodes' role with backup.archive.role");
}
