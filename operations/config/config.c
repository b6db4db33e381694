/*
 * config.c - the configuration objects of the public API: load, override, read
 *
 * A file holds either everything ({topology, provider, name, config}) or the guide's bare config. Overrides come on
 * top.
 */
#include "operations/config/config.h"

#include <ctype.h>
#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/buffer.h"
#include "common/base/encoding.h"
#include "common/base/suggest.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "core/validator/schema_problem.h"
#include "operations/archive/source.h"

#define DEFAULT_PROVIDER "local"

static const char *const file_keys[] = { "topology", "provider", "name", "config", "environments" };

static void add_place(const memories_config *config, json_object *value, const char *path, memories_error **error)
{
    unsigned line = config_line(value);
    if (!*config->file)
        error_where(error, "%s", path);
    else if (line)
        error_where(error, "%s:%u: %s", config->file, line, path);
    else
        error_where(error, "%s: %s", config->file, path);
}

/* ---- Names ------------------------------------------------------------------------------------------------------- */

/* A deployment's name: what a host name's label may be, since providers make names of it. */
static bool is_deployment_name(const char *name)
{
    size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");
    return islower((unsigned char)name[0]) && !name[length] && length <= 63 && name[length - 1] != '-';
}

static int replace(char **slot, const char *value, memories_error **error)
{
    char *copy = strdup(value);
    if (!copy)
        return error_no_memory(error);
    free(*slot);
    *slot = copy;
    return 0;
}

static int set_plugin_name(char **slot, const char *what, const char *value, memories_error **error)
{
    if (plugin_name_is_valid(value))
        return replace(slot, value, error);
    error_set(error, MEMORIES_INVALID, "\"%s\" is not a valid name for a %s", value, what);
    error_hint(error, "use at most 31 lower-case letters, digits and underscores, and start with a letter");
    return MEMORIES_INVALID;
}

/* Checks the arguments that all functions for changing a configuration have. */
static int require(const memories_config *config, const void *value, const char *name, memories_error **error)
{
    return FIRST_FAILURE(argument_given(config, "config", error), argument_given(value, name, error));
}

int memories_config_set_topology(memories_config *config, const char *topology, memories_error **error)
{
    if (require(config, topology, "topology", error))
        return MEMORIES_INVALID;
    return set_plugin_name(&config->topology, "topology", topology, error);
}

int memories_config_set_provider(memories_config *config, const char *provider, memories_error **error)
{
    if (require(config, provider, "provider", error))
        return MEMORIES_INVALID;
    return set_plugin_name(&config->provider, "provider", provider, error);
}

int memories_config_set_name(memories_config *config, const char *name, memories_error **error)
{
    if (require(config, name, "name", error))
        return MEMORIES_INVALID;
    if (is_deployment_name(name))
        return replace(&config->name, name, error);
    error_set(error, MEMORIES_INVALID, "\"%s\" is not a valid name for a deployment", name);
    error_hint(error,
               "use at most 63 lower-case letters, digits and hyphens; start with a letter, and do not end with a "
               "hyphen");
    return MEMORIES_INVALID;
}

int memories_config_set_backup(memories_config *config, const char *path, memories_error **error)
{
    if (require(config, path, "path", error))
        return MEMORIES_INVALID;
    memories_backup_file_free(STEAL(config->backup_file));
    return replace(&config->backup, path, error);
}

int memories_config_set_backup_file(memories_config *config, memories_backup_file *file, memories_error **error)
{
    int failed =
        FIRST_FAILURE(argument_given(file, "file", error), memories_config_set_backup(config, file->name, error));
    if (!failed)
        config->backup_file = backup_source_ref(file);
    return failed;
}

/* ---- Files ------------------------------------------------------------------------------------------------------- */

