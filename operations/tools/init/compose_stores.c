/* compose_stores.c - the stores of a Compose file become those of the node, or services with new passwords */
#include <string.h>

#include "operations/tools/init/carrier.h"

/* What two variables with the same password share. */
static const char *identity_of(struct project *project, const char *name, json_object *variable)
{
    const char *value = text_or_null(json_get_string(variable, "value"));
    const char *missing = json_get_string(variable, "missing");
    return value && !missing ? value : project_format(project, "$%s", missing ?: name);
}

/* The node's own database or cache serves an application that takes only its URL. name: that of web's variable. */
static bool provide_by_node(const struct carrier *carrier, const char *image, const char *name, const char *url)
{
    struct project *project = carrier->project;

    /* The node's URL has the longer scheme, which an application with a parser of its own may refuse. */
    bool takes_url = rules_match(project, url, "^postgresql://") ||
                     (rules_match(project, url, "^postgres://") && rules_hold(project, "{takes_any_scheme}"));

    if (!strcmp(name, "DATABASE_URL") && rules_match(project, image, "(^|/)postgres(:|$)") && takes_url) {
        project_set(project, NULL, "database", "postgresql");
        if (strstr(url, "sslmode=disable"))
            project_set(project, "environment", "PGSSLMODE", "disable");
    } else if (!strcmp(name, "REDIS_URL") && rules_match(project, image, "(^|/)(redis|valkey)(:|$)")) {
        project_set(project, NULL, "cache", "redis");
    } else {
        return false;
    }

    project_say(project, carrier->compose->file, "the node provides %s instead of the image %s", name, image);
    json_object_object_del(carrier->web->variables, name);
    return true;
}

/* Whether the node's store would lack something: the script that prepares it, or a client other than web. */
static bool needs_own_image(const struct carrier *carrier, const struct carried *store)
{
    array_each(carrier->services, carrier->count, client) {
        if (client != carrier->web && carried_is_client(client) &&
            json_count(carrier_find_references(carrier, client, store->name)))
            return true;
    }
    return strstr(json_object_get_string(json_get(store->from, "volumes")) ?: "", "initdb");
}

static bool replace_by_node(const struct carrier *carrier, const struct carried *store, json_object *references)
{
    struct project *project = carrier->project;
    const char *name = json_count(references) == 1 ? json_string_at(references, 0) : "";
    const char *url = json_get_string(json_get(carrier->web->variables, name), "value");

    /* Where Compose shows no way to a store, the code may. */
    const char *usual = rules_match(project, store->image, "{postgres_image}") ? "DATABASE_URL" : "REDIS_URL";
    if (!json_count(references) && json_get(project->names, usual)) {
        name = usual;
        url = "postgresql://";
    }
    return !needs_own_image(carrier, store) && provide_by_node(carrier, store->image, name, url);
}

/* Of a file of variables that all services share, those that begin as the image's name does. */
static bool is_for_image(struct project *project, const char *name, const char *image)
{
    const char *prefix = project_format(project, "%.*s", (int)strcspn(name, "_"), name);
    if (strstr(name, "_URL"))
        return false;
    if (!strcmp(prefix, "POSTGRES"))
        return rules_match(project, image, "{postgres_image}");
    if (!strcmp(prefix, "MYSQL"))
        return rules_match(project, image, "mysql|mariadb");
    return strlen(prefix) > 3 && strcmp(prefix, "REDIS") && strcasestr(image, prefix);
}

/* Returns the name of the secret that the application logs in with, or NULL. secrets: gets {identity: its name}. */
static const char *carry_store_variables(const struct carrier *carrier, const struct carried *store,
                                         json_object *secrets)
{
    struct project *project = carrier->project;
    const char *image = store->image;
    const char *label = store->label;
    json_object *variables = store->variables;
    const char *login = NULL;

    /* The image refuses to start with both this variable and the password that it gets here. */
    json_object_object_del(variables, "POSTGRES_PASSWORD_FILE");
    if (rules_match(project, image, "{postgres_image}") && !json_get(variables, "POSTGRES_HOST_AUTH_METHOD") &&
        !json_get(variables, "POSTGRES_PASSWORD"))
        project->no_memory |= json_set_new(variables, "POSTGRES_PASSWORD", json_build(JSON_TEXT("value", ""))) != 0;

    json_each_member(variables, name, variable) {
        const char *value = json_get_string(variable, "value");
        bool is_secret =
            variables_sounds_secret(project, name) && !rules_match(project, value, "^(yes|no|true|false)$");
        if (!*value && json_get(variable, "missing") && rules_match(project, name, "_(USER|USERNAME|DB|DATABASE)$"))
            topics_add(
                project, TOPIC_REQUIRED, carrier->compose->file, name,
                project_format(project, "needed by the service %s; the application must use the same value", label));
        if ((json_get(variable, "is_example") && !is_for_image(project, name, image)) || (!is_secret && !*value))
            continue;

        value = project_escape(project, value);
        if (is_secret) {
            const char *identity = identity_of(project, name, variable);
            bool is_root = strstr(name, "ROOT");
            const char *secret = project_format(project, "%s-%s", label, is_root ? "root" : "password");
            if (!is_root || !json_get(secrets, identity))
                project->no_memory |= json_set_string(secrets, identity, secret) != 0;
            if (!is_root || !login)
                login = secret;
            value = project_format(project, "secret:%s", secret);
        }
        carrier_settle(carrier, store, name, value);
    }
    return login;
}

