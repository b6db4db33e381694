/* composition.c - finds a project's Compose file, and the application among its services */
#include <string.h>

#include "operations/config/config.h"
#include "operations/tools/compose/compose.h"
#include "operations/tools/init/declared.h"

#define HEADING_BYTES 300

static const char *substitute(struct project *project, const struct composition *compose, const char *text)
{
    return syntax_substitute(project, text ?: "", compose->values, NULL);
}

const char *composition_text(struct project *project, const struct composition *compose, json_object *value)
{
    if (json_object_is_type(value, json_type_string))
        return substitute(project, compose, json_object_get_string(value));

    json_object *words = project_new_array(project);
    json_each_string(value, word)
        project->no_memory |= json_add_string(words, substitute(project, compose, word)) != 0;
    return syntax_join(project, words, " ", SIZE_MAX);
}

const char *composition_image(struct project *project, const struct composition *compose, json_object *service)
{
    return substitute(project, compose, json_get_string(service, "image"));
}

const char *composition_published_image(struct project *project, const struct composition *compose,
                                        json_object *service)
{
    const char *image = composition_image(project, compose, service);
    return json_get(service, "build") && !strchr(image, '/') ? "" : image;
}

json_object *composition_variables(struct project *project, json_object *holder, const char *group)
{
    json_object *variables = project_new_object(project);
    json_object *written = json_get(holder, group);

    json_each_member(json_get_object(holder, group), name, value) {
        const char *text = json_get_string(written, name) ?: project_format(project, "${%s}", name);
        project->no_memory |= json_set_string(variables, name, text) != 0;
    }
    json_each_string(written, line) {
        if (!line)
            continue;
        const char *sign = strchr(line, '=');
        const char *key = project_format(project, "%.*s", (int)strcspn(line, "="), line);
        const char *text = sign ? sign + 1 : project_format(project, "${%s}", key);
        project->no_memory |= json_set_string(variables, key, text) != 0;
    }
    return variables;
}

/* A copy of an entry of `volumes` or `ports`, with the values of variables. */
static json_object *substitute_entry(struct project *project, const struct composition *compose, json_object *entry)
{
    if (!json_object_is_type(entry, json_type_object))
        return project_keep(project, json_object_new_string(composition_text(project, compose, entry)));

    json_object *copy = project_new_object(project);
    json_each_member(entry, key, value)
        project->no_memory |= json_set_string(copy, key, composition_text(project, compose, value)) != 0;
    return copy;
}

/* An import that only reads entries. The project owns its texts, and its notes are dropped. */
static struct import begin_reading(struct project *project)
{
    return (struct import){ .target = &import_standalone, .kept = project->kept, .notes = project_new_array(project) };
}

static void end_reading(struct project *project, struct import *import)
{
    project->no_memory |= import->error != NULL;
    memories_error_free(import->error);
}

json_object *composition_mounts(struct project *project, const struct composition *compose, json_object *service)
{
    struct import import = begin_reading(project);
    json_object *mounts = project_new_array(project);
    json_each(json_get_array(service, "volumes"), entry) {
        const char *text = json_object_get_string(entry) ?: "";
        const char *rest = text_after(text, "${PWD}") ?: text_after(text, "$PWD");
        json_object *relative =
            rest ? project_keep(project, json_object_new_string(project_format(project, ".%s", rest))) : entry;

        struct compose_volume volume = mounts_read_volume(&import, substitute_entry(project, compose, relative), "");
        if (!compose_is_absolute(volume.target) || !strcmp(volume.type, "tmpfs"))
            continue;

        const char *written = volume.source ?: "";
        bool is_path = !strcmp(volume.type, "bind") && *written && *written != '~';
        const char *source = is_path ? syntax_path(project, compose->folder, written) : "";
        project->no_memory |= json_add_object(mounts, JSON_TEXT("name", written), JSON_TEXT("source", source),
                                              JSON_TEXT("target", syntax_path(project, "/", volume.target)),
                                              JSON_BOOL("is_read_only", volume.is_read_only)) != 0;
    }
    end_reading(project, &import);
    return mounts;
}

