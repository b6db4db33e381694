/* compose_workload.c - the volumes, variables, processes and stores of a Compose file become those of the workload */
#include <string.h>

#include "operations/tools/init/inventory.h"

struct carrier {
    struct project *project;
    const struct composition *compose;
    json_object *variables; /* the application's {name: {"value", "file", "missing", "is_required"}} */
};

static const char *text_of(const struct carrier *carrier, json_object *value)
{
    return composition_text(carrier->project, carrier->compose, value);
}

/* As a service's or secret's name. */
static const char *label_of(struct project *project, const char *name)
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

static json_object *read_variables(const struct carrier *carrier, json_object *service)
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

/* What two variables with the same password share. */
static const char *identity_of(struct project *project, const char *name, json_object *variable)
{
    const char *value = text_or_null(json_get_string(variable, "value"));
    const char *missing = json_get_string(variable, "missing");
    return value && !missing ? value : project_format(project, "$%s", missing ?: name);
}

static bool names_host(struct project *project, const char *value, const char *host)
{
    return rules_match(project, host, "^[[:alnum:]_.-]+$") &&
           rules_match(project, value, project_format(project, "(^|//|@|(host|server)=)%s(:[0-9]*)?([/;?, ]|$)", host));
}

/* The names of the application's variables that lead to a service. */
static json_object *find_references(const struct carrier *carrier, const char *host)
{
    struct project *project = carrier->project;
    json_object *names = project_new_array(project);
    json_each_member(carrier->variables, name, variable) {
        const char *value = json_get_string(variable, "value");
        bool is_only_word = !strcmp(value, host) && !rules_match(project, name, "HOST|SERVER|ADDR|URL|ENDPOINT|SEEDS");
        project->no_memory |= names_host(project, value, host) && !is_only_word && json_add_string(names, name);
    }
    return names;
}

/* A service has only one name on the node, so that replaces another by which variables lead to it. */
static void use_service_name(const struct carrier *carrier, const char *name, const char *other)
{
    struct project *project = carrier->project;
    json_each_string(*other ? find_references(carrier, other) : NULL, key) {
        json_object *variable = json_get(carrier->variables, key);
        const char *value = json_get_string(variable, "value");
        const char *login = strrchr(value, '@') ?: strstr(value, "://") ?: value;
        const char *found = strstr(login, other);
        if (found)
            project->no_memory |= json_set_format(variable, "value", "%.*s%s%s", (int)(found - value), value, name,
                                                  found + strlen(other)) != 0;
    }
}

/* A value is final once it has specifiers. */
static void settle(const struct carrier *carrier, const char *name, const char *value)
{
    project_set(carrier->project, "environment", name, value);
    json_object_object_del(carrier->variables, name);
}

/* ---- Volumes and commands ---- */

/* Returns whether the mount needs no volume. */
static bool carry_bound_files(const struct carrier *carrier, json_object *mount, json_object *to)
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

static void carry_command(const struct carrier *carrier, json_object *from, json_object *to)
{
    struct project *project = carrier->project;
    json_object *command = json_get(from, "command");
    const char *text = text_of(carrier, command);

    const char *missing = NULL;
    syntax_substitute(project, command ? json_object_get_string(command) : "", carrier->compose->values, &missing);
    if (missing)
        project_ask(project, carrier->compose->file, "a command in `services` uses %s, which has no value; complete it",
                    missing);
    if (rules_match(project, text, "://[^/ ]*:[^/ ]*@|--passw"))
        project_ask(project, carrier->compose->file, "a command in `services` has a password; have it read a variable");
    if (json_get(from, "entrypoint"))
        project->no_memory |= json_set(to, "entrypoint", words_of(carrier, json_get(from, "entrypoint"))) != 0;
    if (json_get_string(from, "command") && rules_match(project, text, "^[[:alnum:] _./:=,-]+$") && !strchr(text, '\n'))
        project->no_memory |= json_set_string(to, "command", text) != 0;
    else if (*text)
        project->no_memory |= json_set(to, "command", words_of(carrier, command)) != 0;
}

