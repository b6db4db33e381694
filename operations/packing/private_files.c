/* private_files.c - which files of a directory may hold secrets (docs/shipping.md) */
#include <fnmatch.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "core/base/file.h"
#include "operations/archive/source.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"
#include "operations/record/record.h"
#include "operations/shared/state.h"

#define VERSION_CONTROL_NAMES "@(.hg|.svn|.jj|.bzr)"
#define ENV_FILE_NAMES "@(.envrc|.flaskenv|.dev.vars*|?([.#]).env[-._~# ]*|*.env?(~|.bak|.old|.orig))"
#define SAMPLE_NAMES "?(*[-._])@(example|sample|template|dist)?(.!(*local))"
#define CONFIGURATION_NAMES "*.@(yaml|yml|json)*"
/* The name of the configuration's text among the secrets. add_all takes no name with a slash. */
#define OWN_CONFIGURATION "/configuration"
#define TELLING_BYTES 4 /* less, such as "1", is in many files by chance: then their names decide */

/* New string, without what editors and `echo` add. NULL without memory. */
static char *bare_text(const char *bytes, size_t count)
{
    char *text = encoding_read_lines(bytes, &count);
    while (text && count && strchr(" \t\r\n", text[count - 1]))
        text[--count] = '\0';
    return text;
}

static int add(struct packing *packing, const char *name, const char *value)
{
    AUTO_FREE char *text = value ? bare_text(value, strlen(value)) : NULL;
    size_t bytes = text ? 4 * strlen(text) + 16 : 0; /* room for UTF-16, CR LF and a mark */
    packing->secret_bytes = bytes > packing->secret_bytes ? bytes : packing->secret_bytes;
    return value && (!text || (*text && json_set_string(packing->secrets, text, name)));
}

static int add_all(struct packing *packing, json_object *secrets)
{
    int failed = 0;
    json_each_member(secrets, name, value)
        failed |= !strchr(name, '/') && add(packing, name, json_object_get_string(value)); /* not NAME/content */
    return failed;
}

int private_files_learn(struct packing *packing, const memories_config *config, json_object *record)
{
    AUTO_FREE char *database = text_format("%s/memories.db", packing->context->state_dir);
    struct store *store = database && !access(database, F_OK) ? context_store(packing->context, NULL) : NULL;
    AUTO_JSON json_object *others = store ? store_deployment_list(store, false, NULL) : NULL;
    packing->secrets = packing->secrets ? packing->secrets : json_object_new_object();
    int failed = !packing->secrets || add(packing, "passphrase", state_passphrase(packing->context)) ||
                 add(packing, "passphrase", config->backup_file ? config->backup_file->passphrase : NULL) ||
                 add(packing, OWN_CONFIGURATION, config->text);
    json_each(others, other)
        failed |= add_all(packing, record_secrets(other));
    return failed || add_all(packing, record_secrets(record)) || add_all(packing, config->secrets);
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
    return may_configure && is_configuration(text) ? PRIVACY_SETTINGS : PRIVACY_NONE;
}

enum privacy private_files_classify(const struct packing *packing, const char *path, const struct stat *info)
{
    const char *name = basename(path);
    if (!fnmatch(VERSION_CONTROL_NAMES, name, FNM_EXTMATCH | FNM_CASEFOLD))
        return PRIVACY_SECRET;

    enum privacy found = S_ISREG(info->st_mode) ? classify_content(packing, path, (size_t)info->st_size) : PRIVACY_NONE;
    return found == PRIVACY_NONE && private_files_is_env_file(name) ? PRIVACY_SETTINGS : found;
}
