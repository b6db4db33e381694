/* backup_secrets.c - the configuration and the secrets in a backup's header, see backup_secrets.h */
#include "operations/backup/backup_secrets.h"

#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archive/source.h"
#include "operations/backup/backup_tokens.h"
#include "operations/backup/offsite.h"
#include "operations/blueprint/secret_values.h"
#include "operations/blueprint/used.h"
#include "operations/config/config.h"

/* ---- Writing ---- */

static json_object *names_of(json_object *secrets)
{
    AUTO_JSON json_object *names = json_object_new_array();
    json_each_member(secrets, name, value) {
        if (uses_is_own_secret(name) && json_add_string(names, name))
            return NULL;
    }
    return STEAL(names);
}

int backup_secrets_put(struct session *session, json_object *header, memories_error **error)
{
    json_object *config = record_config(session->record), *secrets = record_secrets(session->record);
    AUTO_JSON json_object *shown =
        config ? blueprint_redact(session->topology, session->provider, config, error) : json_object_new_object();
    if (!shown)
        return MEMORIES_FAILED;
    if (json_set(header, "config", json_ref(shown)))
        return error_no_memory(error);
    bool has_secrets = secrets && json_object_object_length(secrets);
    if (!has_secrets && (!config || json_equal(shown, config)))
        return 0;
    int failed = json_fill(header, JSON_OBJECT("whole", JSON_REF("config", config), JSON_REF("secrets", secrets)),
                           JSON_NEW("secret_names", names_of(secrets)));
    return failed ? error_no_memory(error) : 0;
}

int backup_secrets_seal_here(memories_context *context, json_object *header, memories_error **error)
{
    int failed = backup_tokens_seal(context, header, error);
    json_object *whole = json_get_object(header, "whole");
    if (failed || !whole)
        return failed;

    struct store *store = context_store(context, error);
    if (!store)
        return MEMORIES_FAILED;
    AUTO_FREE char *text = json_text(whole);
    AUTO_FREE char *sealed = text ? store_seal(store, text, error) : NULL;
    json_object_object_del(header, "whole");
    return sealed && !json_set_string(header, "sealed", sealed) ? 0 : error_no_memory(error);
}

int backup_secrets_seal(struct session *session, json_object *header, memories_error **error)
{
    json_object *whole = json_get_object(header, "whole");
    if (whole && store_is_shared(session->store)) {
        AUTO_FREE char *text = json_text(whole);
        AUTO_FREE char *sealed = text ? offsite_team_seal(session->context, text, error) : NULL;
        if (!sealed || json_set_string(header, "team_sealed", sealed))
            return error_no_memory(error);
    }
    return backup_secrets_seal_here(session->context, header, error);
}

/* ---- Reading ---- */

static int seal_again(json_object *header, void *context, memories_error **error)
{
    return backup_secrets_seal_here(context, header, error);
}

int backup_secrets_unseal(memories_context *context, memories_backup_file *file, const char *passphrase,
                          memories_error **error)
{
    return backup_source_unseal(file, passphrase, seal_again, context, error);
}

json_object *backup_secrets_read(memories_context *context, const struct backup_file *file)
{
    const char *sealed = json_get_string(file->header, "sealed");
    if (!sealed)
        return json_ref(file->header);
    AUTO_FREE char *text = store_unseal(context->store, sealed, NULL);
    if (!text && (sealed = json_get_string(file->header, "team_sealed")))
        text = offsite_team_open(context, sealed);
    return text ? json_parse(text, "the encrypted part", NULL) : NULL;
}

/* Whether the backup has a value for this secret. Without the list of names that is not known. */
static bool may_have(const struct backup_file *file, const char *name)
{
    json_object *names = json_get_array(file->header, "secret_names");
    return !names || json_has_string(names, name);
}

#define WITH_THE_KEY "copy the original memories.key into an empty directory, and add --state-dir DIRECTORY"

static void explain_unreadable(const struct backup_file *file, memories_error **error)
{
    const char *id = json_get_string(file->header, "deployment_id");
    error_cause(error,
                "the secrets are encrypted with the key file memories.key, from the state directory in which "
                "%s was recorded",
                id ? id : "it");
}

