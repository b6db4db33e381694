/* compose_workload.c - adds the services of a Compose file to the workload, with their commands, see carrier.h */
#include <string.h>

#include "operations/tools/init/carrier.h"

const char *carrier_text(const struct carrier *carrier, json_object *value)
{
    return composition_text(carrier->project, carrier->compose, value);
}

const char *carrier_label(struct project *project, const char *name)
{
    char label[48];
    size_t length = 0;
    name += strspn(name, "./~_-");
    for (; name[length] && length < sizeof label; length++) {
        bool is_letter = name[length] != '_' && strchr(WORD_CHARACTERS, name[length]);
        label[length] = is_letter ? name[length] | ('a' - 'A') : '-';
    }
    return project_format(project, "%.*s", (int)length, label);
}

/* ---- Commands and other keys ---- */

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

void carry_command(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    json_object *from = service->from;
    json_object *to = service->to;
    json_object *command = json_get(from, "command");
    const char *text = carrier_text(carrier, command);

    const char *missing = NULL;
    syntax_substitute(project, command ? json_object_get_string(command) : "", carrier->compose->values, &missing);
    if (missing)
        project_ask(project, carrier->compose->file,
                    "the command of the service %s uses %s, which has no value; complete the command", service->label,
                    missing);
    if (rules_match(project, json_object_get_string(command), "{secret_variable}") ||
        rules_match(project, text, "{secret_argument}"))
        project_ask(project, carrier->compose->file,
                    "the command of the service %s contains a password; make the command read it from a variable",
                    service->label);

    if (json_get(from, "entrypoint"))
        project->no_memory |= json_set(to, "entrypoint", words_of(carrier, json_get(from, "entrypoint"))) != 0;
    if (json_get_string(from, "command") && rules_match(project, text, "^[[:alnum:] _./:=,-]+$") && !strchr(text, '\n'))
        project->no_memory |= json_set_string(to, "command", text) != 0;
    else if (*text)
        project->no_memory |= json_set(to, "command", words_of(carrier, command)) != 0;

    const char *folder = carrier_text(carrier, json_get(from, "working_dir"));
    if (rules_match(project, folder, "^/{path}$"))
        project->no_memory |= json_set_string(to, "working_dir", folder) != 0;

    /* Any other user only matches the owner of a directory on the authors' host. */
    if (rules_match(project, carrier_text(carrier, json_get(from, "user")), "^(root|0)(:(root|0))?$"))
        project->no_memory |= json_set_string(to, "image_user", "root") != 0;
}

static void ask_for_keys(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    json_each_member(service->from, key, value) {
        /* After `cap_drop: [ALL]`, `cap_add` may only restore what a container has by default. */
        bool restores =
            !strcmp(key, "cap_add") && rules_match(project, carrier_text(carrier, value), "{default_capabilities}");
        bool is_bridged = !strcmp(key, "network_mode") && json_says(service->from, key, "bridge");
        if (restores || is_bridged || rules_match(project, key, "{settled_key}") ||
            !rules_match(project, key, "^[[:alpha:]_-]+$") || text_begins_with(key, "x-"))
            continue;

        project_ask(project, carrier->compose->file,
                    "the key `%s` of %s is not imported; check whether the service works without it", key,
                    service->name);
    }
}

void carrier_ask_for_rest(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    const struct composition *compose = carrier->compose;
    ask_for_keys(carrier, service);

    const char *written = json_object_get_string(json_get(service->from, "environment")) ?: "";
    if (json_get(service->from, "secrets") && !strstr(written, "_FILE"))
        project_ask(project, compose->file,
                    "the key `secrets` of the service %s is not imported; pass each secret to the service in a "
                    "variable with the value \"secret:NAME\"",
                    service->name);

    const char *file = composition_env_file(project, compose, service->from);
    bool is_of_web = text_equals(file, composition_env_file(project, compose, carrier->web->from));
    bool is_read = compose->example && (is_of_web || !strcmp(syntax_last_name(file ?: ""), ".env"));
    if (file && json_get(service->from, "env_file") &&
        (!is_read || json_count(json_get(service->from, "env_file")) > 1))
        project_ask(project, compose->file,
                    "the key `env_file` of the service %s is not read; add the variables from %s to the "
                    "service's `environment`",
                    service->name, file);
}

