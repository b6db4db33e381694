/* compose_workload.c - the volumes, variables and processes of a Compose file become those of the workload */
#include <string.h>

#include "operations/tools/init/carrier.h"
#include "operations/tools/init/inventory.h"

const char *carrier_text(const struct carrier *carrier, json_object *value)
{
    return composition_text(carrier->project, carrier->compose, value);
}

const char *carrier_label(struct project *project, const char *name)
{
    char label[48];
    size_t length = 0;
    for (; name[length] && length < sizeof label; length++) {
        bool is_letter = name[length] != '_' && strchr(WORD_CHARACTERS, name[length]);
        label[length] = is_letter ? name[length] | ('a' - 'A') : '-';
    }
    return project_format(project, "%.*s", (int)length, label);
}

/* ---- Variables ---- */

json_object *carrier_read_variables(const struct carrier *carrier, json_object *service)
{
    struct project *project = carrier->project;
    const struct composition *compose = carrier->compose;
    json_object *variables = project_new_object(project);

    json_each_member(json_get(service, "env_file") && compose->example ? compose->values : NULL, key, example)
        project->no_memory |= json_set_new(variables, key,
                                           json_build(JSON_REF("value", example), JSON_TEXT("file", compose->example),
                                                      JSON_BOOL("is_example", true))) != 0;

    json_object *written = composition_variables(project, service, "environment");
    json_each_member(written, name, value) {
        const char *text = json_object_get_string(value);
        const char *missing = NULL;
        const char *result = syntax_substitute(project, text, compose->values, &missing);
        bool is_required = rules_match(project, text, "\\$\\{\\w+:?\\?");

        /* By convention NAME_FILE is another way to give NAME. */
        if (text_begins_with(result, "/run/secrets/") && rules_match(project, name, "._FILE$")) {
            name = project_format(project, "%.*s", (int)(strlen(name) - strlen("_FILE")), name);
            missing = result;
            result = "";
        }

        project->no_memory |= json_set_new(variables, name,
                                           json_build(JSON_TEXT("value", result), JSON_TEXT("file", compose->file),
                                                      JSON_OPTIONAL_TEXT("missing", missing),
                                                      JSON_BOOL("is_required", is_required))) != 0;
    }
    return variables;
}

static bool names_host(struct project *project, const char *name, const char *value, const char *host)
{
    if (!strcmp(value, host))
        return rules_match(project, name, "HOST|SERVER|ADDR|URL|ENDPOINT|SEEDS");
    return rules_match(project, host, "^[[:alnum:]_.-]+$") &&
           rules_match(project, value, project_format(project, "(^|//|@|(host|server)=)%s(:[0-9]*)?([/;?, ]|$)", host));
}

/* The names of the application's variables that lead to a service. */
static json_object *find_references(const struct carrier *carrier, const char *host)
{
    struct project *project = carrier->project;
    json_object *names = project_new_array(project);
    json_each_member(carrier->variables, name, variable)
        project->no_memory |=
            names_host(project, name, json_get_string(variable, "value"), host) && json_add_string(names, name);
    return names;
}

/* The main service becomes `web`. Its name is often the project's, and so also occurs in values that are no address. */
static bool names_own_host(struct project *project, const char *name, const char *value, const char *main)
{
    return rules_match(project, name, "(^|_)(HOST|ADDR|ADDRESS|URLS?|ENDPOINT)$") &&
           names_host(project, name, value, main);
}

const char *carrier_find_host(const char *value, const char *host)
{
    for (const char *at = value; (at = strstr(at, host)); at++) {
        const char *end = at + strlen(host);
        bool is_whole = (at == value || strchr("/@=", at[-1])) && strchr(":/;?, ", *end);
        if (is_whole && end[strcspn(end, "@/, ")] != '@')
            return at;
    }
    return NULL;
}

static const char *replace_host(struct project *project, const char *value, const char *host, const char *replacement)
{
    const char *at = carrier_find_host(value, host);
    return at ? project_format(project, "%.*s%s%s", (int)(at - value), value, replacement, at + strlen(host)) : value;
}

typedef bool host_test(struct project *project, const char *name, const char *value, const char *host);

