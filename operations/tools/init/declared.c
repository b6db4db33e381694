/* declared.c - chooses among a project's Dockerfiles and Compose files, and gives the rules what they declare */
#include "operations/tools/init/declared.h"

#include <string.h>
#include <sys/stat.h>

#define SCRIPTS_MAX 12
#define SOURCES_SHOWN 8
#define WORDS_MAX 1000
#define LINE_BYTES_MAX 1000

bool declared_exists(struct project *project, const char *pattern)
{
    /* Docker lets a pattern match nothing, but a missing directory shows that something has yet to be built. */
    return !fstatat(project->directory, syntax_fixed_part(project, pattern), &(struct stat){ 0 }, 0);
}

/* ---- What an image starts ---- */

const char *declared_find_by_ending(struct project *project, const char *path)
{
    for (const char *rest = path; rest; rest = strchr(rest, '/')) {
        rest += strspn(rest, "/");
        if (!strstr(rest, "..") && project_has(project, rest))
            return rest;
    }
    return NULL;
}

/* The project's file that an image has at this path, or NULL. */
static const char *find_script(struct project *project, const char *path)
{
    const char *origin = json_get_string_or(project->declared->dockerfile.origins, syntax_last_name(path), "");
    origin = syntax_path(project, "", origin + strspn(origin, "/"));
    if (rules_match(project, path, "[[:alnum:]]$") && project_has(project, origin))
        return origin;

    const char *found = declared_find_by_ending(project, path);
    if (found)
        return found;
    const char *program = project_format(project, "bin/%s", path);
    if (rules_match(project, path, "^({project_names})$") && project_has(project, program))
        return program;
    bool is_telling = strchr(syntax_last_name(path), '.') || strstr(path, "entry");
    const char *overlay = project_format(project, "rel/overlays/bin/%s", syntax_last_name(path));
    if (strstr(path, "bin/") && project_has(project, overlay))
        return overlay; /* of a release of Elixir */
    json_each_string(is_telling ? project->paths : NULL, known) {
        if (!strcmp(syntax_last_name(known), syntax_last_name(path)))
            return known;
    }
    return NULL;
}

static const char *without_comments(struct project *project, const char *text)
{
    json_object *lines = project_new_array(project);
    for (const char *line; (line = project_next_line(project, &text));)
        project->no_memory |= *line != '#' && json_add_format(lines, "%.*s", LINE_BYTES_MAX, line);
    return syntax_join(project, lines, "\n", SIZE_MAX);
}

/* The text of the script or file of settings that a word of a command names, or NULL. */
static const char *read_named(struct project *project, const char *word, const char *before, json_object *scripts)
{
    if (rules_match(project, before, "^(npm|pnpm|yarn|bun|run|npm-run-all|run-s)$") && json_get_string(scripts, word))
        return json_get_string(scripts, word);

    const char *file = find_script(project, word);
    if (!file || rules_match(project, file, "(^|/)(rails|bundle|rake|manage\\.py|artisan)$|\\.[cm]?[jt]s$"))
        return NULL;
    const char *text = project_read_source(project, file);
    bool is_script = text_begins_with(text, "#!") || rules_match(project, file, "\\.(sh|ini|conf)$|Procfile$");
    return is_script ? without_comments(project, text) : NULL;
}

const char *declared_follow(struct project *project, const char *command)
{
    json_object *manifest = json_tokener_parse(project_read_source(project, "package.json"));
    json_object *scripts = manifest ? json_get(project_keep(project, manifest), "scripts") : NULL;
    json_object *texts = project_new_array(project);
    project->no_memory |= json_add_string(texts, command) != 0;

    int words_left = WORDS_MAX;
    json_each_string(texts, text) {
        const char *before = "";
        while (*(text += strcspn(text, WORD_CHARACTERS "./")) && json_count(texts) < SCRIPTS_MAX && words_left-- > 0) {
            const char *word = project_format(project, "%.*s", (int)strspn(text, WORD_CHARACTERS "./:-"), text);
            const char *named = read_named(project, word, before, scripts);
            project->no_memory |= named && !json_has_string(texts, named) && json_add_string(texts, named);
            text += strlen(word);
            before = word;
        }
    }
    return syntax_join(project, texts, "\n", SIZE_MAX);
}

/* Whether a command that follows the entrypoint is run. */
static bool runs_arguments(struct project *project, const struct dockerfile *dockerfile)
{
    if (!*dockerfile->entrypoint || rules_match(project, dockerfile->entrypoint, "(init|tini)( +-[-a-z]*)*$"))
        return true;
    return rules_match(project, declared_follow(project, dockerfile->entrypoint), "(^|exec .*|gosu .*)\"?\\$\\{?[@*]");
}