static void carry_arguments(const struct carrier *carrier)
{
    struct project *project = carrier->project;
    json_object *arguments = composition_variables(project, json_get(carrier->web->from, "build"), "args");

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

/* ---- Services ---- */

static void ask_for_visitors(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    if (carried_is_behind_proxy(carrier, service))
        project_ask(project, carrier->compose->file,
                    "the project's proxy forwards some requests to %s, but the node's gateway forwards only to the "
                    "service `web`; if visitors need %s, rename `web`, and add that proxy to `services` as `web`",
                    service->name, service->name);

    json_object *ports = composition_ports(project, carrier->compose, service->from);
    json_each_string(json_get(service->from, "ports") ? ports : NULL, port)
        topics_add(project, TOPIC_PORT, carrier->compose->file,
                   project_format(project, "%s of the service %s", port, service->label), NULL);
}

/* An image may have another service's name built in, which no variable then corrects. */
static void ask_for_names(const struct carrier *carrier, const struct carried *service)
{
    array_each(carrier->services, carrier->count, other) {
        bool is_renamed = carried_is_client(other) && strcmp(other->name, other->label);
        bool is_told = json_count(carrier_find_references(carrier, service, other->label)) ||
                       json_count(carrier_find_references(carrier, carrier->web, other->label));
        bool differs = service->role == ROLE_COMPANION || other->role == ROLE_COMPANION;
        if (is_renamed && differs && !is_told && carried_depends_on(service, other->name))
            project_ask(carrier->project, carrier->compose->file,
                        "%s is renamed to %s; if %s connects to that service by name, give it the new name",
                        other->name, other->label, service->label);
    }
}

static void carry_release(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    json_object *command = json_get(service->to, "command");
    bool needs_more = json_object_object_length(service->to) > 1;

    if (!command || needs_more || json_get(project->workload, "release")) {
        project_ask(project, file,
                    "%s runs once before the other services, and is left out; if that step is needed, add its command "
                    "to `release`",
                    service->name);
        return;
    }

    json_each_member(service->variables, name, variable)
        topics_add(project, TOPIC_OPTION, file, project_format(project, "%s of the service %s", name, service->label),
                   NULL);

    project->no_memory |= json_set(project->workload, "release", json_ref(command)) != 0;
    project_say(project, file, "the command of %s is used as `release`, which runs before each new version starts",
                service->name);
}

static void carry_client(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    json_object *to = service->to;
    carry_mounts(carrier, service);
    carry_command(carrier, service);
    carrier_ask_for_rest(carrier, service);
    ask_for_names(carrier, service);
    if (service->role == ROLE_PROCESS && carried_runs_once(carrier, service)) {
        carry_release(carrier, service);
        return;
    }

    if (service->role == ROLE_COMPANION && !json_get(service->from, "env_file"))
        project->no_memory |=
            json_set(project->declared->companions, service->label, json_ref(service->inherited)) != 0;

    if (service->role != ROLE_WEB) {
        carry_variables(carrier, service);
        ask_for_visitors(carrier, service);
    }

    if (service->role == ROLE_COMPANION)
        project_say(project, file, "%s runs alongside the application, from the image %s", service->label,
                    service->image);
    else if (service->role == ROLE_PROCESS)
        project_say(project, file, "%s is imported as a service that uses the same image as the application",
                    service->label);
    else if (!json_first_entry(to))
        return;

    if (service->role != ROLE_COMPANION && !json_get(to, "command") && !json_get(to, "entrypoint"))
        project->no_memory |= json_set_string(to, "command", "CMD") != 0;
    image_add_process(project, service->label, to);
}

void carry_compose(struct project *project, const struct declared *declared)
{
    struct carrier carrier = { project, &declared->compose, .sources = project_new_object(project),
                               .kept = project_new_object(project), .volumes = project_new_object(project) };
    carrier_assign_roles(&carrier);
    carrier_index_mounts(&carrier);
    carry_arguments(&carrier);

    array_each(carrier.services, carrier.count, service) {
        if (service->role == ROLE_STORE)
            carrier_provide_store(&carrier, service);
    }
    carrier_provide_outside_stores(&carrier);
    carrier_share_keys(&carrier);

    carry_client(&carrier, carrier.web);
    array_each(carrier.services, carrier.count, service) {
        if (service != carrier.web && carried_is_client(service))
            carry_client(&carrier, service);
    }

    json_each_member(carrier.web->variables, name, variable)
        variables_note_declared(project, name, variable);
}
