/* care_check.c - what the schema can't check of the keys healing, backup and notify, see checks.h */
#include "operations/blueprint/checks.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/store/resource.h"
#include "operations/bootstrap/notes.h"
#include "operations/config/care_keys.h"
#include "operations/place/place.h"
#include "operations/shared/state.h"

/* The longest passphrase that memories(1) reads. */
#define PASSPHRASE_BYTES_MAX 1024
#define ARCHIVE_KEYS_WHERE "config.backup.archive.keys"

/* ---- Secrets that have to be given ---- */

static int add_reference(json_object *references, json_object *value, const char *where)
{
    const char *name = secret_name(json_object_get_string(value));
    return name ? json_set_string(references, name, where) : 0;
}

/* {name of a secret: the key that refers to it}. New reference; NULL without memory. */
static json_object *references_of(json_object *care)
{
    AUTO_JSON json_object *references = json_object_new_object();
    json_object *backup = json_get(care, "backup"), *copy = json_get_array(backup, "copy");
    int failed = add_reference(references, json_get(json_get(care, "notify"), "webhook"), "config.notify.webhook") ||
                 add_reference(references, json_get(backup, "passphrase"), "config.backup.passphrase");
    json_object *archive = json_get(backup, "archive");
    failed |= add_reference(references, json_get(archive, "passphrase"), "config.backup.archive.passphrase") ||
              add_reference(references, json_get(archive, "keys"), ARCHIVE_KEYS_WHERE) ||
              add_reference(references, json_get(archive, "heartbeat"), "config.backup.archive.heartbeat");
    for (size_t i = 1; !failed && i < json_count(copy); i++)
        failed = add_reference(references, json_object_array_get_idx(copy, i), "config.backup.copy");
    return failed ? NULL : STEAL(references);
}

static int refuse_secret(const char *name, const char *where, const char *fault, memories_error **error)
{
    error_set(error, MEMORIES_INVALID, "the secret %s %s", name, fault);
    error_where(error, "%s", where);
    error_hint(error, "provide its value with --secret %s=FILE%s", name,
               strcmp(where, ARCHIVE_KEYS_WHERE)
                   ? ""
                   : ", or, on a cloud provider, remove the access keys and give the nodes a role with "
                     "backup.archive.role");
    return MEMORIES_INVALID;
}

static int warn_missing(struct blueprint *blueprint, const char *name, const char *where)
{
    AUTO_FREE char *text = text_format("the secret %s has no value; provide it with --secret %s=FILE", name, name);
    return notes_warn(blueprint->notes, where, text);
}

static int take_back_random(json_object *care, const memories_config *config, json_object *recorded,
                            struct blueprint *blueprint, memories_error **error)
{
    AUTO_JSON json_object *references = references_of(care);
    if (!references)
        return error_no_memory(error);
    json_each_member(references, name, key) {
        const char *where = json_object_get_string(key);
        if (json_get(config->secrets, name))
            continue;
        if (json_object_object_get_ex(config->secrets, name, NULL))
            return refuse_secret(name, where,
                                 "can't be generated randomly, because its value must be known outside the "
                                 "deployment",
                                 error);
        if (json_get(recorded, name))
            continue;
        if (json_set(blueprint->secrets, name, NULL) || (!config->backup && warn_missing(blueprint, name, where)))
            return error_no_memory(error);
    }
    return 0;
}

int care_require_secrets(const struct blueprint *blueprint, memories_error **error)
{
    AUTO_JSON json_object *references = references_of(blueprint->config);
    if (!references)
        return error_no_memory(error);
    json_each_member(references, name, key) {
        json_object *value;
        if (json_object_object_get_ex(blueprint->secrets, name, &value) && !value)
            return refuse_secret(name, json_object_get_string(key), "is not given", error);
    }
    return 0;
}

/* ---- Values ---- */

/* The text of a key, or of the secret that it refers to. NULL: there is none. */
static const char *value_of(json_object *object, const char *key, json_object *secrets)
{
    const char *text = json_get_string(object, key);
    return secret_name(text) ? json_get_string(secrets, secret_name(text)) : text;
}

static bool is_url(const char *text)
{
    const char *host = !strncmp(text, "http://", 7) ? text + 7 : !strncmp(text, "https://", 8) ? text + 8 : "";
    for (const char *at = host; *at; at++)
        if (*at <= ' ' || *at > '~')
            return false;
    return strcspn(host, "/?#:") > 0;
}

static int check_url(const char *url, const char *where, memories_error **error)
{
    if (!url || is_url(url))
        return 0;
    error_set(error, MEMORIES_INVALID, "the %s is not a URL", strrchr(where, '.') + 1);
    error_where(error, "%s", where);
    error_hint(error, "write the URL on one line without spaces, such as https://chat.example.com/hooks/KEY");
    return MEMORIES_INVALID;
}

static int check_passphrase(const char *passphrase, const char *where, memories_error **error)
{
    if (!passphrase || (strlen(passphrase) <= PASSPHRASE_BYTES_MAX && !strpbrk(passphrase, "\r\n")))
        return 0;
    error_set(error, MEMORIES_INVALID, "this passphrase would be impossible to enter when restoring a backup");
    error_where(error, "%s", where);
    error_hint(error, "a passphrase must be a single line of at most %d bytes", PASSPHRASE_BYTES_MAX);
    return MEMORIES_INVALID;
}

