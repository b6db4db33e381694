/* image.c - the workload of an image: its processes, and what it keeps */
#include <string.h>

#include "operations/tools/init/inventory.h"

void image_add_process(struct project *project, const char *name, json_object *command)
{
    json_object *services = json_ensure_object(project->workload, "services");
    if (json_get(services, name))
        return;
    project->no_memory |= json_set(services, name, json_ref(command)) != 0;
}

bool image_mounts_file(struct project *project, const char *path)
{
    return rules_match(project, path, "{settings_name}|[^/]\\.[[:alpha:]]{2,4}$") &&
           !rules_match(project, path, "{database_file}");
}

bool image_is_passing(struct project *project, const char *path)
{
    return rules_match(project, path, "{passing_path}") && !rules_match(project, path, "{data_name}");
}

bool image_is_mounted(struct project *project, const char *path)
{
    json_each_string(json_get(project->workload, "volumes"), volume) {
        if (strchr(volume, ':') && syntax_is_within(path, strchr(volume, ':') + 1))
            return true;
    }
    return false;
}

void image_keep(struct project *project, const char *file, const char *path)
{
    bool is_built = rules_hold(project, "$image_is_built");
    if (image_is_passing(project, path) || image_is_mounted(project, path) ||
        syntax_lies_in(path, json_get(project->workload, "keep")) ||
        (is_built && syntax_lies_in(path, project->declared->dockerfile.volumes)))
        return;

    bool looks_like_file = strchr(syntax_last_name(path) + 1, '.') && !rules_match(project, path, "{file_name}");
    json_object *keep = json_ensure_array(project->workload, "keep");
    project->no_memory |= json_add_format(keep, "%s%s", path, looks_like_file ? "/" : "") != 0;
    project_say(project, file,
                "the application seems to store data in %s, so that path is added to `keep` and included in "
                "backups",
                path);
}

/* ---- Processes ---- */

/* Its line for web is written for another platform, and the image has its own. */
static void add_procfile(struct project *project, const struct declared *declared)
{
    if (rules_hold(project, "$started ~ Procfile|foreman|honcho|overmind|hivemind") &&
        rules_hold(project, "!$image_command ~ ( |^)web *$")) {
        project_say(project, "Procfile", "the image itself starts the processes of the Procfile");
        project_state(project, "starts_procfile", "yes");
        return;
    }

    if (rules_match(project, json_get_string(json_get(declared->processes, "services"), "web"), "{development}")) {
        project_say(project, "Procfile", "this file is not used, because it starts a development server");
        return;
    }

    bool has_command = rules_hold(project, "$image_command ~ [^ ]") || rules_hold(project, "!$base ~ {bare_image}");
    bool has_processes = json_get(project->workload, "services");
    json_each_member(json_get(declared->processes, "services"), name, command) {
        if (strcmp(name, "web") ? has_processes : has_command)
            continue;
        image_add_process(project, name, command);
        project_say(project, "Procfile", "the process %s runs as a service from the image", name);
    }

    const char *release = json_get_string(declared->processes, "release");
    if (release && rules_hold(project, "$runs_arguments") && project_set(project, NULL, "release", release))
        project_say(project, "Procfile", "the release command runs before each new version starts");
    else if (release)
        project_ask(project, "Procfile",
                    "the release command is left out, since the image's ENTRYPOINT would not run it");
}

/* Whether `keep` has a directory of the same name. Only one of the two may be current, and init can't tell which. */
static bool has_namesake(struct project *project, const char *path)
{
    json_each_string(json_get(project->workload, "keep"), kept) {
        if (!strcmp(syntax_last_name(kept), syntax_last_name(path)))
            return true;
    }
    return false;
}

/* Without other volumes, those of the first file that declares any, and their namesakes in the others. */
static void keep_documented(struct project *project, const struct declared *declared, bool is_built)
{
    if (json_get(project->workload, "keep") || (is_built && json_count(declared->dockerfile.volumes)))
        return;

    const char *first = NULL;
    json_each_member(declared->items, key, entry) {
        struct item item = inventory_item(entry);
        bool is_certain = item.source <= SOURCE_RECIPE || text_equals(item.file, "README.md");
        bool is_other = first && strcmp(first, item.file) && !has_namesake(project, item.name);
        if (item.kind != ITEM_MOUNT || !is_certain || is_other || image_mounts_file(project, item.name) ||
            rules_match(project, item.name, "{path_of_others}|{reproducible_folder}") ||
            image_is_passing(project, item.name) || image_holds_code(project, item.name))
            continue;
        first = first ?: item.file;
        image_keep(project, item.file, item.name);
    }

    /* Such a volume stays empty unless the application is told of it. */
    json_each_member(first ? declared->items : NULL, at, setting) {
        struct item item = inventory_item(setting);
        if (item.kind == ITEM_SETTING && item.source == SOURCE_RECIPE && !strcmp(item.file, first) &&
            rules_match(project, item.value, "^/{path}$") && !rules_match(project, item.value, "{settings_name}") &&
            syntax_lies_in(item.value, json_get(project->workload, "keep")))
            project_set(project, "environment", item.name, item.value);
    }
}