static int fail_unknown_key(const memories_config *config, const char *key, json_object *value, memories_error **error)
{
    error_set(error, MEMORIES_INVALID, "`%s` is not a known key", key);
    add_place(config, value, key, error);
    const char *meant = suggest_name(key, file_keys, ARRAY_COUNT(file_keys));
    if (meant)
        error_hint(error, "did you mean `%s`?", meant);
    else
        error_hint(error, "except for `topology`, `provider` and `name`, all keys belong under `config`");
    return MEMORIES_INVALID;
}

static int fail_type(const memories_config *config, json_object *value, const char *key, const char *expected,
                     memories_error **error)
{
    struct buffer found = { 0 };
    describe_value(&found, value);
    AUTO_FREE char *text = buffer_take(&found);
    if (!text)
        return error_no_memory(error);
    error_set(error, MEMORIES_INVALID, "expected %s, found %s", expected, text);
    add_place(config, value, key, error);
    return MEMORIES_INVALID;
}

static int take_string(memories_config *config, json_object *root, const char *key,
                       int set(memories_config *, const char *, memories_error **), memories_error **error)
{
    json_object *value = json_get(root, key);
    if (!value)
        return 0;
    if (!json_object_is_type(value, json_type_string))
        return fail_type(config, value, key, "a string", error);
    int failed = set(config, json_object_get_string(value), error);
    if (failed)
        add_place(config, value, key, error);
    return failed;
}

static int take_config(memories_config *config, json_object *root, memories_error **error)
{
    json_object *value = json_get(root, "config");
    if (value && !json_object_is_type(value, json_type_object))
        return fail_type(config, value, "config", "a mapping", error);
    config->config = value ? json_ref(value) : json_object_new_object();
    return config->config ? 0 : error_no_memory(error);
}

static int take_whole_file(memories_config *config, json_object *root, memories_error **error)
{
    json_each_member(root, key, value)
        if (!text_is_among(key, file_keys, ARRAY_COUNT(file_keys)))
            return fail_unknown_key(config, key, value, error);
    return FIRST_FAILURE(take_string(config, root, "topology", memories_config_set_topology, error),
                         take_string(config, root, "provider", memories_config_set_provider, error),
                         take_string(config, root, "name", memories_config_set_name, error),
                         take_config(config, root, error));
}

static bool is_whole_file(json_object *root)
{
    for (size_t i = 0; i < ARRAY_COUNT(file_keys); i++)
        if (json_object_object_get_ex(root, file_keys[i], NULL))
            return strcmp(file_keys[i], "environments") != 0; /* alone, it may be a plugin's key */
    return false;
}

/* An environment has the form of a file, so it is read as one. */
static int check_environment(const memories_config *config, const char *name, json_object *overlay,
                             memories_error **error)
{
    if (overlay && !json_object_is_type(overlay, json_type_object))
        return fail_type(config, overlay, name, "a mapping", error);
    bool is_named = is_deployment_name(name) && strcmp(name, MEMORIES_ENVIRONMENT_BASE) != 0;
    if (!is_named || json_get(overlay, "topology") || json_get(overlay, "environments")) {
        error_set(error, MEMORIES_INVALID,
                  is_named ? "an environment can have only the keys `provider`, `name` and `config`"
                           : "an environment's name may contain only lower-case letters, digits and hyphens, and "
                             "must not be `base`");
        add_place(config, overlay, name, error);
        return MEMORIES_INVALID;
    }
    AUTO_CONFIG memories_config *trial = config_copy(&(memories_config){ .file = config->file }, error);
    return !trial ? MEMORIES_NO_MEMORY : overlay ? take_whole_file(trial, overlay, error) : 0;
}

static int take_environments(memories_config *config, json_object *environments, memories_error **error)
{
    if (environments && !json_object_is_type(environments, json_type_object))
        return fail_type(config, environments, "environments", "a mapping", error);
    int failed = 0;
    json_each_member(environments, name, overlay)
        if (!failed)
            failed = check_environment(config, name, overlay, error);
    config->environments = json_ref(environments);
    return failed;
}

static int take_root(memories_config *config, json_object *root, memories_error **error)
{
    if (is_whole_file(root))
        return FIRST_FAILURE(take_whole_file(config, root, error),
                             take_environments(config, json_get(root, "environments"), error));
    config->config = json_ref(root);
    config->is_bare = true;
    return 0;
}

