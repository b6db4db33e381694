/* recipes.c - finds the best recipe in a project's manuals, or among its Compose files in unusual places */
#include <string.h>
#include <strings.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "operations/tools/init/declared.h"

#define LINE_BYTES_MAX 4000
#define INDENTATION_MAX 16
#define RECIPES_MAX 200
#define SHORT_SWITCHES "-ditPT"

/* ---- `docker run` ---- */

/* The service's key for an option of `docker run`; NULL if it has none. */
static const char *find_key(const char *option)
{
    static const struct {
        const char *option, *key;
    } keys[] = {
        { "-v", "volumes" },
        { "--volume", "volumes" },
        { "--mount", "volumes" },
        { "-e", "environment" },
        { "-p", "ports" },
        { "--env", "environment" },
        { "--publish", "ports" },
        { "--env-file", "env_file" },
        { "-u", "user" },
        { "--user", "user" },
        { "--workdir", "working_dir" },
        { "-w", "working_dir" },
        { "--device", "devices" },
        { "--cap-add", "cap_add" },
        { "--entrypoint", "entrypoint" },
        { "--network", "network_mode" },
        { "--net", "network_mode" },
    };
    array_each(keys, ARRAY_COUNT(keys), entry) {
        if (!strcmp(option, entry->option))
            return entry->key;
    }
    return NULL;
}

/* For the value of --volume or --mount; NULL if it keeps nothing. */
static const char *as_volume(struct project *project, const char *text)
{
    const char *source = syntax_field(project, text, "source") ?: syntax_field(project, text, "src");
    const char *target = syntax_field(project, text, "target") ?: syntax_field(project, text, "destination");
    target = target ?: syntax_field(project, text, "dst");
    if (!target)
        return text;
    if (strstr(text, "type=tmpfs"))
        return NULL;

    bool is_read_only = rules_match(project, text, ",(ro|readonly)(=(true|1))?(,|$)");
    return project_format(project, "%s:%s%s", source ?: "data", target, is_read_only ? ":ro" : "");
}

/* An option that has no key keeps its name, so that it is reported. */
static void add_option(struct project *project, json_object *service, const char *option, const char *value)
{
    const char *key = find_key(option) ?: option + strspn(option, "-");
    if (!strcmp(key, "volumes"))
        value = as_volume(project, value);

    /* Any other network only connects containers. */
    bool is_harmless =
        !strcmp(key, "network_mode") ? strcmp(value, "host") : rules_match(project, option, "{harmless_option}");
    if (!value || is_harmless)
        return;

    if (text_is_listed(key, (const char *const[]){ "volumes", "environment", "ports", NULL }))
        project->no_memory |= json_add_string(json_ensure_array(service, key), value) != 0;
    else
        project->no_memory |= json_set_string(service, key, value) != 0;
}

/* Returns whether the option takes `next` as its value. Short options may be joined, as in -dp80:80. */
static bool read_option(struct project *project, json_object *service, const char *word, const char *next)
{
    if (!word[strspn(word, SHORT_SWITCHES)] || rules_match(project, word, "{docker_switch}"))
        return false;
    if (!strcmp(word, "--privileged")) {
        add_option(project, service, word, "true");
        return false;
    }

    bool is_long = word[1] == '-';
    const char *name = is_long ? word + 1 : word + strspn(word, SHORT_SWITCHES);
    int length = is_long ? (int)strcspn(name, "=") : (int)strnlen(name, 1);
    const char *attached = name[length] ? name + length + (name[length] == '=') : NULL;
    if (attached || next)
        add_option(project, service, project_format(project, "-%.*s", length, name), attached ?: next);
    return !attached;
}

/* As Compose would write it: the working directory is ".", and any other output of a command is a missing variable. */
static const char *without_subshells(struct project *project, const char *text)
{
    struct buffer result = { 0 };
    for (const char *at; (at = strstr(text, "$(")) && strchr(at, ')'); text = strchr(at, ')') + 1) {
        buffer_add_bytes(&result, text, (size_t)(at - text));
        buffer_add(&result, strncasecmp(at, "$(pwd)", strlen("$(pwd)")) ? "${OUTPUT}" : ".");
    }
    buffer_add(&result, text);

    AUTO_FREE char *whole = buffer_take(&result);
    project->no_memory |= !whole;
    return project_format(project, "%s", whole ?: "");
}

json_object *recipes_read_run(struct project *project, const char *arguments)
{
    json_object *words = syntax_words(project, without_subshells(project, arguments));
    json_object *service = project_new_object(project);

    for (size_t i = 0; i < json_count(words) && json_string_at(words, i); i++) {
        const char *word = json_string_at(words, i);
        if (rules_match(project, word, "^ ?([#|&;>]|[12]>)"))
            break;
        if (*word == '-' && !json_get(service, "image")) {
            i += read_option(project, service, word, json_string_at(words, i + 1));
            continue;
        }

        bool is_last = *word && word[strlen(word) - 1] == ';';
        word = project_format(project, "%.*s", (int)strlen(word) - is_last, word);
        if (json_get(service, "image"))
            project->no_memory |= json_add_string(json_ensure_array(service, "command"), word) != 0;
        else if (rules_match(project, word, "^[[:alnum:]<$[][^ ]*$"))
            project->no_memory |= json_set_string(service, "image", word) != 0;
        if (is_last)
            break;
    }
    return service;
}

