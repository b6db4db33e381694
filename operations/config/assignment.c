/*
 * assignment.c - path=value: changes one value of a configuration
 *
 * The value is read as YAML, unless text is wanted in its place. Only the schema knows that, and it is known later,
 * when the plugins are loaded. So a value that YAML does not read as text is remembered as it was typed until then.
 */
#include <string.h>

#include "common/base/utf8.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"

/* ---- Into the tree ---- */

static const char *key_of(json_object *step)
{
    return json_object_is_type(step, json_type_string) ? json_object_get_string(step) : NULL;
}

static size_t index_of(json_object *step)
{
    return (size_t)json_object_get_int(step);
}

static int put_child(json_object *container, json_object *step, json_object *child)
{
    if (key_of(step))
        return json_set(container, key_of(step), child);
    if (json_object_array_put_idx(container, index_of(step), child) == 0)
        return 0;
    json_object_put(child);
    return MEMORIES_NO_MEMORY;
}

/* Whether `container` has members of the kind that `step` names. */
static int check_step(json_object *container, json_object *step, memories_error **error)
{
    if (key_of(step) && json_object_is_type(container, json_type_object))
        return 0;
    if (key_of(step))
        return error_set(error, MEMORIES_INVALID, "can't set the key `%s`: the parent value is not a mapping",
                         key_of(step));
    if (!json_object_is_type(container, json_type_array))
        return error_set(error, MEMORIES_INVALID, "can't set the item [%zu]: the parent value is not a list",
                         index_of(step));
    if (index_of(step) > json_count(container))
        return error_set(error, MEMORIES_INVALID, "there is no item [%zu]: the list has %zu", index_of(step),
                         json_count(container));
    return 0;
}

/* Sets `value` (borrowed) at the end of the steps from `at` on, which begin in `container`. What is missing on the way
 * is created. After a failure nothing has changed. */
static int assign(json_object *container, json_object *steps, size_t at, json_object *value, memories_error **error)
{
    json_object *step = json_object_array_get_idx(steps, at), *next = json_object_array_get_idx(steps, at + 1);
    int failed = check_step(container, step, error);
    if (failed)
        return failed;
    if (!next)
        return put_child(container, step, json_ref(value)) ? error_no_memory(error) : 0;
    if (key_path_child(container, step))
        return assign(key_path_child(container, step), steps, at + 1, value, error);
    AUTO_JSON json_object *child = key_of(next) ? json_object_new_object() : json_object_new_array();
    failed = child ? assign(child, steps, at + 1, value, error) : error_no_memory(error);
    return failed ? failed : put_child(container, step, STEAL(child)) ? error_no_memory(error) : 0;
}

/* ---- Values ---- */

/* What follows the closing quote of a text that begins with a quote; NULL if there is none. */
static const char *behind_quotes(const char *text)
{
    char quote = *text;
    for (const char *at = text + 1; *at; at++) {
        bool escapes = quote == '"' ? at[0] == '\\' && at[1] : at[0] == quote && at[1] == quote;
        if (escapes)
            at++;
        else if (*at == quote)
            return at + 1;
    }
    return NULL;
}

/* Whether it is written in one of YAML's ways to mark text, with nothing behind it: in quotes, or as a block. */
static bool is_marked_as_text(const char *text)
{
    text += strspn(text, " \t");
    if (*text == '|' || *text == '>')
        return text[1 + strspn(text + 1, "+-0123456789\r")] == '\n';
    const char *rest = *text == '"' || *text == '\'' ? behind_quotes(text) : NULL;
    return rest && !rest[strspn(rest, " \t\r\n")];
}

/* Says why a text is not YAML. It comes from no file, so the error has no line and column. */
static int fail_syntax(const char *text, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *value = NULL;
    int failed = config_parse_value(text, "the value", &value, &problem);
    error_set(error, failed, "%s", memories_error_message(problem));
    if (memories_error_hint(problem))
        error_hint(error, "%s", memories_error_hint(problem));
    return failed;
}

/* *value: what stands in the tree as long as the schema is not known. *is_open: the schema may decide otherwise. */
static int read_value(const char *text, json_object **value, bool *is_open, memories_error **error)
{
    if (!utf8_is_valid(text, strlen(text)))
        return error_set(error, MEMORIES_INVALID, "the value is not UTF-8 text");
    int failed = config_parse_value(text, "the value", value, NULL);
    if (failed == MEMORIES_NO_MEMORY)
        return error_no_memory(error);
    if (is_marked_as_text(text))
        return failed ? fail_syntax(text, error) : 0;
    bool is_text = json_object_is_type(*value, json_type_string);
    *is_open = failed || !is_text;
    if (!failed && !is_text)
        return 0;
    json_replace(value, json_object_new_string(text));
    return *value ? 0 : error_no_memory(error);
}

static int note_typed(memories_config *config, const char *path, json_object *steps, const char *text,
                      json_object *value)
{
    if (!config->typed)
        config->typed = json_object_new_array();
    return json_add_object(config->typed, JSON_TEXT("path", path), JSON_REF("steps", steps), JSON_TEXT("text", text),
                           JSON_INT("type", json_object_get_type(value)));
}