/* A service has only one name on the node, so that name replaces any other by which variables lead to the service. */
static void rename_host(const struct carrier *carrier, const char *host, const char *new_name, host_test *names)
{
    struct project *project = carrier->project;
    json_each_member(*host ? carrier->variables : NULL, name, variable) {
        const char *value = json_get_string(variable, "value");
        if (names(project, name, value, host))
            project->no_memory |= json_set_string(variable, "value", replace_host(project, value, host, new_name)) != 0;
    }
}

/* ---- Volumes and commands ---- */

bool carry_bound_files(const struct carrier *carrier, json_object *mount, json_object *to)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    const char *source = json_get_string(mount, "source");
    const char *target = json_get_string(mount, "target");
    bool is_read_only = json_get_bool(mount, "is_read_only", false);
    bool is_shipped = *source && *source != '/' && strcmp(source, "..") && declared_exists(project, source);

    if (!strcmp(source, ".") || rules_match(project, target, "^/etc/(localtime|timezone)$"))
        return true;
    if (is_shipped && (is_read_only || project_has(project, source) || strstr(target, "initdb"))) {
        project->no_memory |= json_add_format(json_ensure_array(to, "volumes"), "%%p/%s:%s",
                                              project_escape(project, source), target) != 0;
        project_state(project, "mounts_files", "yes");
        if (project_has(project, source) && to == project->workload) {
            topics_add(project, TOPIC_TAKEN, file, source, "mounted as it is");
            inventory_add_mounted(project, source);
        }
        return true;
    }
    if (*source && (is_read_only || image_mounts_file(project, target))) {
        topics_add(project, TOPIC_FILE, file, target, project_format(project, "from %s", source));
        return true;
    }

    /* A kept directory starts with the image's files, not with those that Compose would mount. */
    if (is_shipped && rules_match(project, source, "^{path}$") &&
        rules_hold(project, project_format(project, "%s/**.@(y?(a)ml|json|toml|conf|ini)", source)))
        topics_add(project, TOPIC_FILE, file, target, project_format(project, "the settings in %s", source));
    return false;
}

static json_object *words_of(const struct carrier *carrier, json_object *command)
{
    struct project *project = carrier->project;
    bool is_text = json_object_is_type(command, json_type_string);
    json_object *words = json_object_new_array();
    json_each_string(is_text ? syntax_words(project, json_object_get_string(command)) : command, word) {
        const char *text = syntax_substitute(project, word ?: "", carrier->compose->values, NULL);
        project->no_memory |= json_add_string(words, project_escape(project, text)) != 0;
    }
    return words;
}

void carry_command(const struct carrier *carrier, json_object *from, json_object *to)
{
    struct project *project = carrier->project;
    json_object *command = json_get(from, "command");
    const char *text = carrier_text(carrier, command);

    const char *missing = NULL;
    syntax_substitute(project, command ? json_object_get_string(command) : "", carrier->compose->values, &missing);
    if (missing)
        project_ask(project, carrier->compose->file,
                    "a command in `services` uses %s, which has no value; complete the command", missing);
    if (rules_match(project, text, "://[^/ ]*:[^/ ]*@|--passw"))
        project_ask(project, carrier->compose->file,
                    "a command in `services` contains a password; make the command read it from a "
                    "variable");
    if (json_get(from, "entrypoint"))
        project->no_memory |= json_set(to, "entrypoint", words_of(carrier, json_get(from, "entrypoint"))) != 0;
    if (json_get_string(from, "command") && rules_match(project, text, "^[[:alnum:] _./:=,-]+$") && !strchr(text, '\n'))
        project->no_memory |= json_set_string(to, "command", text) != 0;
    else if (*text)
        project->no_memory |= json_set(to, "command", words_of(carrier, command)) != 0;
}