json_object *backup_secrets_config(memories_context *context, const struct backup_file *file, memories_error **error)
{
    struct store *store = context_store(context, error);
    AUTO_JSON json_object *whole = store ? backup_secrets_read(context, file) : NULL;
    if (whole) {
        json_object *tree = json_get_object(whole, "config");
        json_object *copy = tree ? json_copy(tree) : json_object_new_object();
        return copy ? copy : error_null(error);
    }
    if (!store)
        return NULL;
    AUTO_FREE char *names = json_join(json_get_array(file->header, "secret_names"), NULL, ", ", SIZE_MAX);
    bool has_names = names && *names;
    error_set(error, MEMORIES_DENIED,
              "the configuration in %s contains secrets that can't be decrypted with this "
              "state directory's key",
              file->name);
    explain_unreadable(file, error);
    error_hint(error, WITH_THE_KEY "; or give the configuration as a file too: memories deploy FILE --from BACKUP%s%s",
               has_names ? ", with --secret NAME=FILE for " : "", has_names ? names : "");
    return NULL;
}

/* ---- For a new deployment ---- */

static void warn(memories_context *context, const char *id, char *text)
{
    context_say(context, MEMORIES_EVENT_WARNING, id, "restore", text);
    free(text);
}

static int refuse_missing(const struct backup_file *file, json_object *missing, memories_error **error)
{
    AUTO_FREE char *names = json_join(missing, NULL, ", ", SIZE_MAX);
    if (!names)
        return error_no_memory(error);
    const char *name = json_count(missing) == 1 ? names : "NAME";
    error_set(error, MEMORIES_DENIED,
              "the data in %s was written with secrets that can't be decrypted with this state "
              "directory's key: %s",
              file->name, names);
    explain_unreadable(file, error);
    error_hint(error,
               "give the secret's value with --secret %s=FILE; or " WITH_THE_KEY
               "; or, if the data does not need that value, generate a new value with --secret %s",
               name, name);
    return MEMORIES_DENIED;
}

int backup_secrets_adopt(memories_context *context, const char *id, const memories_config *config, json_object *values,
                         memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    struct store *store = context_store(context, error);
    int failed = store ? backup_source_read(config->backup_file, &file, error) : MEMORIES_FAILED;
    static const char copy[] = "to copy only the data, deploy without the backup, and then run: memories restore ID "
                               "BACKUP";
    if (!failed)
        failed = environment_require_same(config, json_get(file.header, "config"), file.name, copy, error);
    if (failed || !values)
        return failed;
    AUTO_JSON json_object *whole = backup_secrets_read(context, &file), *missing = json_object_new_array();
    AUTO_JSON json_object *names = names_of(values);
    json_object *secrets = json_get_object(whole, "secrets");
    failed = !names;
    json_each_string(names, name) {
        json_object *value = json_get(values, name), *saved = json_get(secrets, name);
        bool is_given = config->secrets && json_object_object_get_ex(config->secrets, name, NULL);
        if (is_given && saved && !json_equal(saved, value))
            warn(context, id,
                 text_format("the secret %s now gets a different value than it had when the backup's data was written",
                             name));
        else if (!is_given && saved)
            failed |= secret_values_copy(values, secrets, name);
        else if (!is_given && !whole && may_have(&file, name))
            failed |= json_add_string(missing, name);
        else if (!saved && value && !json_get(config->secrets, name))
            warn(
                context, id,
                text_format("the secret %s gets a new random value, but the backup's data was written while the secret "
                            "had its previous value",
                            name));
    }
    if (failed)
        return error_no_memory(error);
    return json_count(missing) ? refuse_missing(&file, missing, error) : 0;
}

/* ---- For a deployment that is there ---- */

void backup_secrets_compare(struct session *session, const struct backup_file *file)
{
    json_object *values = record_secrets(session->record);
    if (!values)
        return;
    AUTO_JSON json_object *whole = backup_secrets_read(session->context, file);
    json_each_member(values, name, value) {
        json_object *saved = json_get(json_get_object(whole, "secrets"), name);
        if (!uses_is_own_secret(name))
            continue;
        if (saved && !json_equal(saved, value))
            warn(session->context, session->id,
                 text_format(
                     "the secret %s had a different value when the backup was created; if the data needs that "
                     "value, set it with: memories update %s --secret %s=FILE. To see that value, deploy the "
                     "backup separately: memories deploy --from BACKUP --name NEW; memories show NEW --reveal %s",
                     name, session->id, name, name));
        else if (!whole && may_have(file, name))
            warn(session->context, session->id,
                 text_format(
                     "the backup's value of the secret %s can't be decrypted here; if it differs from the current "
                     "value, set it with: memories update %s --secret %s=FILE",
                     name, session->id, name));
    }
}