/* ---- Assignments ---- */

static int fail_without_value(const char *path, memories_error **error)
{
    error_set(error, MEMORIES_INVALID, "the value is missing");
    error_hint(error, "write %s=VALUE", path);
    return MEMORIES_INVALID;
}

static int set_value(memories_config *config, const char *path, const char *assignment, memories_error **error)
{
    const char *text = assignment + strlen(path) + 1;
    AUTO_JSON json_object *steps = NULL;
    AUTO_JSON json_object *value = NULL;
    bool is_open = false;
    int failed = FIRST_FAILURE(key_path_parse(path, &steps, error), read_value(text, &value, &is_open, error));
    if (failed)
        return failed;
    if (config->assignments) /* for a configuration that is read later */
        return json_add_string(config->assignments, assignment) ? error_no_memory(error) : 0;
    failed = assign(config->config, steps, 0, value, error);
    if (failed)
        return failed;
    /* An assignment ends the earlier ones to the same place, to what it is in, and to what is in it. */
    for (size_t i = json_count(config->typed); i-- > 0;)
        if (key_path_overlaps(json_get(json_object_array_get_idx(config->typed, i), "steps"), steps))
            json_object_array_del_idx(config->typed, i, 1);
    return is_open && note_typed(config, path, steps, text, value) ? error_no_memory(error) : 0;
}

int config_set_count(json_object *tree, const char *path, int64_t count, memories_error **error)
{
    AUTO_JSON json_object *steps = NULL;
    AUTO_JSON json_object *value = json_object_new_int64(count);
    if (!value)
        return error_no_memory(error);

    return FIRST_FAILURE(key_path_parse(path, &steps, error), assign(tree, steps, 0, value, error));
}

static int note_path(memories_config *config, const char *path, memories_error **error)
{
    if (!config->set_paths)
        config->set_paths = json_object_new_array();
    return json_add_string(config->set_paths, path) ? error_no_memory(error) : 0;
}

/* An error names the path alone: the value may be a secret. */
int memories_config_set(memories_config *config, const char *assignment, memories_error **error)
{
    if (argument_given(config, "config", error) || argument_given(assignment, "assignment", error))
        return MEMORIES_INVALID;
    size_t length = key_path_length(assignment);
    bool has_value = assignment[length];
    /* Without "=", a value may follow a colon or a space. */
    AUTO_FREE char *path = strndup(assignment, has_value ? length : strcspn(assignment, ": "));
    int failed = !path       ? error_no_memory(error)
                 : has_value ? set_value(config, path, assignment, error)
                             : fail_without_value(path, error);
    if (failed && path && *path)
        error_where(error, "%s", path);
    return failed ? failed : note_path(config, path, error);
}

memories_config *config_on_top(const memories_config *config, json_object *recorded, memories_error **error)
{
    AUTO_CONFIG memories_config *copy = config_copy(config, error);
    if (!copy || !copy->assignments)
        return STEAL(copy);
    AUTO_JSON json_object *assignments = STEAL(copy->assignments);
    json_replace(&copy->config, recorded ? json_copy(recorded) : json_object_new_object());
    int failed = copy->config ? 0 : error_no_memory(error);
    json_each_string_while(assignments, assignment, !failed)
        failed = memories_config_set(copy, assignment, error);
    return failed ? NULL : STEAL(copy);
}

/* ---- When the schema is known ---- */

static void remove_key(json_object *container, json_object *steps)
{
    size_t last = json_count(steps) - 1;
    for (size_t i = 0; i < last; i++)
        container = key_path_child(container, json_object_array_get_idx(steps, i));
    if (key_of(json_object_array_get_idx(steps, last)))
        json_object_object_del(container, key_of(json_object_array_get_idx(steps, last)));
}

static int settle_one(json_object *tree, const struct schema *schema, json_object *entry, memories_error **error)
{
    json_object *steps = json_get(entry, "steps"), *text = json_get(entry, "text");
    json_type type = (json_type)json_get_int(entry, "type", json_type_null);
    if (!strcmp(json_object_get_string(text), "null")) {
        if (!schema_takes(schema, steps, json_type_null))
            remove_key(tree, steps);
        return 0;
    }
    bool takes_text = schema_takes(schema, steps, json_type_string);
    if (type != json_type_string)
        return takes_text && !schema_takes(schema, steps, type) ? assign(tree, steps, 0, text, error) : 0;
    if (takes_text)
        return 0;
    int failed = fail_syntax(json_object_get_string(text), error); /* it is text only because it is not YAML */
    error_where(error, "%s", json_get_string(entry, "path"));
    return failed;
}

int config_settle_typed(const memories_config *config, const struct schema *schema, memories_error **error)
{
    int failed = 0;
    json_each_while(config->typed, assignment, !failed)
        failed = settle_one(config->config, schema, assignment, error);
    return failed;
}
