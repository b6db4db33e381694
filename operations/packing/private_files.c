/* private_files.c - which files of a directory may hold secrets (docs/internals/shipping.md) */
#include <fnmatch.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/archive/source.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"
#include "operations/record/find.h"
#include "operations/record/record.h"
#include "operations/record/register.h"
#include "operations/shared/state.h"

#define VERSION_CONTROL_NAMES "@(.hg|.svn|.jj|.bzr)"
#define ENV_FILE_NAMES "@(.envrc|.flaskenv|.dev.vars*|?([.#]).env[-._~# ]*|*.env?(~|.bak|.old|.orig))"
#define SAMPLE_NAMES "?(*[-._])@(example|sample|template|dist)?(.!(*local))"
#define CONFIGURATION_NAMES "*.@(yaml|yml|json)*"
/* The name of the configuration's text among the secrets. add_secret takes no name with a slash. */
#define OWN_CONFIGURATION "/configuration"
/* A dotenv file is edited between commands, so its path counts as a secret too, behind this prefix. */
#define SECRETS_PATH "file of secrets at "
#define TELLING_BYTES 4 /* less, such as "1", is in many files by chance: then their names decide */
/* A key file may also hold a chain of certificates. */
#define KEY_FILE_BYTES 16384
/* A file that is one word of at least this length may be a password, unless it has such a name. */
#define SUSPECT_BYTES_MIN 8
#define PUBLIC_WORD_NAMES \
    "@(*version|.nvmrc|runtime.txt|requirements*.txt|CNAME|.*ignore|*.@(?([cm])js|ts|json|map|css|html|py))"

/* New string, without what editors and `echo` add. NULL without memory. */
static char *bare_text(const char *bytes, size_t count)
{
    char *text = encoding_read_lines(bytes, &count);
    while (text && count && strchr(" \t\r\n", text[count - 1]))
        text[--count] = '\0';
    return text;
}

/* Enough for UTF-16 with CR LF, or for hexadecimal digits. */
static void allow_for(struct packing *packing, size_t secret_bytes)
{
    packing->secret_bytes = MAX(packing->secret_bytes, 4 * secret_bytes + 16);
}

static int add_text(struct packing *packing, const char *name, const char *value)
{
    AUTO_FREE char *text = value ? bare_text(value, strlen(value)) : NULL;
    if (text)
        allow_for(packing, strlen(text));
    return value && (!text || (*text && json_set_string(packing->secrets, text, name)));
}

static int add_secret(struct packing *packing, const char *name, const char *value)
{
    if (!value || strchr(name, '/')) /* NAME/content differs only by its line ends */
        return 0;
    return FIRST_FAILURE(add_text(packing, name, value), secret_forms_add(&packing->forms, value, strlen(value)));
}

/* It is not an error, because the fingerprints cover the secrets that were given on this machine. */
static void warn_of_damage(const struct secret_register *secrets, json_object *entries)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!register_require_intact(secrets, entries, &problem))
        return;

    AUTO_FREE char *text = text_format("%s; %s", memories_error_message(problem), problem->hint ? problem->hint : "");
    context_say(secrets->context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
}

static int add_register(struct packing *packing, const struct secret_register *secrets, enum register_extent extent,
                        bool with_generated, memories_error **error)
{
    AUTO_JSON json_object *entries = register_list(secrets, extent, error);
    warn_of_damage(secrets, entries);

    json_each(entries, entry) {
        bool counts = with_generated || json_says(entry, "kind", REGISTER_GIVEN);
        if (counts && add_secret(packing, json_get_string(entry, "name"), json_get_string(entry, "value")))
            return error_no_memory(error);
    }
    return entries ? 0 : MEMORIES_FAILED;
}