/* ---- Manuals ---- */

const char *recipes_next_line(struct project *project, const char **text)
{
    const char *line = project_next_line(project, text);
    while (**text && *line && line[strlen(line) - 1] == '\\' && strlen(line) < LINE_BYTES_MAX)
        line = project_format(project, "%.*s %s", (int)strlen(line) - 1, line, project_next_line(project, text));
    return project_format(project, "%.*s", LINE_BYTES_MAX, line);
}

const char *recipes_find_compose(struct project *project, const char *text)
{
    size_t indent = strspn(text, " ");
    if (indent > INDENTATION_MAX || !text_begins_with(text + indent, "services:"))
        return NULL;

    const char *end = text;
    do {
        end += strcspn(end, "\n");
        end += *end == '\n';
    } while (*end && (strspn(end, " ") > indent || strchr("\n#", end[strspn(end, " ")])) && end[strspn(end, " ")]);
    return project_format(project, "%.*s", (int)(end - text), text);
}

/* The recipe at the start of a text, after which it moves on. Its `file` is NULL if there is none. */
static struct composition read_recipe(struct project *project, const char *file, const char **text)
{
    const char *block = recipes_find_compose(project, *text);
    const char *line = recipes_next_line(project, text);
    if (block)
        return composition_read_in_manual(project, file, block);
    if (!strstr(line, " run ") || !rules_match(project, line, "^[$%> ]*(sudo )?(docker|podman)( container)? run -"))
        return (struct composition){ 0 };

    json_object *service = recipes_read_run(project, strstr(line, " run ") + strlen(" run"));
    AUTO_FREE char *json = json_text(service);
    project->no_memory |= !json;
    return composition_read_in_manual(project, file, project_format(project, "services: {app: %s}", json ?: "{}"));
}

/* ---- Choosing ---- */

/* Whether it starts the application's site, and does not only add to another recipe. */
static bool is_usable(struct project *project, const struct composition *recipe)
{
    json_object *service = json_get(recipe->services, recipe->main ?: "");
    const char *image = composition_image(project, recipe, service);
    if (!service || recipe->is_for_development || !composition_is_complete(recipe) ||
        !json_count(composition_ports(project, recipe, service)))
        return false;
    if (recipe->dockerfile)
        return true;

    if (!rules_match(project, image, "^[[:alnum:]][[:alnum:]_./@:-]*$"))
        return false;

    /* An image without an owner is built from the project's Dockerfile. That of another party has other paths. */
    bool has_dockerfile = rules_hold(project, "{dockerfiles}");
    if (rules_match(project, image, "{local_image}"))
        return has_dockerfile && rules_match(project, image, "{exact_image}");
    if (rules_match(project, image, "{repackaged_image}") && has_dockerfile)
        return false;
    return rules_match(project, image, "{own_image}");
}

static int rate(struct project *project, const struct composition *recipe)
{
    json_object *service = json_get(recipe->services, recipe->main);
    bool has_data = json_count(composition_mounts(project, recipe, service));
    has_data |= json_object_object_length(recipe->services) > 1;

    int rating = 1;
    rating += has_data ? 8 : 0;
    rating += recipe->line && !strchr(recipe->file, '/') ? 4 : 0;
    rating += recipe->line ? 0 : 2;
    rating += rules_match(project, syntax_last_name(recipe->file), "docker|compose|install|start") ? 1 : 0;
    return rating;
}

/* Of two that are as good, the first stays. */
static void keep_better(struct project *project, struct composition *best, struct composition recipe, bool may_build)
{
    if (recipe.dockerfile && !may_build)
        return;
    if (recipe.file && is_usable(project, &recipe) && (!best->file || rate(project, &recipe) > rate(project, best)))
        *best = recipe;
}

struct composition recipes_find(struct project *project, bool may_build)
{
    struct composition best = { 0 };
    int count = 0;

    json_each(rules_find_all(project, "{all_manuals}"), match) {
        const char *file = json_get_string(match, "file");
        if (rules_match(project, file, "{not_for_production}|{side_declaration}|{variant_recipe}"))
            continue;

        const char *whole = project_read_up_to(project, file, FILE_BYTES_MAX);
        if (!strstr(whole, "services:") && !strstr(whole, " run -"))
            continue;

        for (const char *text = whole; *text && count < RECIPES_MAX;) {
            const char *start = text;
            struct composition recipe = read_recipe(project, file, &text);
            if (!recipe.file)
                continue;

            recipe.line = syntax_line_number(whole, start);
            keep_better(project, &best, recipe, may_build);
            count++;
        }
    }

    json_each(rules_find_all(project, "{all_compose_files}"), found) {
        const char *file = json_get_string(found, "file");
        if (!rules_match(project, file, "{not_for_production}|{side_declaration}|{variant_recipe}"))
            keep_better(project, &best, composition_read(project, file, project_read_source(project, file)), may_build);
    }

    best.is_found_elsewhere = true;
    return best;
}