void carrier_ask_for_rest(const struct carrier *carrier, const char *name, json_object *service)
{
    static const char *const keys[] = { "extends", "configs", "privileged", "cap_add", "devices", NULL };
    struct project *project = carrier->project;
    const struct composition *compose = carrier->compose;

    for (const char *const *key = keys; *key; key++) {
        if (json_get(service, *key))
            project_ask(project, compose->file,
                        "the key `%s` of %s is not imported; check whether the service works without it", *key, name);
    }

    const char *written = json_object_get_string(json_get(service, "environment")) ?: "";
    if (json_get(service, "secrets") && !strstr(written, "_FILE"))
        project_ask(project, compose->file,
                    "the key `secrets` of the service %s is not imported; pass each secret to the service in a "
                    "variable with the value \"secret:NAME\"",
                    name);

    const char *file = composition_env_file(project, compose, service);
    if (file && (!compose->example || json_count(json_get(service, "env_file")) > 1))
        project_ask(project, compose->file,
                    "the key `env_file` of the service %s is not read; add the variables from %s to the "
                    "service's `environment`",
                    name, file);
}

/* ---- Services of other images ---- */

static bool depends_on(json_object *service, const char *name)
{
    json_object *others = json_get(service, "depends_on") ?: json_get(service, "links");
    return json_get(others, name) || json_has_string(others, name);
}

static bool shares_files(const struct carrier *carrier, json_object *service)
{
    const struct composition *compose = carrier->compose;
    json_object *own = composition_mounts(carrier->project, compose, json_get(compose->services, compose->main));
    json_each(composition_mounts(carrier->project, compose, service), mount) {
        if (json_find(own, "name", json_get_string(mount, "name")))
            return true;
    }
    return json_get(service, "volumes_from");
}

static void carry_other(const struct carrier *carrier, const char *name, json_object *service)
{
    struct project *project = carrier->project;
    const struct composition *compose = carrier->compose;
    const char *image = composition_image(project, compose, service);
    rename_host(carrier, carrier_text(carrier, json_get(service, "container_name")), name, names_host);
    rename_host(carrier, carrier_text(carrier, json_get(service, "hostname")), name, names_host);
    json_object *references = find_references(carrier, name);
    bool is_needed = json_count(references) || depends_on(json_get(compose->services, compose->main), name) ||
                     rules_match(project, image, "{store_image}");

    if (rules_match(project, image, "{proxy_image}") && shares_files(carrier, service))
        project_ask(project, compose->file,
                    "%s is left out, but it served files of the application; make sure that the application "
                    "serves these files, or add %s to `services` under the name `web`",
                    name, name);
    else if (rules_match(project, image, "{proxy_image}"))
        project_say(project, compose->file, "%s is left out; the node's gateway replaces it", name);
    else if (rules_match(project, image, "{tool_image}") ||
             (!is_needed && rules_match(project, name, "{development_name}")) ||
             (!is_needed && rules_match(project, image, "{monitoring_image}")) ||
             (json_get(service, "profiles") && !json_count(references)))
        project_say(project, compose->file, "%s is left out, because it is a tool or an optional service", name);
    else if (json_get(service, "build") || !*image)
        project_ask(project, compose->file,
                    "%s is not deployed, because it has its own build; build and push its image, and add it to "
                    "`services`",
                    name);
    else if (!is_needed)
        project_ask(project, compose->file,
                    "%s is not deployed; if it is needed, add it to `services` with `image: %s`", name, image);
    else
        carrier_provide_store(carrier, name, service, references);

    json_each_string(rules_match(project, image, "{proxy_image}") ? composition_ports(project, compose, service) : NULL,
                     port) {
        if (!rules_match(project, port, "^(80|443|8080|8443)$"))
            topics_add(project, TOPIC_PORT, compose->file, port, project_format(project, "of the proxy %s", name));
    }

    if (rules_match(project, image, "{tool_image}")) {
        json_each_string(references, key) {
            project_ask(project, compose->file,
                        "the variable %s pointed to %s, a development tool that is not deployed; set the variable to "
                        "a real server",
                        key, name);
            json_object_object_del(carrier->variables, key);
        }
    }
}

/* ---- The application ---- */

/* One that has ended before the others start. */
static bool runs_once(const struct carrier *carrier, const char *name)
{
    json_each_member(carrier->compose->services, other, service) {
        if (json_says(json_get(json_get(service, "depends_on"), name), "condition", "service_completed_successfully"))
            return true;
    }
    return rules_match(carrier->project, name, "migrat|prestart|(^|[-_])(init|setup)$");
}