/* ---- Dockerfiles ---- */

static json_object *main_service(const struct declared *declared)
{
    return json_get(declared->compose.services, declared->compose.main ?: "");
}

/* NULL if none is missing. */
static const char *list_missing_sources(struct project *project, const struct dockerfile *dockerfile,
                                        const char *folder)
{
    json_object *missing = project_new_array(project);
    json_each_string(dockerfile->sources, source) {
        if (strcmp(source, ".git") && !declared_exists(project, syntax_path(project, folder, source)))
            project->no_memory |= !json_has_string(missing, source) && json_add_string(missing, source);
    }
    return json_count(missing) ? syntax_join(project, missing, ", ", SOURCES_SHOWN) : NULL;
}

/* Compose's, or else the image's. */
static const char *find_command(struct project *project, const struct declared *declared)
{
    json_object *service = declared->compose.is_for_development ? NULL : main_service(declared);
    const char *entrypoint = composition_text(project, &declared->compose, json_get(service, "entrypoint"));
    const char *command = composition_text(project, &declared->compose, json_get(service, "command"));
    return project_format(project, "%s %s", text_or_null(entrypoint) ?: declared->dockerfile.entrypoint,
                          text_or_null(command) ?: declared->dockerfile.command);
}

static const char *find_development_sign(struct project *project, const struct declared *declared)
{
    const struct dockerfile *dockerfile = &declared->dockerfile;
    const char *command = find_command(project, declared);
    bool runs_start = rules_match(project, command, "(npm|yarn|pnpm|bun)( run)? start *$");

    if (rules_match(project, command, "{development}|(^| )(air|dev)( |$)|sleep infinity|tail -f /dev/null") ||
        (runs_start && rules_hold(project, "package.json#scripts.start ~ {development}")))
        return "the Dockerfile starts a development server";
    if (rules_match(project, dockerfile->file, "{development_name}"))
        return "the Dockerfile's name says that it is for development";
    json_each_member(dockerfile->environment, name, value) {
        if (rules_match(project, name, "^(NODE|RAILS|RACK|FLASK|APP|MIX)_ENV$") &&
            rules_match(project, json_object_get_string(value), "^(dev|development|local|test)$"))
            return project_format(project, "the Dockerfile sets %s to a value for development", name);
    }
    if (declared->compose.mounts_code && !json_has_string(dockerfile->sources, ".") &&
        text_equals(declared->compose.dockerfile, dockerfile->file) &&
        !rules_match(project, syntax_join(project, dockerfile->sources, "\n", SIZE_MAX), "^(src|app)$"))
        return project_format(project, "the image does not contain the source code, because %s mounts the code instead",
                              declared->compose.file);
    return NULL;
}

static bool has_side_stage(struct project *project, const struct dockerfile *dockerfile)
{
    return json_count(dockerfile->stages) > 1 &&
           rules_match(project, dockerfile->stage, "{development_name}|{side_stage}");
}

/* The stage that Compose names; or else the last one, unless only an earlier one is for production. */
static struct dockerfile read_best_stage(struct project *project, const struct declared *declared, const char *file)
{
    const struct composition *compose = &declared->compose;
    json_object *build = json_get(main_service(declared), "build");
    const char *target = composition_text(project, compose, json_get(build, "target"));
    if (*target && !compose->is_for_development && text_equals(compose->dockerfile, file))
        return dockerfile_read(project, file, target);

    /* The authors' own image is more certain than a stage that is chosen by its name. */
    struct dockerfile last = dockerfile_read(project, file, NULL);
    if (!has_side_stage(project, &last) || (!project->use && rules_hold(project, "$published")))
        return last;

    const char *best = NULL;
    json_each_string(last.stages, stage) {
        if (rules_match(project, stage, "{production_stage}"))
            best = stage;
    }
    return best ? dockerfile_read(project, file, best) : last;
}

