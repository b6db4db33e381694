/* image.c - the workload of an image: its port, its processes, and the files that its build needs */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "operations/bundle/ignore.h"
#include "operations/tools/init/inventory.h"

#define PORT_MAX 65535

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

void image_keep(struct project *project, const char *file, const char *path)
{
    bool is_built = rules_hold(project, "$image_is_built");
    if (image_is_passing(project, path) || syntax_lies_in(path, json_get(project->workload, "keep")) ||
        (is_built && syntax_lies_in(path, project->declared->dockerfile.volumes)))
        return;

    bool looks_like_file = strchr(syntax_last_name(path) + 1, '.') && !rules_match(project, path, "{file_name}");
    json_object *keep = json_ensure_array(project->workload, "keep");
    project->no_memory |= json_add_format(keep, "%s%s", path, looks_like_file ? "/" : "") != 0;
    project_say(project, file, "it declares %s, which is therefore in `keep` and in backups", path);
}

/* ---- The port ---- */

static const char *choose_port(json_object *ports)
{
    static const char *const usual[] = { "80", "8080", "3000", "8000", NULL };
    for (const char *const *port = usual; *port; port++) {
        if (json_has_string(ports, *port))
            return *port;
    }
    json_each_string(ports, other) {
        if (strcmp(other, "443") && strcmp(other, "8443") && strcmp(other, "22"))
            return other;
    }
    return NULL;
}

static void set_port(struct project *project, const char *file, const char *port)
{
    long number = strtol(port, NULL, 10);
    if (number < 1 || number > PORT_MAX || json_get(project->workload, "port"))
        return;
    project->no_memory |= json_set_int(project->workload, "port", number) != 0;
    project_say(project, file, "web listens on port %s", port);
}

static void add_port(struct project *project, const struct declared *declared, bool is_built)
{
    const struct composition *compose = &declared->compose;
    json_object *exposed = is_built ? declared->dockerfile.ports : NULL;
    json_object *service = compose->is_for_development ? NULL : json_get(compose->services, compose->main ?: "");
    json_object *ports = composition_ports(project, compose, service);
    const char *port = choose_port(ports);

    if (port && (json_count(exposed) != 1 || !json_has_string(exposed, port)))
        set_port(project, compose->file, port);
    const char *check = composition_text(project, compose, json_get(json_get(service, "healthcheck"), "test"));
    const char *check_file = *check ? compose->file : declared->dockerfile.file;
    check = declared_follow(project, text_or_null(check) ?: declared->dockerfile.health_check);
    json_each_string(!port && json_count(exposed) > 1 ? exposed : NULL, checked) {
        if (rules_match(project, check, project_format(project, ":%s\\b", checked)))
            set_port(project, declared->dockerfile.file, checked);
    }
    if (!port && json_count(exposed) > 1 && choose_port(exposed))
        set_port(project, declared->dockerfile.file, choose_port(exposed));

    const char *web = json_object_get_string(json_get(project->workload, "port")) ?: choose_port(exposed);
    json_each_string(json_count(ports) ? ports : exposed, other) {
        if (!text_equals(other, web) && !rules_match(project, other, "^(80|443|8443)$"))
            topics_add(project, TOPIC_PORT, json_count(ports) ? compose->file : declared->dockerfile.file, other, NULL);
    }

    if (port && json_count(exposed) && !json_has_string(exposed, port))
        project_ask(project, compose->file,
                    "it gives web the port %s, but %s exposes %s; see which of the two files is "
                    "current, also for the command and volumes",
                    port, declared->dockerfile.file, syntax_join(project, exposed, ", ", SIZE_MAX));

    bool is_known = port || json_count(exposed) || json_get(declared->dockerfile.environment, "PORT");
    project_state(project, "has_port", is_known ? "yes" : NULL);
    project_state(project, "documented_port", choose_port(declared->ports));
    project_state(project, "web_port", web);
    project_state(project, "health_check", check);
    project_state(project, "health_file", check_file);
}

/* ---- Processes ---- */