json_object *composition_ports(struct project *project, const struct composition *compose, json_object *service)
{
    struct import import = begin_reading(project);
    json_object *ports = project_new_array(project);

    /* A service in the network of another one has the ports that this one publishes. */
    const char *owner = text_after(json_get_string_or(service, "network_mode", ""), "service:");
    service = json_get(compose->services, owner ?: "") ?: service;

    json_each(json_get_array(service, "ports") ?: json_get_array(service, "expose"), entry) {
        struct compose_port port = ports_read(&import, substitute_entry(project, compose, entry), "");
        const char *target = port.target ?: "";
        const char *number = project_format(project, "%.*s", (int)strspn(target, DIGITS), target);
        if (*number && !text_equals(port.protocol, "udp") && !json_has_string(ports, number))
            project->no_memory |= json_add_string(ports, number) != 0;
    }
    end_reading(project, &import);
    return ports;
}

/* ---- The application's service ---- */

/* The Dockerfile of a service whose context is the project's directory, or NULL. */
static const char *find_dockerfile(struct project *project, const struct composition *compose, json_object *service)
{
    json_object *build = json_get(service, "build");
    const char *context = json_get_string(service, "build") ?: json_get_string_or(build, "context", ".");
    bool is_own_repository = rules_match(project, context, "^https://.*/({project_names})(\\.git)?(#|$)");
    bool is_top = !strcmp(syntax_path(project, compose->folder, substitute(project, compose, context)), ".");
    if (!build || !(is_top || is_own_repository))
        return NULL;
    return syntax_path(project, "",
                       substitute(project, compose, json_get_string_or(build, "dockerfile", "Dockerfile")));
}

bool composition_is_own(struct project *project, const struct composition *compose, json_object *service)
{
    json_object *main = json_get(compose->services, compose->main ?: "");
    const char *image = composition_image(project, compose, service);
    if (*image && !strcmp(image, composition_image(project, compose, main)))
        return true;

    json_object *stage = json_get(json_get(service, "build"), "target");
    return compose->dockerfile && text_equals(find_dockerfile(project, compose, service), compose->dockerfile) &&
           json_equal(stage, json_get(json_get(main, "build"), "target"));
}

bool composition_has_application(struct project *project, const struct composition *compose)
{
    if (!compose->main)
        return false;
    const char *image = composition_image(project, compose, json_get(compose->services, compose->main));
    return compose->dockerfile || rules_match(project, compose->main, "^(app|web|server)$") ||
           rules_match(project, image, "{project_names}") || rules_match(project, compose->main, "{project_names}");
}

/* How likely a service is the one that serves the application's pages; 0: it is not. */
static int rate_service(struct project *project, const struct composition *compose, const char *name)
{
    json_object *service = json_get(compose->services, name);
    const char *image = composition_image(project, compose, service);
    bool is_built_here = find_dockerfile(project, compose, service);
    bool has_own_name = rules_match(project, image, "{own_image}");

    if (json_get(service, "profiles") || rules_match(project, image, "{store_image}|{proxy_image}|{tool_image}"))
        return 0;
    if (!is_built_here && !*composition_published_image(project, compose, service))
        return 0;

    int rating = 1;
    rating +=
        rules_match(project, name, "^(({project_names})[-_])?(web|app|server|front(end)?|ui|{project_names})$") ? 1 : 0;
    rating += rules_match(project, image, "{exact_image}") ? 1 : 0;
    rating += json_count(composition_ports(project, compose, service)) ? 3 : 0;
    rating += rules_match(project, json_object_get_string(json_get(service, "ports")), "[\"-]443\\}?:") ? 2 : 0;
    rating += rules_match(project, name, "{process_name}") ? 0 : 8;
    rating += is_built_here || has_own_name ? 16 : 0;
    return rating;
}

static bool mounts_code(struct project *project, const struct composition *compose)
{
    json_each(composition_mounts(project, compose, json_get(compose->services, compose->main)), mount) {
        const char *target = json_get_string(mount, "target");
        bool is_for_data =
            rules_match(project, target, "{data_name}") ||
            (!compose->dockerfile && !rules_match(project, target, "{code_folder}|^/({project_names})$"));
        if (rules_match(project, json_get_string(mount, "source"), "^(\\.|src|app)$") && !is_for_data &&
            !json_get_bool(mount, "is_read_only", false))
            return true;
    }
    return false;
}