static void carry_own_variables(const struct carrier *carrier, const char *name, json_object *from, json_object *to)
{
    struct project *project = carrier->project;
    json_object *shared =
        composition_variables(project, json_get(carrier->compose->services, carrier->compose->main), "environment");
    json_object *own = composition_variables(project, from, "environment");

    json_each_member(own, key, value) {
        const char *text = carrier_text(carrier, value);
        if (json_equal(value, json_get(shared, key)) || !*text)
            continue;
        if (names_own_host(project, key, text, carrier->compose->main))
            text = replace_host(project, text, carrier->compose->main, "web");

        if (variables_sounds_secret(project, key) || strchr(text, '@'))
            project_ask(project, carrier->compose->file,
                        "the Compose service %s has its own value for the variable %s, which may be secret and is "
                        "not imported; add the variable to that service",
                        name, key);
        else
            project->no_memory |=
                json_set_string(json_ensure_object(to, "environment"), key, project_escape(project, text)) != 0;
    }
}

static void carry_arguments(const struct carrier *carrier, json_object *service)
{
    struct project *project = carrier->project;
    json_object *arguments = composition_variables(project, json_get(service, "build"), "args");

    json_each_member(rules_hold(project, "$image_is_built") ? arguments : NULL, name, value) {
        const char *text = carrier_text(carrier, value);
        if (!*text || variables_sounds_secret(project, name))
            continue;
        if (rules_match(project, text, "{placeholder}"))
            project_ask(project, carrier->compose->file,
                        "%s in `build.environment` has an example value; replace it with the real value", name);

        const char *dockerfile = project->declared->dockerfile.file;
        if (json_get_string(project->workload, "build"))
            project->no_memory |=
                json_set_new(project->workload, "build", json_build(JSON_TEXT("dockerfile", dockerfile))) != 0;
        json_object *variables = json_ensure_object(json_get(project->workload, "build"), "environment");
        project->no_memory |= json_set_string(variables, name, project_escape(project, text)) != 0;
    }
}

static void carry_process(const struct carrier *carrier, const char *name, json_object *from)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    bool is_main = !strcmp(name, carrier->compose->main);
    json_object *to = project_new_object(project);

    json_each(composition_mounts(project, carrier->compose, from), mount) {
        if (!carry_bound_files(carrier, mount, is_main ? project->workload : to))
            image_keep(project, file, json_get_string(mount, "target"));
    }
    carry_command(carrier, from, to);
    carrier_ask_for_rest(carrier, name, from);

    if (!is_main && runs_once(carrier, name)) {
        json_object *command = json_get(to, "command");
        if (!command || json_get(to, "entrypoint") || json_get(project->workload, "release")) {
            project_ask(project, file,
                        "%s runs once before the other services, and is left out; add its command to "
                        "`release`",
                        name);
            return;
        }
        project->no_memory |= json_set(project->workload, "release", json_ref(command)) != 0;
        project_say(project, file, "the command of %s is used as `release`, which runs before each new version starts",
                    name);
        return;
    }

    if (!is_main) {
        carry_own_variables(carrier, name, from, to);
        project_say(project, file, "%s is imported as a service that uses the same image as the application", name);
    }
    if (is_main && !json_first_entry(to))
        return;
    if (!json_get(to, "command") && !json_get(to, "entrypoint"))
        project->no_memory |= json_set_string(to, "command", "CMD") != 0;
    image_add_process(project, is_main ? "web" : carrier_label(project, name), to);
}

void carry_compose(struct project *project, const struct declared *declared)
{
    const struct composition *compose = &declared->compose;
    struct carrier carrier = { project, .compose = compose };
    carrier.variables = carrier_read_variables(&carrier, json_get(compose->services, compose->main));
    rename_host(&carrier, compose->main, "web", names_own_host);
    carry_arguments(&carrier, json_get(compose->services, compose->main));

    json_each_member(compose->services, name, service) {
        if (!composition_is_own(project, compose, service))
            carry_other(&carrier, name, service);
        else if (!json_get(service, "profiles"))
            carry_process(&carrier, name, service);
        else
            topics_add(project, TOPIC_COMMAND, compose->file, project_format(project, "the service %s", name), NULL);
    }

    json_each_member(carrier.variables, key, variable)
        variables_note_declared(project, key, variable);
}