static void ask_for_rest(const struct carrier *carrier, const char *name, json_object *service)
{
    static const char *const keys[] = { "extends", "configs", "privileged", "cap_add", "devices", NULL };
    struct project *project = carrier->project;
    const struct composition *compose = carrier->compose;

    for (const char *const *key = keys; *key; key++) {
        if (json_get(service, *key))
            project_ask(project, compose->file, "`%s` of %s is not taken; see whether the service works without", *key,
                        name);
    }

    const char *written = json_object_get_string(json_get(service, "environment")) ?: "";
    if (json_get(service, "secrets") && !strstr(written, "_FILE"))
        project_ask(project, compose->file, "`secrets` of %s is not taken; give it \"secret:NAME\" in variables", name);

    const char *file = composition_env_file(project, compose, service);
    if (file && (!compose->example || json_count(json_get(service, "env_file")) > 1))
        project_ask(project, compose->file,
                    "`env_file` of %s is not read; add the variables of %s to its `environment`", name, file);
}

/* ---- Stores ---- */

/* The node's own database or cache serves an application that takes only its URL. */
static bool replace_by_node(const struct carrier *carrier, const char *image, json_object *references)
{
    struct project *project = carrier->project;
    const char *name = json_count(references) == 1 ? json_string_at(references, 0) : "";
    const char *url = json_get_string(json_get(carrier->variables, name), "value");

    /* Where Compose shows no way to a store, the code may. */
    bool is_postgres = rules_match(project, image, "(^|/)postgres(:|$)");
    const char *usual = is_postgres ? "DATABASE_URL" : "REDIS_URL";
    if (!json_count(references) && json_get(project->names, usual)) {
        name = usual;
        url = "postgresql://";
    }

    /* The node's URL has the longer scheme, which an application with a parser of its own may refuse. */
    bool takes_url = rules_match(project, url, "^postgresql://") ||
                     (rules_match(project, url, "^postgres://") && rules_hold(project, "{takes_any_scheme}"));

    if (!strcmp(name, "DATABASE_URL") && is_postgres && takes_url) {
        project_set(project, NULL, "database", "postgresql");
        if (strstr(url, "sslmode=disable"))
            project_set(project, "environment", "PGSSLMODE", "disable");
    } else if (!strcmp(name, "REDIS_URL") && rules_match(project, image, "(^|/)(redis|valkey)(:|$)")) {
        project_set(project, NULL, "cache", "redis");
    } else {
        return false;
    }

    project_say(project, carrier->compose->file, "the node provides %s in place of the image %s", name, image);
    json_object_object_del(carrier->variables, name);
    return true;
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
static const char *carry_store_variables(const struct carrier *carrier, const char *label, json_object *from,
                                         json_object *to, json_object *secrets)
{
    struct project *project = carrier->project;
    const char *image = json_get_string(to, "image");
    json_object *variables = read_variables(carrier, from);
    const char *login = NULL;

    if (rules_match(project, image, "{postgres_image}") && !json_get(variables, "POSTGRES_HOST_AUTH_METHOD") &&
        !json_get(variables, "POSTGRES_PASSWORD"))
        project->no_memory |= json_set_new(variables, "POSTGRES_PASSWORD", json_build(JSON_TEXT("value", ""))) != 0;

    json_each_member(variables, name, variable) {
        const char *value = json_get_string(variable, "value");
        bool is_secret =
            variables_sounds_secret(project, name) && !rules_match(project, value, "^(yes|no|true|false)$");
        if (!*value && json_get(variable, "missing") && rules_match(project, name, "_(USER|USERNAME|DB|DATABASE)$"))
            topics_add(project, TOPIC_REQUIRED, carrier->compose->file, name,
                       project_format(project, "for the service %s; the application needs the same", label));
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
        project->no_memory |= json_set_string(json_ensure_object(to, "environment"), name, value) != 0;
    }
    return login;
}

/* With the host's new name, and the secret in place of a URL's password. A password that the store's command has stays.
 */
static const char *redirect(struct project *project, const char *value, const char *host, const char *secret,
                            const char *command)
{
    value = project_escape(project, value);
    const char *scheme_end = strstr(value, "://");
    const char *login = scheme_end ? scheme_end + strlen("://") : value;
    const char *sign = strrchr(login, '@');
    const char *found = strstr(sign ?: login, host);
    if (!found)
        return value;

    const char *rest = project_format(project, "%s%s", label_of(project, host), found + strlen(host));
    const char *password = strcasestr(rest, "password=");
    if (password && secret) {
        password += strlen("password=");
        rest = project_format(project, "%.*s%%{secret:%s}%s", (int)(password - rest), rest, secret,
                              password + strcspn(password, "; &"));
    }
    if (!sign)
        return project_format(project, "%.*s%s", (int)(found - value), value, rest);

    int user_end = (int)(login - value + strcspn(login, ":@"));
    const char *own = project_format(project, "%.*s", (int)(sign - value) - user_end, value + user_end);
    own = *own && strstr(command, own + 1) ? own : "";
    if (!secret)
        return project_format(project, "%.*s%s%s%s", user_end, value, own, *own || *login != ':' ? "@" : "", rest);
    if (text_begins_with(login, "root:"))
        secret = project_format(project, "%s-root", label_of(project, host));
    return project_format(project, "%.*s:%%{secret:%s:url}@%s", user_end, value, secret, rest);
}

/* Equal examples do not make two passwords one. So the variable's name has to tie it to the store as well. */
static bool is_for_store(struct project *project, const char *key, const char *name, json_object *store,
                         json_object *references)
{
    if (json_get(json_get(store, "environment"), key) || strcasestr(key, name))
        return true;
    if (rules_match(project, json_get_string(store, "image"), "{database_image}") &&
        rules_match(project, key, "{database_password}"))
        return true;

    /* DB_HOST leads to the store, so DB_PASSWORD is for it. */
    json_each_string(references, reference) {
        const char *end = strrchr(reference, '_');
        if (end && !strncmp(key, reference, (size_t)(end - reference) + 1) && !variables_is_own_key(project, key) &&
            !rules_match(project, key + (end - reference), "^_.*_"))
            return true;
    }
    return false;
}

/* Gives the store's new secrets to the application's variables that had its passwords, or have none yet. */
static void share_secrets(const struct carrier *carrier, const char *name, json_object *store, json_object *references,
                          json_object *secrets, const char *login)
{
    struct project *project = carrier->project;
    json_each_member(carrier->variables, key, variable) {
        const char *secret = json_get_string(secrets, identity_of(project, key, variable));
        bool is_open =
            json_get(variable, "missing") && rules_match(project, key, "_PASS(WORD)?$") && !strstr(key, "ROOT");
        if (!secret && is_open && is_for_store(project, key, name, store, references))
            secret = login;
        if (!secret || !variables_sounds_secret(project, key))
            continue;
        if (json_get(variable, "missing") || is_for_store(project, key, name, store, references))
            settle(carrier, key, project_format(project, "secret:%s", secret));
    }
}

static void carry_store(const struct carrier *carrier, const char *name, json_object *from, json_object *references)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    const char *image = composition_image(project, carrier->compose, from);
    const char *label = label_of(project, name);
    json_object *to = project_keep(project, json_build(JSON_TEXT("image", image)));

    /* Only the application reaches a store, so it can do without a password that its command would show. */
    if (!strstr(text_of(carrier, json_get(from, "command")), "requirepass"))
        carry_command(carrier, from, to);
    json_object *secrets = project_new_object(project);
    const char *secret = carry_store_variables(carrier, label, from, to, secrets);
    share_secrets(carrier, name, to, references, secrets, secret);

    int count = 0;
    json_each(composition_mounts(project, carrier->compose, from), mount) {
        if (carry_bound_files(carrier, mount, to))
            continue;
        json_object *volumes = json_ensure_array(to, "volumes");
        const char *number = count++ ? project_format(project, "-%d", count) : "";
        project->no_memory |= json_add_format(volumes, "%s%s:%s", label, number, json_get_string(mount, "target")) != 0;
    }

    const char *command = json_object_get_string(json_get(to, "command")) ?: "";
    json_each_string(references, key) {
        const char *value = json_get_string(json_get(carrier->variables, key), "value");
        if (value)
            settle(carrier, key, redirect(project, value, name, secret, command));
    }

    image_add_process(project, label, to);
    project_say(project, file, "%s runs beside it, from the image %s", label, image);
    if (rules_match(project, image, "{database_image}")) {
        project_state(project, "database_service", label);
        project_state(project, "database_secret", secret);
    }
    ask_for_rest(carrier, name, from);
    if (json_count(references))
        return;

    if (rules_match(project, image, "{database_image}") && json_get(project->names, "DB_HOST"))
        settle(carrier, "DB_HOST", label);
    else if (!rules_hold(project,
                         project_format(project, "{shipped_settings} ~ (//|\\$\\{\\w+:-?)%s(:[0-9]+)?[}/]", label)))
        project_ask(project, file, "no variable leads to %s; see that the application looks for it at the host %s",
                    name, label);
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
    json_each_member(carrier->variables, key, variable) {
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
            premise = "a role or name other than the node's, which is app";

        if (premise)
            topics_add(project, TOPIC_STORE, carrier->compose->file, key, premise);
    }
}