static memories_config *parse(const char *text, size_t bytes, const char *name, memories_error **error)
{
    AUTO_JSON json_object *root = config_parse_text(text, bytes, *name ? name : "the configuration", error);
    if (!root)
        return NULL;
    AUTO_CONFIG memories_config *config = calloc(1, sizeof *config);
    if (!config || !(config->file = strdup(name)) || !(config->text = encoding_read(text, &bytes)))
        return error_null(error);
    return take_root(config, root, error) ? NULL : STEAL(config);
}

memories_config *memories_config_parse(memories_context *context, const char *text, size_t bytes, const char *name,
                                       memories_error **error)
{
    if (argument_given(text, "text", error) || argument_given(name, "name", error))
        return NULL;
    memories_config *config = parse(text, bytes, name, error);
    AUTO_JSON json_object *refused = config ? NULL : config_parse_foreign(text, bytes, name, NULL);
    config_explain_foreign(refused, name, error);
    return config;
}

/* A file that is standard input or a pipe, as in <(…) of a shell, is in no directory that means something. */
static int note_directory(memories_config *config, const char *path, memories_error **error)
{
    struct stat info;
    if (!strcmp(path, "-") || !strcmp(path, "/dev/stdin") || !strncmp(path, "/dev/fd/", strlen("/dev/fd/")) ||
        stat(path, &info) || !S_ISREG(info.st_mode))
        return 0;
    AUTO_FREE char *copy = strdup(path);
    config->directory = copy ? realpath(dirname(copy), NULL) : NULL;
    return config->directory ? 0 : error_set_errno(error, errno, "can't find the directory of %s", path);
}

memories_config *memories_config_load(memories_context *context, const char *path, memories_error **error)
{
    size_t bytes = 0;
    if (argument_given(path, "path", error))
        return NULL;
    AUTO_FREE char *text = file_read(path, CONFIG_BYTES_MAX, &bytes, error);
    if (!text)
        return NULL;
    AUTO_CONFIG memories_config *config =
        memories_config_parse(context, text, bytes, strcmp(path, "-") ? path : "standard input", error);
    return !config || note_directory(config, path, error) ? NULL : STEAL(config);
}

void memories_config_free(memories_config *config)
{
    if (!config)
        return;
    free(config->file);
    free(config->text);
    free(config->directory);
    free(config->topology);
    free(config->provider);
    free(config->name);
    json_object_put(config->config);
    json_object_put(config->assignments);
    json_object_put(config->typed);
    json_object_put(config->environments);
    json_object_put(config->secrets);
    json_object_put(config->secret_entries);
    json_object_put(config->secret_files);
    json_object_put(config->listed_secrets);
    json_object_put(config->set_paths);
    free(config->backup);
    memories_backup_file_free(config->backup_file);
    free(config);
}

/* false: no memory. */
static bool keep_copy(json_object **copy, json_object *original)
{
    return !original || (*copy = json_copy(original));
}

memories_config *config_copy(const memories_config *config, memories_error **error)
{
    if (argument_given(config, "config", error))
        return NULL;
    AUTO_CONFIG memories_config *copy = calloc(1, sizeof *copy);
    if (copy) {
        copy->backup_file = backup_source_ref(config->backup_file);
        copy->is_bare = config->is_bare;
        copy->defaults = config->defaults;
    }
    if (copy && text_keep(&copy->file, config->file) && text_keep(&copy->topology, config->topology) &&
        text_keep(&copy->provider, config->provider) && text_keep(&copy->name, config->name) &&
        text_keep(&copy->backup, config->backup) && text_keep(&copy->directory, config->directory) &&
        text_keep(&copy->text, config->text) &&
        (!config->config || (copy->config = config_copy_tree(config->config))) &&
        keep_copy(&copy->assignments, config->assignments) &&
        (!config->environments || (copy->environments = config_copy_tree(config->environments))) &&
        keep_copy(&copy->typed, config->typed) && keep_copy(&copy->set_paths, config->set_paths) &&
        keep_copy(&copy->secrets, config->secrets) && keep_copy(&copy->secret_entries, config->secret_entries) &&
        keep_copy(&copy->secret_files, config->secret_files) &&
        keep_copy(&copy->listed_secrets, config->listed_secrets))
        return STEAL(copy);
    return error_null(error);
}