/* Puts the secret, if there is one, in place of the value of "password=". */
static const char *replace_password(struct project *project, const char *text, const char *secret)
{
    const char *password = strcasestr(text, "password=");
    if (!password || !secret)
        return text;

    password += strlen("password=");
    return project_format(project, "%.*s%%{secret:%s}%s", (int)(password - text), text, secret,
                          password + strcspn(password, "; &"));
}

/* With the host's new name, and the secret in place of a URL's password. A password that the store's command has stays.
 */
static const char *redirect(struct project *project, const char *value, const struct carried *store, const char *secret)
{
    const char *host = store->name;
    const char *command = json_object_get_string(json_get(store->to, "command")) ?: "";
    value = project_escape(project, value);
    const char *scheme_end = strstr(value, "://");
    const char *login = scheme_end ? scheme_end + strlen("://") : value;
    const char *sign = strrchr(login, '@');
    const char *found = carrier_find_host(sign ?: login, host);
    if (!found)
        return value;

    const char *rest = project_format(project, "%s%s", store->label, found + strlen(host));
    if (!sign)
        return replace_password(project, project_format(project, "%.*s%s", (int)(found - value), value, rest), secret);

    rest = replace_password(project, rest, secret);
    int user_end = (int)(login - value + strcspn(login, ":@"));
    const char *own = project_format(project, "%.*s", (int)(sign - value) - user_end, value + user_end);
    own = *own && strstr(command, own + 1) ? own : "";
    if (!secret)
        return project_format(project, "%.*s%s%s%s", user_end, value, own, *own || *login != ':' ? "@" : "", rest);
    if (text_begins_with(login, "root:"))
        secret = project_format(project, "%s-root", store->label);
    return project_format(project, "%.*s:%%{secret:%s:url}@%s", user_end, value, secret, rest);
}

/* Gives the store's new secrets to the client's variables that had its passwords, or have none yet. Equal examples do
 * not make two passwords one, so the variable's name has to tie it to the store as well. */
static void share_secrets(const struct carrier *carrier, const struct carried *client, const struct carried *store,
                          json_object *secrets, const char *login)
{
    struct project *project = carrier->project;
    json_object *references = carrier_find_references(carrier, client, store->name);
    json_each_member(client->variables, key, variable) {
        const char *secret = json_get_string(secrets, identity_of(project, key, variable));
        bool is_missing = json_get(variable, "missing");
        bool is_tied =
            json_get(json_get(store->to, "environment"), key) || carrier_is_for_server(project, key, store, references);
        if (!secret && is_missing && is_tied && rules_match(project, key, "_PASS(WORD)?$") && !strstr(key, "ROOT"))
            secret = login;

        if (secret && variables_sounds_secret(project, key) && (is_missing || is_tied))
            carrier_settle(carrier, client, key, project_format(project, "secret:%s", secret));
    }
}

static void connect_client(const struct carrier *carrier, const struct carried *client, const struct carried *store,
                           json_object *secrets, const char *login)
{
    share_secrets(carrier, client, store, secrets, login);
    json_each_string(carrier_find_references(carrier, client, store->name), key) {
        const char *value = json_get_string(json_get(client->variables, key), "value");
        carrier_settle(carrier, client, key, redirect(carrier->project, value, store, login));
    }
}

/* Only the application reaches a store, so it can do without a password that its command would show. */
static void carry_store_command(const struct carrier *carrier, const struct carried *store)
{
    struct project *project = carrier->project;
    json_object *command = json_get(store->from, "command");
    if (!strstr(carrier_text(carrier, command), "requirepass")) {
        carry_command(carrier, store);
        return;
    }

    json_object *words =
        json_get_string(store->from, "command") ? syntax_words(project, json_object_get_string(command)) : command;
    json_object *rest = project_new_array(project);
    bool is_password = false;
    json_each_string(words, word) {
        bool is_option = text_equals(word, "--requirepass");
        project->no_memory |= word && !is_option && !is_password && json_add_string(rest, word);
        is_password = is_option;
    }

    if (json_count(rest) == json_count(words))
        project_ask(project, carrier->compose->file,
                    "the command of %s is left out, because it contains a password; if its other options are needed, "
                    "give the service that command without the password",
                    store->name);
    else if (json_count(rest) && !json_set(store->from, "command", json_ref(rest)))
        carry_command(carrier, store);
}