/* Why the Dockerfile is not one for production, or NULL. `flaw` gets the kind of reason. */
static const char *find_flaw(struct project *project, const struct declared *declared, const char **flaw)
{
    const struct dockerfile *dockerfile = &declared->dockerfile;

    *flaw = "stage";
    if (has_side_stage(project, dockerfile))
        return project_format(project, "the Dockerfile's last stage, %s, is not a production stage", dockerfile->stage);

    *flaw = "development";
    const char *sign = find_development_sign(project, declared);
    if (sign)
        return sign;

    *flaw = "other";
    const char *command = find_command(project, declared);
    if (!rules_match(project, command, "[^ ]") && rules_match(project, dockerfile->base, "{bare_image}") &&
        !json_get(json_get(declared->processes, "services"), "web"))
        return "it starts nothing";
    if (rules_match(project, command, "litefs"))
        return "the Dockerfile starts LiteFS, which needs FUSE";

    const char *folder = syntax_folder(project, dockerfile->file);
    const char *missing = list_missing_sources(project, dockerfile, "");
    if (missing && !list_missing_sources(project, dockerfile, folder))
        return project_format(project, "the Dockerfile's build context is %s, not this directory", folder);

    *flaw = "artefact";
    return missing ? project_format(project, "the Dockerfile copies %s, which must be built beforehand", missing)
                   : NULL;
}

/* The first one without a flaw, or else the first. */
static void choose_dockerfile(struct project *project, struct declared *declared, const char *only)
{
    const char *named = declared->compose.is_for_development ? NULL : declared->compose.dockerfile;
    json_object *files = project_new_array(project);
    if (only || named)
        project->no_memory |= json_add_string(files, only ?: named) != 0;
    if (!only && rules_hold(project, "fly.toml ~ ^ *dockerfile *= *{q}[./]*(?<name>{path})"))
        project->no_memory |= json_add(files, json_ref(json_get(project->variables, "name"))) != 0;
    json_each(only ? NULL : rules_find_all(project, "{dockerfiles}"), match)
        project->no_memory |= json_add(files, json_ref(json_get(match, "file"))) != 0;

    struct dockerfile first = dockerfile_read(project, NULL, NULL);
    json_each_string(files, file) {
        const char *flaw;
        declared->dockerfile = read_best_stage(project, declared, file);
        if (!declared->dockerfile.file)
            continue;
        if (!find_flaw(project, declared, &flaw))
            return;
        if (!first.file)
            first = declared->dockerfile;
    }
    declared->dockerfile = first;
}

/* ---- The facts ---- */

/* The other stages that could be meant, since no later one needs them or since only they expose a port; or NULL. */
static const char *list_other_stages(struct project *project, const struct declared *declared)
{
    const struct dockerfile *built = &declared->dockerfile;
    bool is_named =
        !declared->compose.is_for_development && json_get(json_get(main_service(declared), "build"), "target");
    struct dockerfile whole = dockerfile_read(project, is_named ? NULL : built->file, NULL);
    json_object *names = project_new_array(project);

    json_each_string(whole.stages, stage) {
        if (!*stage || !strcmp(stage, built->stage) || rules_match(project, stage, "{development_name}|{side_stage}"))
            continue;
        struct dockerfile other = dockerfile_read(project, built->file, stage);
        bool is_final = !json_has_string(whole.used, stage) && (*other.command || *other.entrypoint);
        bool is_better_named = *built->stage && rules_match(project, stage, "^prod(uction)?$") &&
                               !rules_match(project, built->stage, "{production_stage}");
        if (is_final || is_better_named || (json_count(other.ports) && !json_count(built->ports)))
            project->no_memory |= json_add_string(names, stage) != 0;
    }
    return json_count(names) ? syntax_join(project, names, ", ", SIZE_MAX) : NULL;
}

static void state_dockerfile(struct project *project, const struct declared *declared)
{
    const struct dockerfile *dockerfile = &declared->dockerfile;
    const char *flaw = NULL;
    const char *reason = dockerfile->file ? find_flaw(project, declared, &flaw) : NULL;

    project_state(project, "dockerfile", dockerfile->file);
    project_state(project, "target", dockerfile->target);
    project_state(project, "stage", text_or_null(dockerfile->stage) ?: "at its end");
    project_state(project, "other_stages", list_other_stages(project, declared));
    project_state(project, "unfit", reason);
    project_state(project, "flaw", reason ? flaw : NULL);
    project_state(project, "base", dockerfile->base);
    project_state(project, "novelties", syntax_join(project, dockerfile->novelties, ", ", SIZE_MAX));
    project_state(project, "copied", syntax_join(project, dockerfile->sources, "\n", SIZE_MAX));
    project_state(project, "volumes", syntax_join(project, dockerfile->volumes, "\n", SIZE_MAX));
    project_state(project, "build_secrets", syntax_join(project, dockerfile->secrets, ", ", SIZE_MAX));
    project_state(project, "build_arguments", syntax_join(project, dockerfile->arguments, ", ", SIZE_MAX));
    project_state(project, "runs_arguments", runs_arguments(project, dockerfile) ? "yes" : NULL);

    const char *command = find_command(project, declared);
    project_state(project, "image_command", command);
    project_state(project, "started", declared_follow(project, command));
}