static int check_topology(const struct plugin *topology, json_object *backup, memories_error **error)
{
    if (!backup || topology->ops.topology.backup || json_get_bool(topology->description, "data_are_files", false))
        return 0;
    error_set(error, MEMORIES_INVALID, "topology %s does not support backups", topology->name);
    error_where(error, "config.backup");
    error_hint(error, "remove the key `backup`, and back up the programs' data with their own tools");
    return MEMORIES_INVALID;
}

/* Whether the nodes would get a key of this environment, which opens the shared state's bucket. */
static bool has_keys_of_state(const memories_context *context, const char *keys)
{
    static const char *const names[][2] = { { "s3:", "AWS_SECRET_ACCESS_KEY" },
                                            { "azblob:", "AZURE_STORAGE_KEY" },
                                            { "azblob:", "AZURE_STORAGE_SAS_TOKEN" } };
    AUTO_FREE char *address = NULL;
    if (!keys || !context || state_address(context, &address, NULL) || !address || strstr(address, "profile="))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        if (text_after(address, names[i][0]) && text_of_variable(names[i][1]) &&
            strstr(keys, text_of_variable(names[i][1])))
            return true;
    return false;
}

static int warn_of_minutes(json_object *archive, json_object *notes, memories_error **error)
{
    char *unit;
    long count = strtol(json_get_string_or(archive, "keep", ""), &unit, 10);
    if (!text_equals(unit, "m"))
        return 0;

    AUTO_FREE char *text =
        text_format("%ldm means %ld minute%s, so the archive deletes any history that is older than that; if you "
                    "mean months, write %ldmo",
                    count, count, count == 1 ? "" : "s", count);
    return notes_warn(notes, "config.backup.archive.keep", text) ? error_no_memory(error) : 0;
}

static int check_archive(const struct plugin *topology, const struct plugin *provider, json_object *archive,
                         struct blueprint *blueprint, memories_error **error)
{
    static const char instead[] = "instead, let the agent create scheduled backups: set backup.every and backup.to";
    json_object *secrets = blueprint->secrets;
    if (!archive)
        return 0;
    if (!json_get_bool(topology->description, "archives", false))
        error_with_hint(error, MEMORIES_INVALID, instead, "topology %s does not support a continuous archive",
                        topology->name);
    else if (!provider->ops.provider.enter)
        error_with_hint(error, MEMORIES_INVALID, instead, "provider %s can't log in to its nodes", provider->name);
    else if (has_keys_of_state(blueprint->context, value_of(archive, "keys", secrets)))
        error_with_hint(error, MEMORIES_INVALID, "create separate access keys for the archive",
                        "the archive is configured with the access keys of the shared state, so the nodes would get "
                        "access to the shared state");
    else
        free(place_normal_address(json_get_string(archive, "to"), error));
    if (*error) {
        error_where(error, "config.backup.archive");
        return memories_error_code(*error);
    }

    if (archive_access_warn_of_session(blueprint, value_of(archive, "keys", secrets)))
        return error_no_memory(error);
    return FIRST_FAILURE(
        archive_access_check_role(provider, blueprint->config, error),
        check_url(value_of(archive, "heartbeat", secrets), "config.backup.archive.heartbeat", error),
        check_passphrase(value_of(archive, "passphrase", secrets), "config.backup.archive.passphrase", error),
        warn_of_minutes(archive, blueprint->notes, error));
}

static bool names_file(const char *word)
{
    for (const char *at = word; (at = strchr(at, '%')); at += at[1] == '%' ? 2 : 1)
        if (at[1] == 'f')
            return true;
    return false;
}

/* It is no fault: the command may copy the whole directory. */
static int note_copy_without_file(json_object *copy, struct blueprint *blueprint, memories_error **error)
{
    if (!json_count(copy))
        return 0;
    for (size_t i = 1; i < json_count(copy); i++)
        if (names_file(json_string_at(copy, i)))
            return 0;
    int failed = notes_add(blueprint->notes, "config.backup.copy",
                           "no argument contains %f, so the copy command does not receive the backup file's name; the "
                           "backup still counts as copied whenever the command exits with 0");
    return failed ? error_no_memory(error) : 0;
}

int care_check(const struct plugin *topology, const struct plugin *provider, const memories_config *config,
               json_object *recorded, struct blueprint *blueprint, memories_error **error)
{
    AUTO_JSON json_object *care = care_keys_of(config->config, topology->description, provider->description);
    if (!care)
        return error_no_memory(error);
    json_object *backup = json_get(care, "backup");
    memories_error *problem = NULL;
    if (!check_topology(topology, backup, &problem) && !take_back_random(care, config, recorded, blueprint, &problem) &&
        !check_url(value_of(json_get(care, "notify"), "webhook", blueprint->secrets), "config.notify.webhook",
                   &problem) &&
        !check_passphrase(value_of(backup, "passphrase", blueprint->secrets), "config.backup.passphrase", &problem) &&
        !check_archive(topology, provider, json_get(backup, "archive"), blueprint, &problem) &&
        !note_copy_without_file(json_get_array(backup, "copy"), blueprint, &problem))
        return 0;
    config_locate(config, problem);
    return error_move(error, problem);
}