static bool is_for_development(struct project *project, const struct composition *compose, const char *text)
{
    json_object *service = json_get(compose->services, compose->main);
    const char *beginning = project_format(project, "%.*s", HEADING_BYTES, text);
    if (compose->mounts_code || rules_match(project, beginning, "{development_remark}"))
        return true;

    return rules_match(project, composition_text(project, compose, json_get(service, "command")), "{development}") ||
           rules_match(project, json_get_string(json_get(service, "build"), "target"), "{development_name}") ||
           rules_match(project, compose->dockerfile, "{development_name}");
}

/* ---- The file ---- */

const char *composition_env_file(struct project *project, const struct composition *compose, json_object *service)
{
    json_object *first = json_at(json_get(service, "env_file"), 0) ?: json_get(service, "env_file");
    const char *path = composition_text(project, compose, json_get(first, "path") ?: first);
    if (*path)
        return syntax_path(project, compose->folder, path);

    json_each(composition_mounts(project, compose, service), mount) {
        const char *source = json_get_string(mount, "source");
        if (!strcmp(syntax_last_name(source), ".env"))
            return source;
    }
    return NULL;
}

/* The example for a file of variables, which itself is never read for its values; or NULL. */
static const char *find_example(struct project *project, const char *file)
{
    static const char *const endings[] = { ".example", ".sample", ".template", ".dist", NULL };
    for (const char *const *ending = endings; *ending; ending++) {
        const char *example = project_format(project, "%s%s", file, *ending);
        if (rules_match(project, file, "^[^/]") && rules_match(project, file, "^{path}$") &&
            project_has(project, example))
            return example;
    }

    if (!rules_match(project, file, "^({path}/)?\\.env(\\.production)?$"))
        return NULL;
    const char *prefix = project_format(project, "%.*s", (int)(syntax_last_name(file) - file), file);
    const char *names = project_format(
        project, "%s.env.prod?(uction).@(example|sample) %s{example_name} {example_name}", prefix, prefix);
    json_object *found = rules_find_all(project, names);
    return json_get_string(json_at(found, 0), "file");
}

static void read_example(struct project *project, struct composition *compose, const char *file)
{
    compose->example = find_example(project, file);
    json_each(compose->example ? syntax_assignments(project, compose->example) : NULL, one) {
        const char *value = syntax_substitute(project, json_get_string(one, "value"), compose->values, NULL);
        const char *name = json_get_string(one, "name");
        if (json_get_bool(one, "is_comment", false) || rules_match(project, value, "development$"))
            continue;

        if (!*value || !strcmp(value, "null"))
            value = "";
        project->no_memory |= json_set_string(compose->values, name, value) != 0;
    }
}

/* The application and its database only have to agree on these names. */
static void name_database(struct project *project, struct composition *compose, const char *text)
{
    json_object *names = project_new_array(project);
    json_each_member(compose->values, known, value)
        project->no_memory |= rules_match(project, known, "{database_part}") && json_add_string(names, known);

    for (const char *at = text; (at = strstr(at, "${"));) {
        at += strlen("${");
        const char *name = project_format(project, "%.*s", (int)strspn(at, WORD_CHARACTERS), at);
        bool has_default = strstr(text, project_format(project, "${%s:-", name));
        if (has_default)
            continue;

        /* Either the variable itself or the one that it fills tells what it is for. */
        const char *line = at;
        while (line > text && line[-1] != '\n' && at - line < HEADING_BYTES)
            line--;
        line += strspn(line, " -\"'");
        const char *key = project_format(project, "%.*s", (int)strspn(line, WORD_CHARACTERS), line);
        bool is_whole = line + strlen(key) + strspn(line + strlen(key), ":= \"'${") == at;
        if (rules_match(project, name, "{database_part}") || (is_whole && rules_match(project, key, "{database_part}")))
            project->no_memory |= json_add_string(names, name) != 0;
    }

    json_each_string(names, name) {
        if (!text_or_null(json_get_string(compose->values, name)))
            project->no_memory |= json_set_string(compose->values, name, "app") != 0;
    }
}

