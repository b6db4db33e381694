/* complete_set.c - completes PATH=VALUE of --set, and actions, by their schemas, see complete_set.h */
#include "cli/completion/complete_set.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* A schema whose references lead in a circle ends after so many. */
enum { REFERENCES_MAX = 16 };

struct search {
    const char *path;     /* the keys that are whole, such as "services[0]." */
    const char *begun;    /* the beginning of the next key, or of the value */
    bool is_value;        /* `path` is complete */
    json_object *offered; /* {word: description}, of all schemas */
};

/* ---- In a schema ---- */

static json_object *resolve(json_object *root, json_object *schema)
{
    const char *reference;
    for (int i = 0; i < REFERENCES_MAX && (reference = json_get_string(schema, "$ref")); i++)
        if (*reference != '#' || json_pointer_get(root, reference + 1, &schema))
            return NULL;
    return schema;
}

/* The schema of what a path such as "services[0].placement." leads to, or NULL. */
static json_object *follow_path(json_object *root, const char *path)
{
    json_object *schema = resolve(root, json_get(json_get(root, "properties"), "config"));
    path += strncmp(path, "config.", strlen("config.")) ? 0 : strlen("config.");
    while (schema && *path) {
        bool is_index = *path == '[';
        size_t length = is_index ? strcspn(path, "]") : strcspn(path, ".[");
        AUTO_FREE char *key = strndup(path, length);
        if (!key)
            return NULL;
        schema = resolve(root, is_index ? json_get(schema, "items") : json_get(json_get(schema, "properties"), key));
        path += length + (path[length] == ']');
        path += *path == '.';
    }
    return schema;
}

static bool allows_type(json_object *schema, const char *name)
{
    return json_has_string(json_get_array(schema, "type"), name) || text_equals(json_get_string(schema, "type"), name);
}

/* Words come from plugins, and bash puts them on the command line as they are. */
static bool is_plain(const char *word)
{
    while (isalnum((unsigned char)*word) || (*word && strchr("_-.:/+@,%", *word)))
        word++;
    return !*word;
}

static void add_word(struct search *search, const char *word, const char *end, const char *description)
{
    if (!word || !is_plain(word))
        return;
    AUTO_FREE char *whole = text_begins_with(word, search->begun) ? text_format("%s%s", word, end) : NULL;
    if (whole)
        json_set_string(search->offered, whole, description ? description : "");
}

static void add_keys(struct search *search, json_object *root, json_object *schema)
{
    json_each_member(json_get(schema, "properties"), key, written) {
        json_object *property = resolve(root, written);
        const char *description = json_get_string(json_get(written, "description") ? written : property, "description");
        bool has_keys = json_get(property, "properties");
        if (has_keys)
            add_word(search, key, ".", description);
        if (!has_keys || allows_type(property, "boolean"))
            add_word(search, key, "=", description);
    }
}

static void add_values(struct search *search, json_object *schema)
{
    json_each_string(json_get_array(schema, "enum"), choice)
        add_word(search, choice, "", NULL);
    if (!allows_type(schema, "boolean"))
        return;
    add_word(search, "true", "", NULL);
    add_word(search, "false", "", NULL);
}

static void search_schema(struct search *search, memories_context *context, const char *topology, const char *provider)
{
    AUTO_JSON json_object *root = document_take(memories_schema(context, topology, provider, NULL));
    json_object *schema = follow_path(root, search->path);
    if (search->is_value)
        add_values(search, schema);
    else
        add_keys(search, root, schema);
}

/* ---- Which schema ---- */

/* The configuration of the deployment or the file that the command line has named so far, or NULL. A pipe is not read:
 * that could wait for ever, and would use it up. */
static memories_config *open_named(const struct program *program, memories_context *context)
{
    const struct settings *settings = &program->settings;
    const char *id = program_value(program, OPTION_DEPLOYMENT);
    memories_config *config = id ? memories_export(context, id, NULL) : NULL;
    for (unsigned i = 0; !config && i < settings->argument_count; i++) {
        enum words kind = program->command->words[i];
        struct stat file;
        bool may_be_file = kind == WORDS_FILE || kind == WORDS_DEPLOYMENT_OR_FILE;
        if (may_be_file && !stat(settings->arguments[i], &file) && S_ISREG(file.st_mode))
            config = memories_config_load(context, settings->arguments[i], NULL);
        else if (kind == WORDS_DEPLOYMENT || kind == WORDS_DEPLOYMENT_OR_FILE)
            config = memories_export(context, settings->arguments[i], NULL);
    }
    return config;
}