static void ask_for_connection(const struct carrier *carrier, const struct carried *store)
{
    struct project *project = carrier->project;
    const char *setting =
        project_format(project, "{shipped_settings} ~ (//|\\$\\{\\w+:-?)%s(:[0-9]+)?[}/]", store->label);

    if (rules_match(project, store->image, "{database_image}") && json_get(project->names, "DB_HOST"))
        carrier_settle(carrier, carrier->web, "DB_HOST", store->label);
    else if (!rules_hold(project, setting))
        project_ask(project, carrier->compose->file,
                    "no environment variable refers to the service %s; make sure that the application connects "
                    "to that service at the host name %s",
                    store->name, store->label);
}

static void carry_store(const struct carrier *carrier, const struct carried *store)
{
    struct project *project = carrier->project;
    carry_store_command(carrier, store);

    json_object *secrets = project_new_object(project);
    const char *login = carry_store_variables(carrier, store, secrets);
    carry_mounts(carrier, store);
    carrier_ask_for_rest(carrier, store);

    bool serves_web = json_count(carrier_find_references(carrier, carrier->web, store->name));
    bool has_client = false;
    array_each(carrier->services, carrier->count, client) {
        if (!carried_is_client(client))
            continue;
        has_client |= json_count(carrier_find_references(carrier, client, store->name)) > 0;
        connect_client(carrier, client, store, secrets, login);
    }

    image_add_process(project, store->label, store->to);
    project_say(project, carrier->compose->file, "%s runs alongside the application, from the image %s", store->label,
                store->image);
    if (rules_match(project, store->image, "{database_image}") && (serves_web || !has_client)) {
        project_state(project, "database_service", store->label);
        project_state(project, "database_secret", login);
    }
    if (!has_client)
        ask_for_connection(carrier, store);
}

/* Whether a variable belongs to those that lead to a store. */
static bool concerns_store(struct project *project, const char *key, const char *image, json_object *references)
{
    json_each_string(references, reference) {
        const char *end = strrchr(reference, '_');
        if (end && !strncmp(key, reference, (size_t)(end - reference) + 1))
            return true;
    }
    return rules_match(project, image, "{database_image}") &&
           rules_match(project, key, "^PG|(^|_)(DB|DATABASE|POSTGRES|MYSQL)_");
}

/* Values that are copied, although what they depend on may be missing. store: NULL if the node provides it. */
static void ask_for_premises(const struct carrier *carrier, const char *store, const char *image,
                             json_object *references)
{
    struct project *project = carrier->project;
    json_each_member(carrier->web->variables, key, variable) {
        if (json_get(variable, "is_example") || !concerns_store(project, key, image, references))
            continue;

        const char *line = project_format(project, "%s=%s", key, json_get_string_or(variable, "value", ""));
        const char *premise = NULL;
        if (rules_match(project, line, "{tls_setting}"))
            premise = project_format(project, "TLS at %s, with a certificate that the application trusts",
                                     store ?: "the node's store");
        else if (store && rules_match(project, line, "^\\w*BUCKET(_NAME)?=."))
            premise = project_format(project, "a bucket in %s, which init does not create", store);
        else if (!store && rules_match(project, key, "{database_part}") && !json_says(variable, "value", "app"))
            premise = "a database role or name other than app; the node only provides the role and database named "
                      "app";

        if (premise)
            topics_add(project, TOPIC_STORE, carrier->compose->file, key, premise);
    }
}

void carrier_provide_store(const struct carrier *carrier, struct carried *store)
{
    json_object *references = carrier_find_references(carrier, carrier->web, store->name);
    bool is_replaced = replace_by_node(carrier, store, references);
    ask_for_premises(carrier, is_replaced ? NULL : store->label, store->image, references);

    if (is_replaced)
        store->role = ROLE_OMITTED;
    else
        carry_store(carrier, store);
}

static bool leads_to_service(const struct carrier *carrier, const char *variable)
{
    array_each(carrier->services, carrier->count, service) {
        if (service->role != ROLE_OMITTED &&
            json_has_string(carrier_find_references(carrier, carrier->web, service->label), variable))
            return true;
    }
    return false;
}

void carrier_provide_outside_stores(const struct carrier *carrier)
{
    struct project *project = carrier->project;
    const char *all = json_object_get_string(json_get(carrier->web->from, "environment"));
    if (rules_match(project, all, "[=:\" ]sqlite3?\""))
        return; /* the variables for a server are then not in use */

    json_each_member(carrier->web->variables, name, variable) {
        const char *value = json_get_string(variable, "value");
        const char *line = project_format(project, "%s=%s", name, value);
        if (rules_match(project, line, "{database_type}") && !rules_hold(project, "$database $database_service"))
            topics_add(project, TOPIC_SERVER, json_get_string(variable, "file"), name, NULL);
        if (json_get(variable, "is_example") || !rules_match(project, line, "{store_setting}|{store_host}") ||
            leads_to_service(carrier, name))
            continue;

        if (!provide_by_node(carrier, text_begins_with(value, "postgres") ? "postgres" : "redis", name, value))
            topics_add(project, TOPIC_SERVER, carrier->compose->file, name, NULL);
    }
}