/* The variables of the authors' recipes, if no Compose file is taken. */
static void note_documented(struct project *project, const struct declared *declared)
{
    json_each_member(rules_hold(project, "$compose_main") ? NULL : declared->items, key, entry) {
        struct item item = inventory_item(entry);
        if (item.kind != ITEM_SETTING || item.source != SOURCE_RECIPE)
            continue;
        bool is_harmless = rules_match(project, item.name, "{harmless_name}");
        variables_note_read(project, item.file, item.name, is_harmless ? "is_read" : "is_documented");
    }
}

bool image_holds_code(struct project *project, const char *path)
{
    const char *workdir = project->declared->dockerfile.workdir;
    if (json_has_string(project->declared->dockerfile.copies, path))
        return true;
    if (syntax_is_within(workdir, path))
        return !rules_match(project, workdir, "{home_of_data}");
    if (!*workdir || !syntax_is_within(path, workdir) || !rules_match(project, path, "^{path}$"))
        return false;

    const char *rest = path + strlen(workdir);
    return rules_hold(project, project_format(project, "%s/**.@(js|ts|py|go|rb|php)", rest + strspn(rest, "/")));
}

bool image_has_file(struct project *project, const char *path)
{
    const struct dockerfile *dockerfile = &project->declared->dockerfile;
    const char *name = syntax_last_name(path);
    return json_get(dockerfile->origins, name) ||
           strstr(syntax_join(project, dockerfile->steps, "\n", SIZE_MAX), name) ||
           strstr(json_get_string_or(project->variables, "started", ""), project_format(project, ">%s", path));
}

/* The directories that the image's own variables name for data, and a working directory that is made for data. */
static void keep_named_data(struct project *project, const struct dockerfile *dockerfile)
{
    if (*dockerfile->workdir && !image_holds_code(project, dockerfile->workdir) &&
        !rules_hold(project, "$declares_volumes"))
        image_keep(project, dockerfile->file, dockerfile->workdir);

    json_each_member(dockerfile->environment, name, value) {
        const char *path = json_object_get_string(value);
        if (!rules_match(project, name, "{data_variable}") || !rules_match(project, path, "^/{path}$"))
            continue;

        path = syntax_path(project, "/", path);
        if (rules_match(project, path, "{file_name}"))
            path = syntax_folder(project, path);
        if (*path && !image_holds_code(project, path))
            image_keep(project, dockerfile->file, path);
    }
}

void guess_image(struct project *project)
{
    const struct declared *declared = project->declared;
    bool is_built = rules_hold(project, "$image_is_built");

    guess_port(project, is_built);
    if (rules_hold(project, "$compose_main"))
        carry_compose(project, declared);
    if (is_built && json_get(declared->processes, "services"))
        add_procfile(project, declared);

    keep_documented(project, declared, is_built);
    note_documented(project, declared);
    project_state(project, "declares_volumes", rules_hold(project, "$keep $volumes") ? "yes" : NULL);
    if (is_built)
        keep_named_data(project, &declared->dockerfile);

    json_each_member(is_built ? declared->dockerfile.environment : NULL, name, value)
        variables_note_image(project, declared->dockerfile.file, name, json_object_get_string(value));
}

/* A command of the Procfile or of a rule is whole, so it can't follow an entrypoint that starts the server. */
static json_object *past_entrypoint(struct project *project, json_object *service)
{
    bool is_whole = json_object_is_type(service, json_type_string) && strcmp(json_object_get_string(service), "CMD");
    if (!is_whole || rules_hold(project, "$runs_arguments"))
        return json_ref(service);
    return json_build(JSON_REF("command", service), JSON_NEW("entrypoint", json_object_new_array()));
}

/* Each service gets the workload's `environment`, so a blank keeps a secret from one that Compose does not give it to.
 */
static void withhold_secrets(struct project *project, json_object *service, json_object *declared)
{
    json_each_member(json_get(project->workload, "environment"), name, value) {
        if (!strstr(json_object_get_string(value), "secret:") || json_get(declared, name))
            continue;

        json_object *own = json_ensure_object(service, "environment");
        project->no_memory |= !json_get(own, name) && json_set_string(own, name, "");
    }
}

void finish_image(struct project *project)
{
    json_object *services = json_get(project->workload, "services");
    if (!services)
        return;

    json_each_member(project->declared->companions, label, declared)
        withhold_secrets(project, json_get(services, label), declared);

    json_object *all = project_keep(project, json_build(JSON_TEXT("web", "CMD")));
    json_each_member(services, name, service) {
        json_object *command = json_get(service, "command");
        bool is_short = json_get_string(service, "command") && json_object_object_length(service) == 1;
        project->no_memory |=
            json_set(all, name, is_short ? json_ref(command) : past_entrypoint(project, service)) != 0;
    }
    project->no_memory |= json_set(project->workload, "services", json_ref(all)) != 0;
}