memories_config *memories_config_recorded(memories_error **error)
{
    AUTO_CONFIG memories_config *config = calloc(1, sizeof *config);
    if (config && (config->file = strdup("")) && (config->config = json_object_new_object()) &&
        (config->assignments = json_object_new_array()))
        return STEAL(config);
    return error_null(error);
}

const char *config_provider_for_all(void)
{
    return text_of_variable("MEMORIES_PROVIDER");
}

memories_config *config_copy_to_deploy(const memories_config *config, memories_error **error)
{
    if (config && config->assignments) {
        error_set(error, MEMORIES_INVALID,
                  "this configuration contains only changes to a stored configuration; a new deployment "
                  "requires a complete configuration");
        return NULL;
    }
    AUTO_CONFIG memories_config *copy = config_copy(config, error);
    const char *provider = config_provider_for_all();
    if (!copy || !provider || !memories_config_set_provider(copy, provider, error))
        return STEAL(copy);
    error_where(error, "MEMORIES_PROVIDER");
    return NULL;
}

/* ---- Reading ----------------------------------------------------------------------------------------------------- */

const char *memories_config_topology(const memories_config *config)
{
    return config ? config->topology : NULL;
}

const char *memories_config_provider(const memories_config *config)
{
    return config ? config->provider : NULL;
}

const char *memories_config_name(const memories_config *config)
{
    return config ? config->name : NULL;
}

static json_object *whole_file(const memories_config *config)
{
    AUTO_JSON json_object *json = config ? json_object_new_object() : NULL;
    if (!json || json_set_string(json, "topology", config->topology) ||
        json_set_string(json, "provider", config->provider) || json_set_string(json, "name", config->name) ||
        json_set(json, "config", json_copy(config->config)) ||
        (config->environments && json_set_new(json, "environments", json_copy(config->environments))))
        return NULL;
    return STEAL(json);
}

char *memories_config_json(const memories_config *config)
{
    AUTO_JSON json_object *json = whole_file(config);
    return json ? json_pretty(json) : NULL;
}

/* Whether the configuration is an export that would give a new deployment other defaults. */
static bool has_unwritten_defaults(const memories_config *config)
{
    return config->defaults != DEFAULTS_UNKNOWN && config->defaults != DEFAULTS_IMPLICIT &&
           !json_get(config->config, DEFAULTS_KEY);
}

char *memories_config_yaml(const memories_config *config)
{
    AUTO_JSON json_object *json = whole_file(config);
    for (size_t i = 0; json && i < ARRAY_COUNT(file_keys); i++)
        if (!json_get(json, file_keys[i]))
            json_object_object_del(json, file_keys[i]); /* keys without a value are left out of a file */

    AUTO_FREE char *text = json ? config_write_text(json) : NULL;
    if (!text || !has_unwritten_defaults(config))
        return STEAL(text);
    return text_format("# This deployment has defaults: \"%s\". Add that key to `config` before you deploy or recover "
                       "from this file.\n%s",
                       defaults_text(config->defaults), text);
}

int config_settle_pair(memories_config *config, memories_error **error)
{
    if (config->topology)
        return config->provider ? 0 : replace(&config->provider, DEFAULT_PROVIDER, error);
    error_set(error, MEMORIES_INVALID, "no topology is specified");
    config_name_file(config, error);
    error_hint(error, "add `topology: consensus` (or standalone, swarmed) to the file, or give --topology");
    if (config->is_bare)
        config_explain_foreign(config->config, config->file, error);
    return MEMORIES_INVALID;
}
