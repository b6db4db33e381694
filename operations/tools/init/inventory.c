/* inventory.c - lists what Dockerfiles, Compose files, manifests and files of settings declare, see inventory.h */
#include "operations/tools/init/inventory.h"

#include <ctype.h>
#include <string.h>

#define ITEMS_MAX 5000
#define REMARK_BYTES_MAX 400

void inventory_add(struct project *project, struct item item)
{
    json_object *items = project->declared->items;
    if (!items || !item.name || !*item.name || json_object_object_length(items) >= ITEMS_MAX)
        return;

    const char *key = project_format(project, "%d %d %s %s", item.kind, item.source, item.file, item.name);
    if (json_get(items, key))
        return;

    const char *remark = project_format(project, "%.*s", REMARK_BYTES_MAX, item.remark ?: "");
    project->no_memory |= json_set_new(items, key,
                                       json_build(JSON_INT("kind", item.kind), JSON_INT("source", item.source),
                                                  JSON_TEXT("file", item.file), JSON_TEXT("name", item.name),
                                                  JSON_TEXT("value", item.value ?: ""), JSON_TEXT("remark", remark),
                                                  JSON_INT("line", item.line))) != 0;
}

struct item inventory_item(json_object *entry)
{
    return (struct item){
        .kind = (enum item_kind)json_object_get_int(json_get(entry, "kind")),
        .source = (enum item_source)json_object_get_int(json_get(entry, "source")),
        .file = json_get_string(entry, "file"),
        .name = json_get_string(entry, "name"),
        .value = json_get_string(entry, "value"),
        .remark = json_get_string(entry, "remark"),
        .line = json_object_get_int(json_get(entry, "line")),
    };
}

void inventory_add_ports(struct project *project, json_object *ports)
{
    project->no_memory |= !json_count(project->declared->ports) && json_add_all(project->declared->ports, ports);
}

static bool is_variable(const char *name)
{
    return isupper((unsigned char)*name) && !name[strspn(name, UPPER_CASE DIGITS "_")];
}

void inventory_add_mentions(struct project *project, const char *file, const char *text)
{
    for (const char *at = text; *(at += strcspn(at, WORD_CHARACTERS));) {
        const char *word = at;
        size_t length = strspn(at, WORD_CHARACTERS);
        at += length;
        if (!isupper((unsigned char)*word) || strspn(word, UPPER_CASE DIGITS "_") < length || at[-1] == '_' ||
            (word > text && strchr("</=", word[-1])))
            continue;

        const char *address = text_begins_with(at, "=http") ? at + 1 : NULL;
        if (!address && !memchr(word, '_', length))
            continue;

        const char *name = project_format(project, "%.*s", (int)length, word);
        address = address ? project_format(project, "%.*s", (int)strcspn(address, " `"), address) : NULL;
        inventory_add(project, (struct item){ ITEM_SETTING, SOURCE_MENTION, file, .name = name, .value = address,
                                              .remark = text });
    }
}

/* ---- The image ---- */

/* The operands of mkdir and chown. */
static void add_directories(struct project *project, const char *file, const char *script)
{
    const struct dockerfile *dockerfile = &project->declared->dockerfile;
    while (*(script += strspn(script, ";&|\n "))) {
        int length = (int)strcspn(script, ";&|\n");
        const char *command = project_format(project, "%.*s", length, script);
        script += length;

        const char *call = strstr(command, "mkdir ") ?: strstr(command, "chown ");
        int skipped = call && *call == 'c' ? 2 : 1; /* the program, and the owner */
        json_each_string(call ? syntax_words(project, call) : NULL, word) {
            const char *missing = NULL;
            const char *path = syntax_substitute(project, word, dockerfile->environment, &missing);
            if (*word == '-' || skipped-- > 0 || missing || !rules_match(project, path, "^[[:alpha:]./]{path}$"))
                continue;
            path = syntax_path(project, text_or_null(dockerfile->workdir) ?: "/", path);
            inventory_add(project, (struct item){ ITEM_DIRECTORY, SOURCE_IN_FORCE, file, .name = path });
        }
    }
}