static void state_compose(struct project *project, const struct declared *declared)
{
    const struct composition *compose = &declared->compose;
    json_object *images = project_new_array(project);
    bool has_build = false;
    json_each_member(compose->services, name, service) {
        project->no_memory |= json_add_string(images, composition_image(project, compose, service)) != 0;
        has_build |=
            json_get(service, "build") || json_find(composition_mounts(project, compose, service), "source", ".");
    }

    json_object *main = main_service(declared);
    const char *image = composition_published_image(project, compose, main);
    if (compose->is_found_elsewhere && rules_match(project, image, "{local_image}"))
        image = NULL;

    /* Whatever its name: beside a service that runs the project's code, it would be a tool. */
    bool is_at_top = compose->file && !strchr(compose->file, '/');
    bool offers_site = is_at_top && !has_build && !compose->is_for_development && json_get(main, "ports");
    bool is_named = rules_match(project, image, "{own_image}");

    project_state(project, "compose_file", compose->file);
    project_state(project, "compose_images", syntax_join(project, images, "\n", SIZE_MAX));
    project_state(project, "compose_main", compose->is_for_development ? NULL : compose->main);
    project_state(project, "recipe_line", compose->line ? project_format(project, "%d", compose->line) : NULL);
    project_state(project, "compose_example", compose->is_for_development ? NULL : compose->example);
    project_state(project, "recipe_is_elsewhere", compose->is_found_elsewhere ? "yes" : NULL);
    project_state(project, "compose_builds", compose->dockerfile);
    project_state(project, "offered", image);
    project_state(project, "offers_site", offers_site ? "yes" : NULL);
    project_state(project, "published", is_named && !compose->is_for_development ? image : NULL);
}

/* If the Compose file builds a Dockerfile that is not for production, another recipe may have the authors' image. */
static void avoid_unfit_build(struct project *project, struct declared *declared)
{
    const char *flaw;
    if (!declared->compose.dockerfile || !declared->dockerfile.file || rules_hold(project, "$published") ||
        !find_flaw(project, declared, &flaw))
        return;

    struct composition recipe = recipes_find(project, false);
    if (!recipe.file)
        return;

    declared->compose = recipe;
    state_compose(project, declared);
}

/* What the project calls itself, as alternatives of a regular expression. */
static void state_names(struct project *project)
{
    json_object *names = project_new_array(project);
    project->no_memory |= json_add_string(names, project->name) != 0;
    json_each(rules_find_all(project, "{named}"), match)
        project->no_memory |= json_add(names, json_ref(json_get(match, "name"))) != 0;

    const char *pattern = syntax_join(project, names, "|", SIZE_MAX);
    project_state(project, "project_names", pattern);
    project_state(project, "exact_image", project_format(project, "(^|/)(%s)(:|@|$)", pattern));
    project_state(project, "own_image", project_format(project, "(^|/)(%s)[^/]*(/|:|$)", pattern));
}

void guess_declarations(struct project *project)
{
    struct declared *declared = project->declared;
    const char *use = project->use ?: "";
    bool is_word = text_is_listed(use, (const char *const[]){ "", "language", "image", NULL });
    const char *file = is_word ? NULL : syntax_path(project, "", use);
    bool is_compose = rules_match(project, file, "\\.ya?ml$");

    declared->processes = project_keep(project, json_copy(project->workload));
    declared->companions = project_new_object(project);
    state_names(project);
    declared->compose = composition_find(project, is_compose ? file : NULL);
    state_compose(project, declared);
    choose_dockerfile(project, declared, is_compose ? NULL : file);
    if (!file)
        avoid_unfit_build(project, declared);

    if (file && (!rules_match(project, file, "^{path}$") || *file == '/' ||
                 !(is_compose ? declared->compose.main : declared->dockerfile.file)))
        project_fail(project,
                     "specify \"language\", \"image\", or the path of a Dockerfile or Compose file within the "
                     "application's directory",
                     "\"%s\" is neither a Dockerfile nor a Compose file that contains the application's service", use);

    project_state(project, "choice", file && !is_compose ? "dockerfile" : use);
    state_dockerfile(project, declared);
}
