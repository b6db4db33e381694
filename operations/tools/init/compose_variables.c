/* compose_variables.c - the variables of a Compose file's services, and the hosts that connect these services
 */
#include <string.h>

#include "operations/tools/init/carrier.h"

/* ---- Reading ---- */

json_object *carrier_read_variables(const struct carrier *carrier, json_object *service)
{
    struct project *project = carrier->project;
    const struct composition *compose = carrier->compose;
    json_object *variables = project_new_object(project);
    bool gets_example = compose->example && composition_env_file(project, compose, service);

    json_each_member(gets_example ? compose->values : NULL, key, example)
        project->no_memory |=
            json_set_new(variables, key,
                         json_build(JSON_REF("value", example),
                                    JSON_TEXT("written", project_format(project, "${%s}", key)),
                                    JSON_TEXT("file", compose->example), JSON_BOOL("is_example", true))) != 0;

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

        project->no_memory |=
            json_set_new(variables, name,
                         json_build(JSON_TEXT("value", result), JSON_TEXT("written", text),
                                    JSON_TEXT("file", compose->file), JSON_OPTIONAL_TEXT("missing", missing),
                                    JSON_BOOL("is_required", is_required))) != 0;
    }
    return variables;
}

void carrier_drop_inherited(const struct carrier *carrier, const struct carried *service)
{
    json_each_member(service->variables, name, variable) {
        json_object *inherited = json_get(carrier->web->variables, name);
        bool is_same = json_equal(json_get(variable, "value"), json_get(inherited, "value")) &&
                       json_equal(json_get(variable, "missing"), json_get(inherited, "missing"));
        if (!is_same && !json_get(variable, "is_example"))
            continue;

        carrier->project->no_memory |= is_same && json_set_bool(service->inherited, name, true);
        json_object_object_del(service->variables, name);
    }
}

void carrier_settle(const struct carrier *carrier, const struct carried *service, const char *name, const char *value)
{
    if (service->role == ROLE_WEB)
        project_set(carrier->project, "environment", name, value);
    else
        carrier->project->no_memory |=
            json_set_string(json_ensure_object(service->to, "environment"), name, value) != 0;
    json_object_object_del(service->variables, name);
}

/* ---- Hosts ---- */

static bool names_host(struct project *project, const char *name, const char *value, const char *host)
{
    if (!strcmp(value, host))
        return rules_match(project, name, "HOST|SERVER|ADDR|URL|ENDPOINT|SEEDS");
    return rules_match(project, host, "^[[:alnum:]_.-]+$") &&
           rules_match(project, value, project_format(project, "(^|//|@|(host|server)=)%s(:[0-9]*)?([/;?, ]|$)", host));
}

json_object *carrier_find_references(const struct carrier *carrier, const struct carried *client, const char *host)
{
    struct project *project = carrier->project;
    json_object *names = project_new_array(project);
    json_each_member(client->variables, name, variable)
        project->no_memory |=
            names_host(project, name, json_get_string(variable, "value"), host) && json_add_string(names, name);
    return names;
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

void carrier_rename_host(const struct carrier *carrier, const struct carried *service, const char *host,
                         const char *new_name)
{
    struct project *project = carrier->project;
    array_each(carrier->services, *host ? carrier->count : 0, client) {
        json_each_string(carrier_find_references(carrier, client, host), name) {
            /* The name of web is often the project's, and so also occurs in values that are no address. */
            if (service->role == ROLE_WEB && !rules_match(project, name, "(^|_)(HOST|ADDR|ADDRESS|UR[LI]S?|ENDPOINT)$"))
                continue;

            json_object *variable = json_get(client->variables, name);
            const char *value = replace_host(project, json_get_string(variable, "value"), host, new_name);
            const char *written = replace_host(project, json_get_string(variable, "written"), host, new_name);
            project->no_memory |= json_fill(variable, JSON_TEXT("value", value), JSON_TEXT("written", written)) != 0;
        }
    }
}

bool carrier_is_for_server(struct project *project, const char *name, const struct carried *server,
                           json_object *references)
{
    if (strcasestr(name, server->name))
        return true;
    if (rules_match(project, server->image, "{database_image}") && rules_match(project, name, "{database_password}"))
        return true;

    /* DB_HOST leads to the server, so DB_PASSWORD is for it. */
    json_each_string(references, reference) {
        const char *end = strrchr(reference, '_');
        if (end && !strncmp(name, reference, (size_t)(end - reference) + 1) && !variables_is_own_key(project, name) &&
            !rules_match(project, name + (end - reference), "^_.*_"))
            return true;
    }
    return false;
}

/* ---- The remaining variables of other services than web ---- */

static void ask(const struct carrier *carrier, const struct carried *service, enum topic topic, const char *name)
{
    struct project *project = carrier->project;
    topics_add(project, topic, carrier->compose->file,
               project_format(project, "%s of the service %s", name, service->label), NULL);
}

static void carry_secret(const struct carrier *carrier, const struct carried *service, const char *name,
                         json_object *variable)
{
    struct project *project = carrier->project;
    bool is_own = variables_is_own_key(project, name) || rules_match(project, name, "{own_password}");
    bool has_value = *json_get_string(variable, "value");

    if (is_own && !variables_is_foreign_key(project, name)) {
        const char *secret = project_format(project, "%s-%s", service->label, name);
        project_say(project, carrier->compose->file, "%s of the service %s is the random secret %s", name,
                    service->label, secret);
        carrier_settle(carrier, service, name, project_format(project, "secret:%s", secret));
    } else if (has_value || json_get(variable, "missing")) {
        ask(carrier, service, TOPIC_OWN_KEY, name);
    }
}

static void carry_plain(const struct carrier *carrier, const struct carried *service, const char *name,
                        json_object *variable)
{
    struct project *project = carrier->project;
    const char *value = json_get_string(variable, "value");
    const char *line = project_format(project, "%s=%s", name, value);

    if (json_get(variable, "missing")) {
        ask(carrier, service, json_get_bool(variable, "is_required", false) ? TOPIC_REQUIRED : TOPIC_OPTION, name);
    } else if (rules_match(project, value, "://[^/]*:[^/]*@|{placeholder}|{random_text}") ||
               rules_match(project, line, "(AUTH|LOGIN|CREDENTIALS)=[^:]+:[^/]")) {
        ask(carrier, service, TOPIC_REQUIRED, name);
    } else if (!rules_match(project, line, "{development_setting}")) {
        if (rules_match(project, value, "localhost|127\\.0\\.0\\.1"))
            ask(carrier, service, TOPIC_TAKEN, name);
        carrier_settle(carrier, service, name, project_escape(project, value));
    }
}

void carry_variables(const struct carrier *carrier, const struct carried *service)
{
    json_each_member(service->variables, name, variable) {
        bool is_blank = json_says(variable, "value", "") && !json_get(variable, "missing");

        /* A blank keeps a value of web from this service. */
        if (is_blank && json_get(carrier->web->variables, name))
            carrier_settle(carrier, service, name, "");
        else if (is_blank)
            continue;
        else if (variables_sounds_secret(carrier->project, name))
            carry_secret(carrier, service, name, variable);
        else
            carry_plain(carrier, service, name, variable);
    }
}