/* Its line for web is written for another platform, and the image has its own. */
static void add_procfile(struct project *project, const struct declared *declared)
{
    if (rules_hold(project, "$started ~ Procfile|foreman|honcho|overmind|hivemind")) {
        project_say(project, "Procfile", "the image starts its processes");
        return;
    }

    bool has_command = rules_hold(project, "$image_command ~ [^ ]") || rules_hold(project, "!$base ~ {bare_image}");
    bool has_processes = json_get(project->workload, "services");
    json_each_member(json_get(declared->processes, "services"), name, command) {
        if (strcmp(name, "web") ? has_processes : has_command)
            continue;
        image_add_process(project, name, command);
        project_say(project, "Procfile", "%s is a service in the image", name);
    }

    const char *release = json_get_string(declared->processes, "release");
    if (release && rules_hold(project, "$runs_arguments") && project_set(project, NULL, "release", release))
        project_say(project, "Procfile", "release runs before each new version starts");
    else if (release)
        project_ask(project, "Procfile", "release is left out, since the image's ENTRYPOINT would not run it");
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
    if (syntax_is_within(workdir, path))
        return true;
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

/* The directories that the image's own variables name for data. */
static void keep_named_data(struct project *project, const struct dockerfile *dockerfile)
{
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

    add_port(project, declared, is_built);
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

void finish_image(struct project *project)
{
    json_object *services = json_get(project->workload, "services");
    if (!services)
        return;

    json_object *all = project_keep(project, json_build(JSON_TEXT("web", "CMD")));
    json_each_member(services, name, service) {
        json_object *command = json_get(service, "command");
        bool is_short = json_get_string(service, "command") && json_object_object_length(service) == 1;
        project->no_memory |=
            json_set(all, name, is_short ? json_ref(command) : past_entrypoint(project, service)) != 0;
    }
    project->no_memory |= json_set(project->workload, "services", json_ref(all)) != 0;
}

/* ---- What is shipped ---- */

/* The path, or the highest directory above it, that the lines leave out; or NULL. */
static const char *find_ignored(struct project *project, const char *lines, const char *path)
{
    struct ignore *ignore = ignore_parse(NULL, lines, strlen(lines), NULL);
    const char *found = NULL;
    for (const char *end = path; ignore && !found && *end;) {
        end += 1 + strcspn(end + 1, "/");
        const char *part = project_format(project, "%.*s", (int)(end - path), path);
        if (ignore_matches(ignore, part, !project_has(project, part)))
            found = part;
    }
    ignore_free(ignore);
    return found;
}

/* In a .dockerignore each pattern starts at the top. */
static const char *read_dockerignore(struct project *project, const char *dockerfile)
{
    const char *own = project_format(project, "%s.dockerignore", dockerfile);
    const char *text = project_read_source(project, project_has(project, own) ? own : ".dockerignore");
    json_object *lines = project_new_array(project);
    for (const char *line; (line = project_next_line(project, &text));) {
        if (*line == '!')
            return ""; /* its exceptions can reach into a directory that is left out */
        project->no_memory |= *line && *line != '#' && json_add_format(lines, "/%s", line + (*line == '/'));
    }
    return syntax_join(project, lines, "\n", SIZE_MAX);
}

/* git ships a file that it tracks although its patterns name it. Only the user knows whether it has secrets. */
static void ask_for_ignored_files(struct project *project, const char *lines)
{
    json_object *asked = project_new_object(project);
    json_each(rules_find_all(project, "$started ~ (?<name>{path}/{path}\\.[a-z]+)"), match) {
        const char *path = declared_find_by_ending(project, json_get_string(match, "name"));
        if (!path || json_get(asked, path) || !find_ignored(project, lines, path))
            continue;

        project->no_memory |= json_set_bool(asked, path, true) != 0;
        project_ask(project, path, "the image's scripts use it, but it is not shipped; add !/%s to " IGNORE_FILE, path);
    }
}

const char *image_add_exceptions(struct project *project, const char *lines)
{
    const struct dockerfile *dockerfile = &project->declared->dockerfile;
    const char *dockerignore = read_dockerignore(project, dockerfile->file);
    bool is_theirs = project_has(project, IGNORE_FILE);
    const char *all = is_theirs ? project_read(project, IGNORE_FILE) : lines;

    json_each_string(dockerfile->sources, source) {
        const char *path = syntax_fixed_part(project, source);
        if (!rules_match(project, path, "^{path}$") || !strcmp(path, "."))
            continue;

        if (rules_match(project, path, "^\\.git(/|$)")) {
            project_ask(project, dockerfile->file, "it copies .git, which is never shipped; remove that step");
            continue;
        }
        if (rules_match(project, path, "{secret_file}")) {
            project_ask(project, dockerfile->file,
                        "it copies %s, which is not shipped; remove that step, or add !/%s to " IGNORE_FILE, path,
                        path);
            continue;
        }
        if (find_ignored(project, dockerignore, path))
            project_ask(project, dockerfile->file, "it copies %s, which .dockerignore leaves out", path);

        const char *ignored = find_ignored(project, all, path);
        if (!ignored)
            continue;
        if (is_theirs) {
            project_ask(project, dockerfile->file, "it copies %s; add !/%s to " IGNORE_FILE, path, ignored);
            continue;
        }

        all = project_format(project, "%s!/%s\n", all, ignored);
        if (strcmp(ignored, path))
            all = project_format(project, "%s!/%s\n", all, path);
    }

    ask_for_ignored_files(project, all);
    return all;
}