/* The variables that the image's scripts read, with their defaults. */
static void add_script(struct project *project, const char *file, const char *script)
{
    json_object *assigned = project_new_object(project);
    json_each(settings_read(project, script), setting)
        project->no_memory |=
            json_set(assigned, json_get_string(setting, "key"), json_ref(json_get(setting, "value"))) != 0;

    for (const char *at = script; (at = strchr(at, '$'));) {
        at += strspn(at, "${");
        int length = (int)strspn(at, WORD_CHARACTERS);
        const char *name = project_format(project, "%.*s", length, at);
        const char *fallback = text_after(at + length, ":-") ?: text_after(at + length, ":=");
        if (!is_variable(name))
            continue;

        if (fallback) {
            const char *value = project_format(project, "%.*s", (int)strcspn(fallback, "}\n"), fallback);
            if (*value == '$')
                value = json_get_string_or(assigned, value + strspn(value, "${"), value);
            inventory_add(project, (struct item){ ITEM_SETTING, SOURCE_IN_FORCE, file, .name = name, .value = value });
        } else if (!strstr(script, project_format(project, "%s=", name))) {
            inventory_add(project, (struct item){ ITEM_SETTING, SOURCE_MENTION, file, .name = name });
        }
    }
    add_directories(project, file, script);
}

/* The directories that the image's command names for data. */
static void add_arguments(struct project *project, const char *file)
{
    json_each(rules_find_all(project, "$image_command ~ [ =:](?<name>/{path})"), match) {
        const char *path = syntax_path(project, "/", json_get_string(match, "name"));
        if (rules_match(project, path, "{database_file}"))
            path = syntax_folder(project, path);
        if (rules_match(project, path, "{data_name}"))
            inventory_add(project, (struct item){ ITEM_DIRECTORY, SOURCE_IN_FORCE, file, .name = path });
    }
}

/* is_in_force: a build by the language has neither the image's variables nor its scripts. */
static void add_dockerfile(struct project *project, const struct dockerfile *dockerfile, bool is_in_force)
{
    const char *file = dockerfile->file;
    json_each_string(dockerfile->volumes, path)
        inventory_add(project,
                      (struct item){ ITEM_MOUNT, SOURCE_IN_FORCE, file, .name = syntax_path(project, "/", path) });

    enum item_source source = is_in_force ? SOURCE_IN_FORCE : SOURCE_EXAMPLE;
    json_each_member(dockerfile->environment, name, value)
        inventory_add(
            project, (struct item){ ITEM_SETTING, source, file, .name = name, .value = json_object_get_string(value) });
    if (!is_in_force)
        return;

    json_each_string(dockerfile->steps, step)
        add_directories(project, file, step);
    add_arguments(project, file);
    add_script(project, file, json_get_string_or(project->variables, "started", ""));
}

/* A program without arguments is taken for the one that the build makes, whatever its name. */
static void add_unused_command(struct project *project, const struct dockerfile *dockerfile)
{
    const char *command = text_or_null(dockerfile->command) ?: dockerfile->entrypoint;
    if (rules_match(project, command, " |\\.sh$|entry|^serve"))
        inventory_add(project, (struct item){ ITEM_COMMAND, SOURCE_IN_FORCE, dockerfile->file, .name = command });
}

static void add_other_dockerfile(struct project *project, const char *file)
{
    struct dockerfile dockerfile = dockerfile_read(project, file, NULL);
    if (dockerfile.file && !rules_match(project, dockerfile.base, "{store_image}"))
        add_dockerfile(project, &dockerfile, false);
}

/* ---- Compose files ---- */

static void add_own_service(struct project *project, const struct composition *compose, const char *name,
                            bool is_for_production)
{
    json_object *service = json_get(compose->services, name);
    const char *file = compose->file;

    json_each(composition_mounts(project, compose, service), mount) {
        const char *target = json_get_string(mount, "target");
        const char *source = json_get_string(mount, "source");
        bool is_code = *source && *source != '/' && declared_exists(project, source);
        if (is_for_production || !is_code)
            inventory_add(project, (struct item){ ITEM_MOUNT, is_for_production ? SOURCE_RECIPE : SOURCE_EXAMPLE, file,
                                                  .name = target });
    }

    json_object *variables = composition_variables(project, service, "environment");
    json_each_member(variables, key, value)
        inventory_add(
            project, (struct item){ ITEM_SETTING, is_for_production ? SOURCE_RECIPE : SOURCE_MENTION, file, .name = key,
                                    .value = is_for_production ? composition_text(project, compose, value) : NULL });

    const char *command = composition_text(project, compose, json_get(service, "command"));
    bool is_main = !strcmp(name, compose->main);
    if (is_for_production && is_main)
        inventory_add_ports(project, composition_ports(project, compose, service));
    if (is_for_production || (!is_main && rules_match(project, name, "{process_name}")))
        inventory_add(project, (struct item){ ITEM_COMMAND, SOURCE_RECIPE, file, .name = command });
}

