/* secret_entries.c - workload.secrets, and the entries of dotenv files that a configuration uses; see packing.h */
#include <string.h>

#include "common/base/json_walk.h"
#include "common/product/names.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "operations/config/config.h"
#include "operations/packing/packing.h"

#define LIST_PATH "config.workload.secrets"
#define VALUE_BYTES_MAX 65536 /* as for --secret */

__attribute__((format(printf, 2, 3))) static void warn(memories_context *context, const char *format, ...)
{
    AUTO_BUFFER struct buffer text = { 0 };
    va_list arguments;
    va_start(arguments, format);
    buffer_vprintf(&text, format, arguments);
    va_end(arguments);
    context_say(context, MEMORIES_EVENT_WARNING, NULL, "secrets", buffer_text(&text));
}

/* ---- workload.secrets ---- */

/* Another topology may have a `workload` of its own. */
static bool has_our_workload(json_object *topology)
{
    json_object *workload = json_get(json_get(json_get(topology, "schema"), "properties"), "workload");
    return json_says(workload, "$ref", "#/$defs/memories_workload");
}

static int refuse_two_values(const memories_config *config, const char *name, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    error_set(&problem, MEMORIES_INVALID, "the variable %s is also set in workload.environment", name);
    error_where(&problem, LIST_PATH);
    error_hint(&problem, "remove %s from either workload.secrets or workload.environment", name);
    config_locate(config, problem);
    return error_move(error, STEAL(problem));
}

static int add_variable(const memories_config *config, const char *name, memories_error **error)
{
    json_object *variables = json_ensure_object(json_get(config->config, "workload"), "environment");
    const char *present = json_get_string(variables, name);
    if (present && !text_equals(secret_name(present), name))
        return refuse_two_values(config, name, error);
    return json_set_format(variables, name, "secret:%s", name) ? error_no_memory(error) : 0;
}

/* Records, backups and plugins only ever see the variables. */
static int expand_list(memories_config *config, const struct schema *schema, memories_error **error)
{
    json_object *workload = json_get(config->config, "workload");
    json_object *names = json_get(workload, "secrets");
    int failed = names ? config_check(config, schema, error) : 0;
    if (failed || !names)
        return failed;

    json_replace(&config->listed_secrets, json_ref(names));
    json_each_string_while(names, name, !failed)
        failed = add_variable(config, name, error);
    if (!failed)
        json_object_object_del(workload, "secrets");
    return failed;
}

/* ---- The entries of files ---- */

static int note_references(json_object *text, void *names)
{
    return config_note_secret_names(json_object_get_string(text), names);
}

/* {name: true} of the secrets that the configuration refers to. New reference; NULL without memory. */
static json_object *find_references(const memories_config *config)
{
    AUTO_JSON json_object *names = json_object_new_object();
    return names && !json_each_text(config->config, NULL, note_references, names) ? STEAL(names) : NULL;
}

static bool is_given(const memories_config *config, const char *name)
{
    return config->secrets && json_object_object_get_ex(config->secrets, name, NULL);
}

static int refuse_entry(const char *name, json_object *entry, const char *problem, const char *hint,
                        memories_error **error)
{
    error_with_hint(error, MEMORIES_INVALID, hint, "the value of %s %s", name, problem);
    error_where(error, "%s", json_get_string(entry, "where"));
    return MEMORIES_INVALID;
}

static int take_entry(memories_context *context, memories_config *config, const char *name, json_object *entry,
                      memories_error **error)
{
    const char *value = json_get_string(entry, "value");
    if (json_get(entry, "problem"))
        return refuse_entry(name, entry, json_get_string(entry, "problem"), json_get_string(entry, "hint"), error);
    if (!value[strspn(value, "\r\n")])
        return refuse_entry(name, entry, "is empty", "give the secret a value, or remove it from the configuration",
                            error);
    if (strlen(value) > VALUE_BYTES_MAX)
        return refuse_entry(name, entry, "is longer than 64 KiB", "use a shorter value", error);

    if (json_get(entry, "warning"))
        warn(context, "%s: the value of %s %s", json_get_string(entry, "where"), name,
             json_get_string(entry, "warning"));
    return config_set_secret_text(config, name, value) ? error_no_memory(error) : 0;
}