static void search_all_topologies(struct search *search, memories_context *context, const char *provider)
{
    AUTO_JSON json_object *plugins = document_take(memories_plugins(context, NULL));
    json_each(plugins, plugin) {
        const char *name = json_get_string(plugin, "name");
        if (name && json_says(plugin, "kind", "topology"))
            search_schema(search, context, name, provider);
    }
}

static void search_schemas(struct search *search, const struct program *program, memories_context *context)
{
    const struct settings *settings = &program->settings;
    memories_config *config = open_named(program, context);
    const char *topology = program_value(program, OPTION_TOPOLOGY), *provider = program_value(program, OPTION_PROVIDER);
    if (!topology && config)
        topology = memories_config_topology(config);
    if (!provider && config)
        provider = memories_config_provider(config);
    if (!provider)
        provider =
            settings->argument_count && program->command->words[0] == WORDS_PROVIDER ? settings->arguments[0] : "local";
    if (topology)
        search_schema(search, context, topology, provider);
    else
        search_all_topologies(search, context, provider);
    memories_config_free(config);
}

static void print_offered(const struct search *search, const char *prefix, const char *typed)
{
    json_each_member(search->offered, word, description) {
        printf("%s%.*s%s\t", prefix, (int)(search->begun - typed), typed, word);
        text_put(stdout, json_object_get_string(description));
        putchar('\n');
    }
}

void complete_set(const struct program *program, memories_context *context, const char *prefix, const char *path,
                  const char *typed)
{
    const char *equals = path ? NULL : strchr(typed, '='), *dot = path ? NULL : strrchr(typed, '.');
    const char *begun = equals ? equals + 1 : dot ? dot + 1 : typed;
    AUTO_FREE char *whole = path ? strdup(path) : strndup(typed, (size_t)((equals ? equals : begun) - typed));
    AUTO_JSON json_object *offered = json_object_new_object();
    if (!whole || !offered)
        return;
    struct search search = { .path = whole, .begun = begun, .is_value = path || equals, .offered = offered };
    search_schemas(&search, program, context);
    print_offered(&search, prefix, typed);
}

/* ---- Actions ---- */

static bool is_given(const struct action_word *word, const char *key)
{
    for (int i = 0; i < word->count; i++) {
        const char *rest = text_after(word->before[i], key);
        if (rest && !*rest && i + 1 < word->count)
            rest = word->before[i + 1];
        if (rest && *rest == '=')
            return true;
    }
    return false;
}

static void add_nodes(struct search *search, memories_context *context, const char *id)
{
    AUTO_JSON json_object *json = document_of_deployment(context, id);
    json_each(json_get(json, "resources"), resource)
        add_word(search, json_get_string(resource, "node"), "", json_get_string(resource, "state"));
}

/* A secret does not belong on the command line: its key is offered only behind --secret. */
static void add_arguments(struct search *search, json_object *schema, const struct action_word *word)
{
    json_each_member(json_get(schema, "properties"), key, written) {
        json_object *property = resolve(schema, written);
        if (search->is_value && !strcmp(key, search->path))
            add_values(search, property);
        else if (!search->is_value && json_get_bool(property, "writeOnly", false) == word->is_secret &&
                 !is_given(word, key))
            add_word(search, key, "=", json_get_string(property, "description"));
    }
}

void complete_action(const struct program *program, memories_context *context, const struct action_word *word)
{
    bool is_split = word->count > 1 && !strcmp(word->before[word->count - 1], "=");
    const char *key = is_split ? word->before[word->count - 2] : NULL, *typed = word->typed;
    AUTO_JSON json_object *list = document_take(memories_actions(context, program->settings.arguments[0], NULL));
    AUTO_JSON json_object *offered = json_object_new_object();
    const char *equals = key ? NULL : strchr(typed, '=');
    AUTO_FREE char *whole = key ? strdup(key) : strndup(typed, strcspn(typed, "="));
    if (!whole || !offered)
        return;
    struct search search = {
        .path = whole, .begun = equals ? equals + 1 : typed, .is_value = key || equals, .offered = offered
    };
    json_each_member(json_get(list, "actions"), name, action) {
        if (program->settings.argument_count == 1)
            add_word(&search, name, "", json_get_string(action, "summary"));
        else if (strcmp(name, program->settings.arguments[1]))
            continue;
        else if (search.is_value && json_has_string(json_get_array(action, "node_arguments"), whole))
            add_nodes(&search, context, program->settings.arguments[0]);
        else
            add_arguments(&search, json_get(action, "schema"), word);
    }
    print_offered(&search, word->prefix, typed);
}