void inventory_add_composition(struct project *project, const struct composition *compose)
{
    bool is_for_production =
        !compose->is_for_development && !rules_match(project, compose->file, "{not_for_production}");
    bool has_application = composition_has_application(project, compose);
    json_each_member(compose->services, name, service) {
        const char *image = composition_image(project, compose, service);
        if (has_application && (!strcmp(name, compose->main) || composition_is_own(project, compose, service)))
            add_own_service(project, compose, name, is_for_production);
        else if (rules_match(project, image, "{store_image}"))
            inventory_add(project, (struct item){ ITEM_SERVER, SOURCE_RECIPE, compose->file, .name = image });
        else if (has_application && is_for_production &&
                 !rules_match(project, image, "{proxy_image}|{tool_image}|{monitoring_image}"))
            inventory_add(project, (struct item){ ITEM_SERVER, SOURCE_RECIPE, compose->file,
                                                  .name = text_or_null(image) ?: name });
    }
}

static void add_compose_file(struct project *project, const char *file)
{
    if (rules_match(project, file, "{side_declaration}|(^|/)tests?[-_][^/]*/"))
        return;
    const char *text = project_read_source(project, file);
    struct composition compose = composition_read(project, file, text);
    if (!composition_has_application(project, &compose) && strchr(file, '/'))
        return;
    inventory_add_composition(project, &compose);

    /* Its comments are a manual. */
    for (const char *line; (line = project_next_line(project, &text));) {
        if (*line == '#')
            inventory_add_line(project, file, line + strspn(line, "# "));
    }
}

/* ---- Other files ---- */

/* When the timer beside a unit of systemd starts it; NULL if there is none. */
static const char *find_schedule(struct project *project, const char *file)
{
    if (!rules_match(project, file, "\\.service$"))
        return NULL;

    const char *timer = project_format(project, "%.*s.timer", (int)(strrchr(file, '.') - file), file);
    json_each(settings_read(project, project_read_source(project, timer)), setting) {
        if (rules_match(project, json_get_string(setting, "key"), "^On(Calendar|Unit)"))
            return json_get_string(setting, "value");
    }
    return NULL;
}

/* A unit of systemd, a Procfile, Helm's values, or the manifest of Kubernetes or of a platform. */
static void add_manifest(struct project *project, const char *file)
{
    const char *named = NULL; /* by the previous line, as in "- name: NAME" */
    enum item_source source = rules_match(project, file, "\\.service$|^[^/]*$") ? SOURCE_RECIPE : SOURCE_EXAMPLE;
    json_each(settings_read(project, project_read_source(project, file)), setting) {
        const char *key = json_get_string(setting, "key");
        const char *name = json_get_string(setting, "name");
        const char *value = json_get_string(setting, "value");

        bool is_valid = (is_variable(key) || !strcmp(key, "value")) && !strstr(value, "{{");
        inventory_add(project, (struct item){ ITEM_SETTING, source, file, .name = is_variable(key) ? key : named,
                                              .value = is_valid ? value : NULL });
        named = rules_match(project, key, "^(name|key)$") && is_variable(value) ? value : NULL;

        bool is_command = rules_match(project, name, "{command_key}") || strstr(file, "Procfile");
        if (is_command && !strstr(value, "{{") && strcmp(key, "web"))
            inventory_add(project, (struct item){ ITEM_COMMAND, SOURCE_RECIPE, file, .name = value,
                                                  .remark = find_schedule(project, file) });
        if (rules_match(project, name, "{mount_key}") && rules_match(project, value, "^/{path}$"))
            inventory_add(project, (struct item){ ITEM_MOUNT, source, file, .name = syntax_path(project, "/", value) });
    }
}

/* The settings of the profile that the image activates, which go before those of the file. */
static json_object *read_profile(struct project *project, const char *file)
{
    if (!rules_match(project, file, "(^|/)application\\.[a-z]+$") || !rules_hold(project, "$image") ||
        !rules_hold(project, "{dockerfile} {compose_file} ~i profiles.active[=: ]+{q}?(?<profile>[a-z]+)"))
        return NULL;

    const char *ending = strrchr(file, '.');
    const char *profile = json_get_string(project->variables, "profile");
    const char *other = project_format(project, "%.*s-%s%s", (int)(ending - file), file, profile, ending);
    return settings_read(project, project_read_source(project, other));
}