static int report_unused(memories_context *context, const memories_config *config, json_object *unused,
                         memories_error **error)
{
    static const char hint[] = "to pass a secret to the application as a variable, add its name to the list "
                               "workload.secrets; elsewhere in the configuration, write secret:NAME";
    AUTO_FREE char *names = json_join(unused, NULL, ", ", SIZE_MAX);
    if (!names)
        return error_no_memory(error);

    if (json_count(unused) == (size_t)json_object_object_length(config->secret_entries))
        return error_with_hint(error, MEMORIES_INVALID, hint,
                               "the configuration uses none of the entries in the secrets file: %s", names);

    if (json_count(unused))
        warn(context,
             "these entries in the secrets file are not stored, because the configuration does not use "
             "them: %s; %s",
             names, hint);
    return 0;
}

static int take_entries(memories_context *context, memories_config *config, memories_error **error)
{
    AUTO_JSON json_object *used = find_references(config);
    AUTO_JSON json_object *unused = json_object_new_array();
    if (!used || !unused)
        return error_no_memory(error);

    json_each_member(config->secret_entries, name, entry) {
        int failed = 0;
        if (!json_get(used, name))
            failed = json_add_string(unused, name) ? error_no_memory(error) : 0;
        else if (!is_given(config, name))
            failed = take_entry(context, config, name, entry, error);
        if (failed)
            return failed;
    }

    int failed = report_unused(context, config, unused, error);
    json_replace(&config->secret_entries, NULL);
    return failed;
}

int secret_entries_settle(memories_context *context, memories_config *config, json_object *topology,
                          const struct schema *schema, memories_error **error)
{
    int failed = has_our_workload(topology) ? expand_list(config, schema, error) : 0;
    return failed || !config->secret_entries ? failed : take_entries(context, config, error);
}

/* ---- Secrets without a value ---- */

/* "A, B" of the names that have no value, or "". New string; NULL without memory. */
static char *list_missing(const memories_config *config, json_object *recorded, json_object *names)
{
    AUTO_JSON json_object *missing = json_object_new_array();
    json_each_string(names, name) {
        bool has_value = is_given(config, name) || json_get(recorded, name);
        if (!has_value && !text_equals(name, ARCHIVE_PASSPHRASE_SECRET) && json_add_string(missing, name))
            return NULL;
    }
    return missing ? json_join(missing, NULL, ", ", SIZE_MAX) : NULL;
}

static int warn_of_random_values(memories_context *context, const memories_config *config, json_object *recorded,
                                 memories_error **error)
{
    AUTO_JSON json_object *used = find_references(config);
    AUTO_JSON json_object *names = used ? json_keys(used) : NULL;
    AUTO_FREE char *missing = names ? list_missing(config, recorded, names) : NULL;
    if (!missing)
        return error_no_memory(error);

    if (*missing)
        warn(context, "these secrets are not in the secrets file, so they get random values: %s", missing);
    return 0;
}

int secret_entries_require(memories_context *context, const memories_config *config, json_object *recorded,
                           memories_error **error)
{
    AUTO_FREE char *missing = list_missing(config, recorded, config->listed_secrets);
    if (!missing)
        return error_no_memory(error);
    if (!*missing)
        return config->secret_files ? warn_of_random_values(context, config, recorded, error) : 0;

    error_set(error, MEMORIES_INVALID, "workload.secrets lists secrets that have no value: %s", missing);
    error_hint(error, "give the values with --secrets-file FILE; to generate a random value, use --secret NAME");
    return MEMORIES_INVALID;
}