/* An example may be for developers, whereas the file's own defaults are certain to suit the file. */
static void prefer_defaults(struct project *project, struct composition *compose, const char *text)
{
    json_each_member(compose->values, name, example) {
        const char *start = project_format(project, "${%s:-", name);
        const char *at = strstr(text, start);
        const char *value = at ? at + strlen(start) : "";
        size_t length = strcspn(value, "$}\n");
        if (length && value[length] == '}')
            project->no_memory |= json_set_format(compose->values, name, "%.*s", (int)length, value) != 0;
    }
}

/* The file composes addresses from a variable such as DOMAIN. */
static void name_domain(struct project *project, struct composition *compose, const char *text)
{
    for (const char *at = text; project->domain && (at = strchr(at, '$'));) {
        at += strspn(at, "${");
        const char *name = project_format(project, "%.*s", (int)strspn(at, WORD_CHARACTERS), at);
        bool is_url = strstr(json_get_string_or(compose->values, name, ""), "://") ||
                      text_begins_with(at + strlen(name), ":-http");
        if (rules_match(project, name, "{domain_name}") && !is_url)
            project->no_memory |= json_set_string(compose->values, name, project->domain) != 0;
    }
}

static struct composition read_in(struct project *project, const char *folder, const char *file, const char *text)
{
    json_object *root = config_parse_foreign(text, strlen(text), file, NULL);
    json_object *services = root ? json_get_object(project_keep(project, root), "services") : NULL;
    if (!services || json_object_object_length(services) > COMPOSITION_SERVICES_MAX)
        return (struct composition){ 0 };

    struct composition compose = { .file = file, .folder = folder, .services = services };
    compose.values = project_new_object(project);
    read_example(project, &compose, syntax_path(project, compose.folder, ".env"));

    int best = 0;
    json_each_member(services, name, service) {
        int rating = rate_service(project, &compose, name);
        if (rating <= best)
            continue;
        best = rating;
        compose.main = name;
        compose.dockerfile = find_dockerfile(project, &compose, service);
    }

    const char *env_file = composition_env_file(project, &compose, json_get(services, compose.main ?: ""));
    if (env_file)
        read_example(project, &compose, env_file);
    prefer_defaults(project, &compose, text);
    name_database(project, &compose, text);
    name_domain(project, &compose, text);

    compose.mounts_code = compose.main && mounts_code(project, &compose);
    compose.is_for_development = compose.main && is_for_development(project, &compose, text);
    return compose;
}

struct composition composition_read(struct project *project, const char *file, const char *text)
{
    return read_in(project, syntax_folder(project, file), file, text);
}

struct composition composition_read_in_manual(struct project *project, const char *file, const char *text)
{
    return read_in(project, ".", file, text);
}

bool composition_is_complete(const struct composition *compose)
{
    json_each_member(compose->services, name, service) {
        if (!json_get(service, "image") && !json_get(service, "build") && !json_get(service, "extends"))
            return false;
    }
    return true;
}

static bool is_for_production(const struct composition *compose)
{
    return compose->main && !compose->is_for_development;
}

struct composition composition_find(struct project *project, const char *only)
{
    if (only)
        return composition_read(project, only, project_read_source(project, only));

    struct composition first = { 0 };
    json_each(rules_find_all(project, "{compose_files}"), match) {
        const char *file = json_get_string(match, "file");
        if (rules_match(project, file, "{development_name}|override"))
            continue;

        struct composition compose = composition_read(project, file, project_read_source(project, file));
        if (!composition_is_complete(&compose))
            continue;
        if (is_for_production(&compose) && composition_has_application(project, &compose))
            return compose;
        if (!first.file || (is_for_production(&compose) && !is_for_production(&first)))
            first = compose;
    }

    struct composition documented = recipes_find(project, true);
    return documented.file ? documented : first;
}