static void add_settings(struct project *project, const char *file, enum item_source source)
{
    json_object *profile = read_profile(project, file);
    bool is_code = rules_match(project, file, "\\.(py|rb|php|[cm]?[jt]s|go|rs|exs)$");
    json_each(settings_read(project, project_read_source(project, file)), setting) {
        if (json_find(profile, "name", json_get_string(setting, "name")))
            continue;

        const char *value = json_get_string(setting, "value");
        bool is_literal = json_get_bool(setting, "is_quoted", false) || (is_variable(json_get_string(setting, "key")) &&
                                                                         rules_match(project, value, "^(true|false)$"));
        if ((is_literal || !is_code) && !rules_match(project, value, "{reference}"))
            inventory_add(project, (struct item){ ITEM_SETTING, source, file, .name = json_get_string(setting, "name"),
                                                  .value = value });
    }
}

static void add_variables(struct project *project, const char *file)
{
    json_each(*project_read_source(project, file) ? syntax_assignments(project, file) : NULL, one) {
        enum item_source source = json_get_bool(one, "is_comment", false) ? SOURCE_MENTION : SOURCE_EXAMPLE;
        const char *value = json_get_string(one, "value");
        if (is_variable(json_get_string(one, "name")))
            inventory_add(project, (struct item){ ITEM_SETTING, source, file, .name = json_get_string(one, "name"),
                                                  .value = value, .remark = json_get_string(one, "remark") });
    }
}

static void add_example_of_settings(struct project *project, const char *file)
{
    if (strstr(file, "compose"))
        return;
    add_settings(project, file, SOURCE_EXAMPLE);

    /* Its comments may name the variables that override it. */
    const char *text = project_read_source(project, file);
    for (const char *line; (line = project_next_line(project, &text));) {
        if ((*line == '#' || *line == ';') && strcasestr(line, "variable"))
            inventory_add_mentions(project, file, line);
    }
}

static void add_shipped_settings(struct project *project, const char *file)
{
    bool is_overlaid =
        rules_hold(project, "$environment.DJANGO_SETTINGS_MODULE ~ ^memories") && strstr(file, "settings.py");
    if (!is_overlaid && !rules_match(project, file, "{example_mark}"))
        add_settings(project, file, SOURCE_IN_FORCE);
}

void inventory_add_mounted(struct project *project, const char *file)
{
    add_settings(project, file, SOURCE_IN_FORCE);
}

static void add_each(struct project *project, const char *pattern, void (*add)(struct project *, const char *))
{
    json_object *seen = project_new_array(project);
    json_each(rules_find_all(project, pattern), match) {
        const char *file = json_get_string(match, "file");
        bool is_aside =
            add != add_compose_file && rules_match(project, file, "{not_for_production}|{side_declaration}");
        if (is_aside || json_has_string(seen, file))
            continue;
        project->no_memory |= json_add_string(seen, file) != 0;
        add(project, file);
    }
}

void inventory_take(struct project *project)
{
    struct declared *declared = project->declared;
    declared->items = project_new_object(project);
    declared->ports = project_new_array(project);

    if (declared->dockerfile.file)
        add_dockerfile(project, &declared->dockerfile, rules_hold(project, "$image"));
    if (rules_hold(project, "$guesses_command") && rules_hold(project, "!$flaw ~ development|stage"))
        add_unused_command(project, &declared->dockerfile);
    if (!rules_hold(project, "$image_is_built"))
        add_each(project, "{other_dockerfiles}", add_other_dockerfile);
    add_each(project, "{all_compose_files}", add_compose_file);
    add_each(project, "{all_manuals} {manuals_of_settings}", inventory_add_manual);
    add_each(project, "{all_manuals} {manuals_of_timers}", inventory_add_instructions);
    add_each(project, "{crontabs}", inventory_add_manual);
    add_each(project, "{examples} {other_examples}", add_variables);
    add_each(project, "{examples_of_settings}", add_example_of_settings);
    add_each(project, "{shipped_settings}", add_shipped_settings);
    add_each(project, "{platform_manifests}", add_manifest);
}
