/* private_files.c - which files of a directory may hold secrets, and so stay on this machine (docs/shipping.md) */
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

#define PRIVATE_NAMES "@(.hg|.svn|.jj|.bzr|.envrc|.flaskenv|.dev.vars*|?([.#]).env[-._~# ]*|*.env?(~|.bak|.old|.orig))"
#define SAMPLE_NAMES "?(*[-._])@(example|sample|template|dist)?(.!(*local))"
#define CONFIGURATION_NAMES "*.@(yaml|yml|json)*"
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
                 add(packing, "configuration", config->text);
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

bool private_files_include(const char *path, const struct stat *info, void *user_data)
{
    struct packing *packing = user_data;
    const char *name = basename(path);
    if (!fnmatch(PRIVATE_NAMES, name, FNM_EXTMATCH | FNM_CASEFOLD) && fnmatch(SAMPLE_NAMES, name, FNM_EXTMATCH))
        return true;
    bool may_configure = !fnmatch(CONFIGURATION_NAMES, name, FNM_EXTMATCH);
    size_t count = (size_t)info->st_size;
    bool fits =
        S_ISREG(info->st_mode) && (count <= packing->secret_bytes || (may_configure && count <= CONFIG_BYTES_MAX));
    AUTO_FREE char *bytes = fits ? file_read(path, count, &count, NULL) : NULL;
    AUTO_FREE char *text = bytes ? bare_text(bytes, count) : NULL;
    if (!text) /* what can't be read is refused when it is packed */
        return false;
    /* A certificate's secret is joined from several files. */
    json_each_member(strstr(text, "PRIVATE KEY-----") ? packing->secrets : NULL, value, unused)
        if (strstr(value, text))
            return true;
    const char *secret = json_get_string(packing->secrets, text);
    return secret ? strlen(text) >= TELLING_BYTES || strcasestr(name, secret) : may_configure && is_configuration(text);
}
