/*
 * workload_texts.c - the specifiers and commands of a workload, as a container needs them; see workload.h
 *
 * A standalone's node replaces specifiers with its own paths. In a container these are the same on every node, so the
 * plan replaces them. Only %{secret:NAME} stays, for the core.
 */
#include "plugins/topologies/swarmed/plan/workload.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/json_walk.h"
#include "common/base/text.h"
#include "common/product/specifiers.h"

/* The first one that matches applies. node/updater builds images with these directories. */
static const struct {
    const char *specifier, *value;
} replacements[] = {
    { "%%", "%" },
    { "%a", "0.0.0.0" },
    { "%c/uses/", "/run/uses/" },
    { "%c", "/memories/config" },
    { "%d", WORKLOAD_DATA },
    { "%l", "/tmp" },
    { "%p", "/app" },
    { SPECIFIER_SECRET, SPECIFIER_SECRET },
};

struct expansion {
    const struct workload *workload;
    const char *where;
};

/* ---- Specifiers ---- */

/* at: a specifier. */
static int32_t check_specifier(const struct expansion *expansion, const char *at)
{
    struct memories_call *call = expansion->workload->spec->call;
    if (text_begins_with(at, "%" SPECIFIER_SECRET) || text_begins_with(at, "%%" SPECIFIER_SECRET))
        return plugin_fail(call, MEMORIES_INVALID, expansion->where,
                           "store the whole value in a secret, and refer to that secret instead",
                           "on a swarm, an escaped percent sign (%%%%) can't come right before {secret: or %%{secret:");
    if (at[1] == 'p' && !expansion->workload->is_recipe)
        return plugin_fail(call, MEMORIES_INVALID, expansion->where,
                           "instead of the placeholder, use the file's path inside the image",
                           "the placeholder %%p stands for the node's copy of workload.directory, which the containers "
                           "of a swarm can't access");
    if (at[1] == 'n')
        return plugin_fail(call, MEMORIES_INVALID, expansion->where, "use the variable MEMORIES_NODE_NAME",
                           "on a swarm, the node name placeholder %%n can be used only in an environment variable");
    return MEMORIES_OK;
}

/* Adds the value of the specifier at *at, and moves behind it. */
static int32_t add_value(const struct expansion *expansion, const char **at, struct buffer *text)
{
    int32_t code = check_specifier(expansion, *at);
    if (code)
        return code;

    for (size_t i = 0; i < ARRAY_COUNT(replacements); i++) {
        const char *rest = text_after(*at, replacements[i].specifier);
        if (rest) {
            buffer_add(text, replacements[i].value);
            *at = rest;
            return MEMORIES_OK;
        }
    }
    return plugin_fail(expansion->workload->spec->call, MEMORIES_INVALID, expansion->where,
                       "replace the placeholder with the site's domain or the name of a service",
                       "the placeholders %%r and %%{node1} stand for the address of one node, and a swarm has several");
}

/* Expands up to the end, or with `stops_at_name` up to the next %n. Leaves *at there. */
static int32_t expand_part(const struct expansion *expansion, const char **at, bool stops_at_name, const char **part)
{
    struct memories_call *call = expansion->workload->spec->call;
    struct buffer text = plugin_buffer(call);
    for (;;) {
        size_t plain = strcspn(*at, "%");
        buffer_add_bytes(&text, *at, plain);
        *at += plain;
        if (!**at || (stops_at_name && text_begins_with(*at, "%n")))
            break;

        int32_t code = add_value(expansion, at, &text);
        if (code)
            return code;
    }

    *part = buffer_text(&text);
    return *part ? MEMORIES_OK : plugin_no_memory(call);
}

static int expand_text(json_object *text, void *user_data)
{
    const struct expansion *expansion = user_data;
    const char *at = json_object_get_string(text), *whole;
    int32_t code = expand_part(expansion, &at, false, &whole);
    if (!code)
        expansion->workload->spec->failed |= !json_object_set_string(text, whole);
    return code;
}

int32_t texts_expand(const struct workload *workload, json_object *value, const char *where)
{
    struct expansion expansion = { workload, where };
    return json_each_text(value, NULL, expand_text, &expansion);
}

/* Adds the parts between which Docker puts the name of a task's node. */
static int32_t split_at_name(const struct expansion *expansion, const char *at, json_object *parts)
{
    for (;; at += strlen("%n")) {
        const char *part;
        int32_t code = expand_part(expansion, &at, true, &part);
        if (code)
            return code;

        expansion->workload->spec->failed |= json_add_string(parts, part);
        if (!*at)
            return MEMORIES_OK;
    }
}

int32_t texts_expand_variables(const struct workload *workload, json_object *entry, const char *where)
{
    json_object *variables = json_get(entry, "env");
    json_each_member(variables, name, value) {
        struct expansion expansion = { workload, plugin_format(workload->spec->call, "%s.%s", where, name) };
        int32_t code;
        if (workload_has_specifier(value, 'n'))
            code = split_at_name(&expansion, json_object_get_string(value),
                                 json_set_new_array(json_ensure_object(entry, "node_env"), name));
        else
            code = expand_text(value, &expansion);
        if (code)
            return code;
    }

    json_each_member(json_get(entry, "node_env"), moved, parts)
        json_object_object_del(variables, moved);
    return MEMORIES_OK;
}

static int escape_text(json_object *text, void *call)
{
    struct buffer escaped = plugin_buffer(call);
    for (const char *at = json_object_get_string(text); *at; at++) {
        if (*at == '%' && !text_begins_with(at, SPECIFIER_SECRET))
            buffer_add(&escaped, "%");
        buffer_add_bytes(&escaped, at, 1);
    }
    return !buffer_text(&escaped) || !json_object_set_string(text, buffer_text(&escaped));
}

int texts_escape(struct spec *spec, json_object *value)
{
    return json_each_text(value, NULL, escape_text, spec->call);
}

/* ---- Commands ---- */

static const char *line_for_shell(json_object *command)
{
    bool is_line = json_count(command) == 3 && text_equals(json_string_at(command, 0), "sh") &&
                   text_equals(json_string_at(command, 1), "-c");
    return is_line ? json_string_at(command, 2) : NULL;
}

int32_t texts_set_command(const struct workload *workload, json_object *program, json_object *command,
                          const char *where, json_object *holder, const char *key)
{
    AUTO_JSON json_object *expanded = json_copy(command);
    int32_t code = texts_expand(workload, expanded, where);
    if (code)
        return code;

    /* An entrypoint looks at its words, and an image may have no shell. */
    const char *line = json_get(program, CONTAINER) ? line_for_shell(expanded) : NULL;
    AUTO_JSON json_object *words = json_object_new_array();
    bool is_split = line && shell_line_split(workload->spec, line, words);
    workload->spec->failed |= json_set_new(holder, key, json_ref(is_split ? words : expanded));
    return MEMORIES_OK;
}