/* If the record is damaged, the rows and the fingerprints remain. */
static int add_other_deployment(struct packing *packing, struct store *store, json_object *brief, bool with_generated,
                                memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = store_deployment_find(store, record_id(brief), &problem);
    if (!record && memories_error_code(problem) != MEMORIES_NOT_FOUND) {
        AUTO_FREE char *text =
            text_format("memories may fail to detect files that contain secrets of the deployment %s: %s",
                        record_id(brief), memories_error_message(problem));
        context_say(packing->context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
    }

    const struct secret_register secrets = { packing->context, store, record ? record : brief };
    return add_register(packing, &secrets, REGISTER_WITH_ROWS, with_generated, error);
}

static int add_other_deployments(struct packing *packing, const memories_config *config, json_object *own,
                                 memories_error **error)
{
    AUTO_FREE char *database = text_format("%s/memories.db", packing->context->state_dir);
    struct store *store = database && !access(database, F_OK) ? context_store(packing->context, NULL) : NULL;
    if (!store)
        return 0;

    AUTO_JSON json_object *records = store_deployment_list(store, true, error);
    bool with_generated = defaults_have(config->defaults, RULE_WITHHOLD_TOKENS);
    int failed = records ? 0 : MEMORIES_FAILED;
    json_each_while(records, brief, !failed)
        if (!text_equals(record_id(brief), record_id(own)))
            failed = add_other_deployment(packing, store, brief, with_generated, error);
    return failed;
}

bool private_files_need_node(memories_context *context, json_object *record)
{
    const struct secret_register secrets = { context, find_store(context, record_id(record)), record };
    if (!record_has_worked(record) || !register_lacks_node_passwords(&secrets, NULL))
        return false;

    AUTO_JSON json_object *entries = register_list(&secrets, REGISTER_WITH_ROWS, NULL);
    return register_lacks_node_passwords(&secrets, entries);
}

static int add_own_deployment(struct packing *packing, json_object *record, memories_error **error)
{
    if (!record)
        return 0;

    struct store *store = find_store(packing->context, record_id(record));
    const struct secret_register secrets = { packing->context, store, record };
    if (packing->purpose == PACK_TO_KEEP) /* another machine or an earlier release may have given them */
        fingerprints_add_register(&secrets);

    json_each_member(packing->node_passwords, name, value)
        if (add_secret(packing, name, json_object_get_string(value)))
            return error_no_memory(error);
    packing->lacks_node_passwords = !packing->node_passwords && private_files_need_node(packing->context, record);
    packing->lacks_previous_secrets = register_complete_since_ms(record);

    return add_register(packing, &secrets, REGISTER_WITH_RELEASES, true, error);
}

/* {"text", "path"} by which a dotenv file is recognized. New reference; NULL without memory. */
static json_object *marks_of(json_object *file)
{
    const char *path = json_get_string(file, "path");
    AUTO_JSON json_object *marks = json_build(JSON_REF("text", json_get(file, "text")));
    return !marks || (path && json_set_format(marks, "path", SECRETS_PATH "%s", path)) ? NULL : STEAL(marks);
}

void private_files_remember(memories_context *context, json_object *file)
{
    AUTO_JSON json_object *marks = marks_of(file);
    fingerprints_add(context, marks);
}

static int add_secrets_file(struct packing *packing, json_object *file)
{
    AUTO_JSON json_object *marks = marks_of(file);
    json_each_member(marks, kind, mark)
        if (add_secret(packing, "dotenv", json_object_get_string(mark)))
            return MEMORIES_NO_MEMORY;
    return marks ? 0 : MEMORIES_NO_MEMORY;
}

static int add_command(struct packing *packing, const memories_config *config, memories_error **error)
{
    int failed = add_secret(packing, "passphrase", state_passphrase(packing->context));
    if (config->backup_file)
        failed |= add_secret(packing, "passphrase", config->backup_file->passphrase);
    json_each_member(config->secrets, name, value)
        failed |= add_secret(packing, name, json_object_get_string(value));
    json_each(config->secret_files, file)
        failed |= add_secrets_file(packing, file);
    return failed ? error_no_memory(error) : 0;
}

int private_files_learn(struct packing *packing, const memories_config *config, json_object *record,
                        memories_error **error)
{
    if (!packing->secrets)
        packing->secrets = json_object_new_object();
    if (!packing->secrets || add_text(packing, OWN_CONFIGURATION, config->text))
        return error_no_memory(error);

    fingerprints_clear(&packing->fingerprints);
    int failed = FIRST_FAILURE(fingerprints_load(packing->context, &packing->fingerprints, error),
                               add_other_deployments(packing, config, record, error),
                               add_own_deployment(packing, record, error), add_command(packing, config, error));

    allow_for(packing, packing->fingerprints.longest_bytes);
    if (packing->lacks_node_passwords)
        allow_for(packing, NODE_PASSWORD_DIGITS);
    if (packing->forms.numbers || packing->fingerprints.has_keys || packing->lacks_previous_secrets)
        packing->secret_bytes = MAX(packing->secret_bytes, KEY_FILE_BYTES);
    return failed;
}

/* Such as that of another environment. */
static bool is_configuration(const char *text)
{
    AUTO_JSON json_object *root = strstr(text, "topology") ? config_parse_foreign(text, strlen(text), "", NULL) : NULL;
    return json_get_string(root, "topology") && (json_get_object(root, "config") || json_get(root, "environments"));
}

bool private_files_is_env_file(const char *name)
{
    return !fnmatch(ENV_FILE_NAMES, name, FNM_EXTMATCH | FNM_CASEFOLD) && fnmatch(SAMPLE_NAMES, name, FNM_EXTMATCH);
}

static bool is_secret(const struct packing *packing, const char *name, const char *text)
{
    /* A certificate's secret is joined from several files. */
    json_each_member(strstr(text, "PRIVATE KEY-----") ? packing->secrets : NULL, value, unused)
        if (strstr(value, text))
            return true;

    const char *secret = json_get_string(packing->secrets, text);
    return secret && (strlen(text) >= TELLING_BYTES || strcasestr(name, secret));
}

/* Without memory to decide, the file is withheld. */
static bool is_encoded_secret(const struct packing *packing, const char *bytes, size_t count)
{
    __attribute__((cleanup(secret_forms_clear))) struct secret_forms forms = { 0 };
    if (!packing->forms.contents && !packing->fingerprints.count)
        return false;
    return secret_forms_add(&forms, bytes, count) || secret_forms_overlap(&forms, &packing->forms) ||
           fingerprints_match(&packing->fingerprints, &forms);
}

bool private_files_is_secrets_path(const struct packing *packing, const char *real_path)
{
    AUTO_FREE char *mark = text_format(SECRETS_PATH "%s", real_path);
    return !mark || is_encoded_secret(packing, mark, strlen(mark));
}

static bool is_suspect(const struct packing *packing, const char *name, const char *text)
{
    size_t length = strlen(text);
    if (packing->lacks_node_passwords && length == NODE_PASSWORD_DIGITS && !text[strspn(text, "0123456789abcdef")])
        return true;
    if (!packing->lacks_previous_secrets)
        return false;
    if (strstr(text, "PRIVATE KEY-----"))
        return true;

    for (size_t i = 0; i < length; i++)
        if (text[i] <= ' ' || text[i] > '~')
            return false;
    return length >= SUSPECT_BYTES_MIN && fnmatch(PUBLIC_WORD_NAMES, name, FNM_EXTMATCH | FNM_CASEFOLD);
}

static enum privacy classify_content(const struct packing *packing, const char *path, size_t count)
{
    const char *name = basename(path);
    bool may_configure = !fnmatch(CONFIGURATION_NAMES, name, FNM_EXTMATCH);
    bool fits = count <= packing->secret_bytes || (may_configure && count <= CONFIG_BYTES_MAX);
    AUTO_FREE char *bytes = fits ? file_read(path, count, &count, NULL) : NULL;
    AUTO_FREE char *text = bytes ? bare_text(bytes, count) : NULL;
    if (!text) /* what can't be read is refused when it is packed */
        return PRIVACY_NONE;

    if (is_secret(packing, name, text))
        return json_says(packing->secrets, text, OWN_CONFIGURATION) ? PRIVACY_SETTINGS : PRIVACY_SECRET;
    if (is_encoded_secret(packing, bytes, count) || is_encoded_secret(packing, text, strlen(text)))
        return PRIVACY_SECRET;
    if (may_configure && is_configuration(text))
        return PRIVACY_SETTINGS;
    return is_suspect(packing, name, text) ? PRIVACY_SUSPECT : PRIVACY_NONE;
}

enum privacy private_files_classify(const struct packing *packing, const char *path, const struct stat *info)
{
    const char *name = basename(path);
    if (!fnmatch(VERSION_CONTROL_NAMES, name, FNM_EXTMATCH | FNM_CASEFOLD))
        return PRIVACY_SECRET;

    enum privacy found = S_ISREG(info->st_mode) ? classify_content(packing, path, (size_t)info->st_size) : PRIVACY_NONE;
    return found != PRIVACY_SECRET && private_files_is_env_file(name) ? PRIVACY_SETTINGS : found;
}