static void provide_store(const struct carrier *carrier, const char *name, json_object *service,
                          json_object *references)
{
    const char *image = composition_image(carrier->project, carrier->compose, service);
    bool is_replaced = replace_by_node(carrier, image, references);
    ask_for_premises(carrier, is_replaced ? NULL : label_of(carrier->project, name), image, references);
    if (!is_replaced)
        carry_store(carrier, name, service, references);
}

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
    use_service_name(carrier, name, text_of(carrier, json_get(service, "container_name")));
    use_service_name(carrier, name, text_of(carrier, json_get(service, "hostname")));
    json_object *references = find_references(carrier, name);
    bool is_needed = json_count(references) || depends_on(json_get(compose->services, compose->main), name) ||
                     rules_match(project, image, "{store_image}");

    if (rules_match(project, image, "{proxy_image}") && shares_files(carrier, service))
        project_ask(project, compose->file,
                    "%s is left out, but has served files of the application; see that the application serves them, or "
                    "add %s to `services` as web",
                    name, name);
    else if (rules_match(project, image, "{proxy_image}"))
        project_say(project, compose->file, "%s is left out; the node's gateway takes its place", name);
    else if (rules_match(project, image, "{tool_image}") || (json_get(service, "profiles") && !json_count(references)))
        project_say(project, compose->file, "%s is left out, as a tool or an option", name);
    else if (json_get(service, "build") || !*image)
        project_ask(project, compose->file,
                    "%s is not deployed, since it has a build of its own; build and push its "
                    "image, and add it to `services`",
                    name);
    else if (!is_needed)
        project_ask(project, compose->file,
                    "%s is not deployed; if it is needed, add it to `services` with `image: %s`", name, image);
    else
        provide_store(carrier, name, service, references);

    if (rules_match(project, image, "{tool_image}")) {
        json_each_string(references, key) {
            project_ask(project, compose->file, "%s led to %s; set it to a real server", key, name);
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
        const char *text = text_of(carrier, value);
        if (json_equal(value, json_get(shared, key)) || !*text)
            continue;
        if (variables_sounds_secret(project, key) || strchr(text, '@'))
            project_ask(project, carrier->compose->file, "%s has a %s of its own; add it to that service", name, key);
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
        const char *text = text_of(carrier, value);
        if (!*text || variables_sounds_secret(project, name))
            continue;
        if (rules_match(project, text, "{placeholder}"))
            project_ask(project, carrier->compose->file, "%s in `build.environment` has an example's value", name);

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
    ask_for_rest(carrier, name, from);

    if (!is_main && runs_once(carrier, name)) {
        json_object *command = json_get(to, "command");
        if (!command || json_get(to, "entrypoint") || json_get(project->workload, "release")) {
            project_ask(project, file, "%s runs once before the others, and is left out; add it to `release`", name);
            return;
        }
        project->no_memory |= json_set(project->workload, "release", json_ref(command)) != 0;
        project_say(project, file, "%s is `release`, which runs before each new version starts", name);
        return;
    }

    if (!is_main) {
        carry_own_variables(carrier, name, from, to);
        project_say(project, file, "%s is a service in the same image", name);
    }
    if (is_main && !json_first_entry(to))
        return;
    if (!json_get(to, "command") && !json_get(to, "entrypoint"))
        project->no_memory |= json_set_string(to, "command", "CMD") != 0;
    image_add_process(project, is_main ? "web" : label_of(project, name), to);
}

void carry_compose(struct project *project, const struct declared *declared)
{
    const struct composition *compose = &declared->compose;
    struct carrier carrier = { project, .compose = compose };
    carrier.variables = read_variables(&carrier, json_get(compose->services, compose->main));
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
