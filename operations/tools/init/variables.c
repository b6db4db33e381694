/*
 * variables.c - decides what becomes of each variable: a value, a secret, a decision, or a comment
 *
 * The values in a real .env are a developer's, or secret, and are never taken.
 */
#include <ctype.h>
#include <string.h>

#include "operations/tools/init/project.h"

#define NAME_BYTES_MAX 63
#define VARIABLES_MAX 2000
#define COMMENTS_MAX 100
#define EXAMPLE_BYTES_MAX 80

struct variable {
    struct project *project;
    const char *name, *file;
    const char *value;  /* of an example or of Compose; "" if there is none */
    const char *remark; /* the comment above it in an example */
    bool is_listed;     /* in a file of variables or in Compose, and not as a comment */
    bool is_declared;   /* Compose sets it */
    bool is_from_env_file;
    bool is_required;
    bool is_documented; /* `docker run` gets it in the manual */
    bool is_open;       /* Compose takes it from a variable that has no value */
    bool is_in_image;   /* by ENV */
};

/* ---- Collecting ---- */

/* Its entry in `names`; NULL if it can't be a variable's name. */
static json_object *note(struct project *project, const char *file, const char *name)
{
    json_object *entry = json_get(project->names, name);
    if (entry)
        return entry;
    if (!isalpha((unsigned char)*name) || name[strspn(name, WORD_CHARACTERS)] || strlen(name) > NAME_BYTES_MAX ||
        !project->names || json_object_object_length(project->names) >= VARIABLES_MAX)
        return NULL;

    entry = json_set_new_object(project->names, name);
    project->no_memory |= json_set_string(entry, "file", file) != 0;
    return entry;
}

static void mark(struct project *project, json_object *entry, const char *flag, bool holds)
{
    project->no_memory |= entry && holds && json_set_bool(entry, flag, true);
}

void variables_note_read(struct project *project, const char *file, const char *name, const char *how)
{
    mark(project, note(project, file, name), how, true);
}

void variables_note_line(struct project *project, const char *file, const char *name, int line)
{
    json_object *entry = json_get(project->names, name);
    if (json_says(entry, "file", file) && !json_get(entry, "line"))
        project->no_memory |= json_set_int(entry, "line", line) != 0;
}

void variables_note_demand(struct project *project, const char *file, const char *name, int line, bool is_in_branch)
{
    json_object *entry = json_get(project->names, name);
    if (!entry || json_get(entry, "demand"))
        return;

    const char *detail = project_format(project, "line %d%s", line, is_in_branch ? ", under a condition" : "");
    project->no_memory |=
        json_set_new(entry, "demand", json_build(JSON_TEXT("file", file), JSON_TEXT("detail", detail))) != 0;
}

void variables_note_default(struct project *project, const char *name, const char *value)
{
    json_object *entry = json_get(project->names, name);
    project->no_memory |= entry && !json_get(entry, "default") && json_set_string(entry, "default", value);
    if (rules_match(project, value, "^http://localhost([^:]|:.|$)") && !text_or_null(json_get_string(entry, "value")))
        project->no_memory |= entry && json_set_string(entry, "value", value);
}

void variables_note_image(struct project *project, const char *file, const char *name, const char *value)
{
    if (*value)
        mark(project, note(project, file, name), "is_in_image", true);
}

void variables_note_declared(struct project *project, const char *name, json_object *variable)
{
    json_object *entry = note(project, json_get_string(variable, "file"), name);
    if (!entry)
        return;
    project->no_memory |= json_set_all(entry, variable) != 0;
    mark(project, entry, "is_declared", !json_get(variable, "is_example"));
    mark(project, entry, "is_listed", true);
}

static void read_file(struct project *project, const char *file, bool is_example)
{
    json_each(syntax_assignments(project, file), assignment) {
        const char *name = json_get_string(assignment, "name");
        bool is_comment = json_get_bool(assignment, "is_comment", false);
        if (name[strspn(name, UPPER_CASE DIGITS "_")] || (is_comment && !is_example))
            continue;
        json_object *entry = note(project, file, name);
        mark(project, entry, "is_listed", !is_comment);
        mark(project, entry, "names_file",
             rules_match(project, json_get_string(assignment, "value"), "/.*\\.(pem|key)$"));
        if (!entry || !is_example)
            continue;

        if (!json_get(entry, "value"))
            project->no_memory |= json_set(entry, "value", json_ref(json_get(assignment, "value"))) != 0;
        project->no_memory |= json_set(entry, "remark", json_ref(json_get(assignment, "remark"))) != 0;
    }
}

/* Heroku's manifest, in which a variable is required unless it says otherwise. */
static void read_manifest(struct project *project)
{
    json_object *manifest = json_tokener_parse(project_read_source(project, "app.json"));
    json_object *variables = manifest ? json_get_object(project_keep(project, manifest), "env") : NULL;
    json_each_member(variables, name, variable) {
        json_object *entry = note(project, "app.json", name);
        bool has_value = json_get_string(variables, name) || json_get(variable, "value");
        mark(project, entry, "is_generated", json_says(variable, "generator", "secret"));
        mark(project, entry, "is_required", !has_value && json_get_bool(variable, "required", true));
        mark(project, entry, "is_documented", has_value && json_get_bool(variable, "required", false));
    }
}

void collect_variables(struct project *project)
{
    json_each(rules_find_all(project, "{examples}"), match)
        read_file(project, json_get_string(match, "file"), true);
    read_file(project, ".env", false);
    read_manifest(project);
    if (!json_get(project->workload, "static"))
        guess_from_sources(project);
}

void state_variables(struct project *project)
{
    json_object *lines = project_new_array(project);
    json_each_member(project->names, name, entry) {
        bool is_listed = json_get(entry, "is_listed");
        project->no_memory |=
            json_add_format(lines, "%s=%s", name, is_listed ? json_get_string_or(entry, "value", "") : "") != 0;
    }
    project_state(project, "known", syntax_join(project, lines, "\n", SIZE_MAX));
}

/* ---- Kinds of names ---- */

bool variables_sounds_secret(struct project *project, const char *name)
{
    if (!rules_match(project, name, "{secret_name}") || json_get(json_get(project->names, name), "names_file"))
        return false;
    return rules_match(project, variables_without_prefix(project, name), "{secret_name}") &&
           !rules_match(project, name, "{setting_name}");
}

const char *variables_without_prefix(struct project *project, const char *name)
{
    int length = (int)strcspn(name, "_");
    if (!name[length])
        return name;
    const char *prefix = project_format(project, "%.*s", length, name);
    if (rules_match(project, prefix, "^({project_names})$"))
        return name + length + 1;

    int count = 0;
    json_each_member(project->names, other, entry)
        count += !strncmp(other, name, (size_t)length + 1);
    bool is_common = count >= 8 && 3 * count >= json_object_object_length(project->names);
    return is_common && !rules_match(project, name, "{foreign_name}") ? name + length + 1 : name;
}

bool variables_is_own_key(struct project *project, const char *name)
{
    if (json_get(json_get(project->names, name), "is_generated"))
        return true;
    const char *rest = variables_without_prefix(project, name);
    return variables_sounds_secret(project, name) && !rules_match(project, rest, "{foreign_name}") &&
           rules_match(project, rest, "{signing_key}");
}

/* X_SECRET beside X_ID is a login at another service. */
static bool has_login_name(struct project *project, const char *name)
{
    const char *end = strstr(name, "_SECRET");
    static const char *const endings[] = { "ID", "KEY", "KEY_ID", "ACCESS_KEY", "URL", "SITE_KEY", NULL };
    for (const char *const *ending = endings; end && *ending; ending++) {
        if (json_get(project->names, project_format(project, "%.*s_%s", (int)(end - name), name, *ending)))
            return true;
    }
    return false;
}

bool variables_is_foreign_key(struct project *project, const char *name)
{
    const char *rest = variables_without_prefix(project, name);
    return rules_match(project, rest, "{foreign_name}") || has_login_name(project, name) ||
           (json_get(project->names, name) && rules_match(project, rest, "{key_of_others}"));
}

bool variables_is_closed(struct project *project, const char *name, const char *value)
{
    if (!rules_match(project, name, "{access_name}"))
        return false;
    if (text_begins_with(value, "prod"))
        return true;

    bool is_on = rules_match(project, value, "^(true|yes|on|1)$");
    bool is_off = rules_match(project, value, "^(false|no|off|0)$");
    bool opens = rules_match(project, name, "{opening_name}") != rules_match(project, name, "{negation}");
    return opens ? is_off : is_on;
}

bool variables_names_form(struct project *project, const char *name, const char *remark)
{
    /* For a signing key, a command that makes a random one is only advice. */
    if (rules_match(project, name, "{cipher_key}") || !rules_match(project, remark, "openssl rand"))
        return rules_match(project, remark, "{key_form}|\\bhex|base64");
    return rules_match(project, remark, "{key_form}");
}

bool variables_is_internal(struct project *project, const char *name)
{
    const char *remark = json_get_string(json_get(project->names, name), "remark");
    if (rules_match(project, name, "(^|_)(PUBLIC|EXTERNAL)_"))
        return false;
    if (rules_match(project, name, "(^|_)(INTERNAL|PRIVATE|LOCAL_(\\w+_)?URL)(_|$)"))
        return true;
    if (rules_match(project, remark, "\\binternal") && !rules_match(project, remark, "public|external"))
        return true;
    return json_get(project->names, project_format(project, "PUBLIC_%s", name)) && strstr(name, "SERVER_");
}

/* What `database` offers for a name like DB_HOST, or NULL. */
static const char *find_database_value(const char *name)
{
    static const char *const prefixes[] = { "DB_", "DATABASE_", "POSTGRES_", "PG", NULL };
    for (const char *const *prefix = prefixes; *prefix; prefix++) {
        const char *part = text_after(name, *prefix);
        if (!part)
            continue;
        if (text_is_listed(part, (const char *const[]){ "HOST", "HOSTNAME", "SERVER", NULL }))
            return "%d/.database/live";
        if (text_is_listed(part, (const char *const[]){ "NAME", "DATABASE", "DB", "USER", "USERNAME", NULL }))
            return "app";
        if (!strcmp(part, "PORT"))
            return "5432"; /* a part of the socket's name */
    }
    return NULL;
}

/* ---- Outcomes ---- */

static void comment(const struct variable *variable, const char *value)
{
    struct project *project = variable->project;
    if (json_count(project->comments) >= COMMENTS_MAX && !variable->is_listed && !variable->is_required)
        return;
    bool is_shown = strlen(value) <= EXAMPLE_BYTES_MAX && !rules_match(project, value, "[^ -~]|[\"\\\\]|://[^/]*:.*@");
    project->no_memory |= json_add_format(project->comments, "%s: \"%s\"", variable->name,
                                          is_shown && !strchr(value, '\n') ? project_escape(project, value) : "") != 0;
}

static void ask(const struct variable *variable, enum topic topic)
{
    struct project *project = variable->project;
    json_object *demand = variable->is_required ? json_get(json_get(project->names, variable->name), "demand") : NULL;
    topics_add(project, topic, json_get_string_or(demand, "file", variable->file), variable->name,
               json_get_string(demand, "detail"));
}

static const char *as_secret(const struct variable *variable)
{
    return project_format(variable->project, "secret:%s", variable->name);
}

/* Whether the code demands it, a recipe sets it, or it has a public value that has to be replaced. */
static bool is_called_for(const struct variable *variable)
{
    json_object *entry = json_get(variable->project->names, variable->name);
    return variable->is_required || variable->is_listed || variable->is_documented || variable->is_in_image ||
           json_get(entry, "is_generated") || json_get(entry, "demand") ||
           text_or_null(json_get_string(entry, "default"));
}

/* Whether the code provides for its absence. Setting such a key may switch a login on. */
static bool is_optional(const struct variable *variable)
{
    json_object *entry = json_get(variable->project->names, variable->name);
    return !is_called_for(variable) && (json_get(entry, "may_be_empty") || json_get(entry, "is_guarded"));
}

static void decide_secret(const struct variable *variable)
{
    struct project *project = variable->project;
    const char *name = variable->name;
    const char *rest = variables_without_prefix(project, name);
    bool is_foreign = variables_is_foreign_key(project, name);
    bool is_wanted = variable->is_listed || variable->is_documented || variable->is_required ||
                     rules_match(project, variable->value, "^admin$");
    bool is_own = variables_is_own_key(project, name) ||
                  (!is_foreign && is_wanted && rules_match(project, rest, "{own_password}"));

    if (json_get(project->workload, "static")) {
        project_say(project, variable->file, "%s is not set: a static site has no program that could keep a secret",
                    name);
    } else if (!strcmp(name, "SECRET_KEY_BASE") && rules_hold(project, "mix.exs")) {
        project_set_variable(project, name, "%{secret:key-base-1}%{secret:key-base-2}", UNUSED_VALUE);
        project_say(project, variable->file, "%s is made of two random secrets, since Phoenix needs 64 characters",
                    name);
    } else if (is_own && is_optional(variable)) {
        comment(variable, as_secret(variable));
        ask(variable, TOPIC_OWN_KEY);
    } else if (is_own) {
        project_set_variable(project, name, as_secret(variable), UNUSED_VALUE);
        bool is_guess = !is_called_for(variable) && variables_is_own_key(project, name);
        project_say(project, variable->file, "%s is a secret: random, unless you deploy with --secret %s=FILE%s", name,
                    name,
                    is_guess ? "; init guesses that the variable is needed, so remove it if it only enables an "
                               "optional feature"
                             : "");
        bool is_unexplained = !text_or_null(variable->remark) && rules_match(project, name, "{cipher_key}");
        if (is_unexplained || variables_names_form(project, name, variable->remark))
            ask(variable, TOPIC_KEY_FORM);
    } else {
        bool is_filled =
            variable->is_listed && *variable->value && !rules_match(project, variable->value, "^(null|none|false)$");
        bool is_expected = variable->is_required || variable->is_documented || variable->is_open ||
                           (is_filled && variable->is_declared);
        comment(variable, as_secret(variable));
        bool may_be_own = !is_foreign && rules_match(project, name, "{own_secret}");
        if (may_be_own && (is_expected || is_filled))
            ask(variable, TOPIC_OWN_KEY);
        else if (is_expected || is_filled)
            ask(variable, is_expected ? TOPIC_FOREIGN_KEY : TOPIC_FEATURE);
        if (variable->is_required)
            project_set_variable(project, name, NULL, UNUSED_VALUE);
    }
}

/* Whether its example is the address at which a browser reaches the site on the authors' own machine. */
static bool leads_to_web(const struct variable *variable)
{
    struct project *project = variable->project;
    return (variable->is_declared || variable->is_from_env_file) && rules_hold(project, "$web_port") &&
           rules_match(project, variable->value, "^https?://(localhost|127\\.0\\.0\\.1):{web_port}(/[^,]*)?$") &&
           !rules_match(project, variable->name, "HEALTH|UPSTREAM|BIND|LISTEN|ASPNETCORE");
}

/* Where visitors reach the application. */
static bool is_own_address(const struct variable *variable)
{
    struct project *project = variable->project;
    if (variables_is_internal(project, variable->name))
        return false;
    if (leads_to_web(variable))
        return true;
    if (!rules_match(project, variables_without_prefix(project, variable->name), "{address_name}"))
        return false;
    if (variable->is_declared && project->domain &&
        strstr(variable->value, project_format(project, "//%s", project->domain)))
        return true;
    if (variable->is_listed && rules_match(project, variable->name, "^(BASE|SITE)_URL$") &&
        rules_match(project, variable->value, "^[[:alnum:].-]+$"))
        return true; /* the authors' own domain */
    if (*variable->value)
        return (variable->is_listed || strstr(variable->value, "://")) &&
               rules_match(project, variable->value, "{example_host}");
    if (variable->is_listed && !strcmp(variable->name, "URL"))
        return true;
    return variable->is_required || variable->is_declared || variable->is_documented ||
           rules_match(project, variable->name, "{certain_address}");
}

static void decide_address(const struct variable *variable)
{
    struct project *project = variable->project;
    const char *host = strstr(variable->value, "://");
    bool is_url = host || (!*variable->value && rules_match(project, variable->name, "(URL|URI|ORIGINS?|ROOT)$"));
    const char *rest = host ? host + strlen("://") : "";
    rest += strcspn(rest, "/, ");
    const char *path = project_format(project, "%.*s", (int)strcspn(rest, ", "), rest);
    const char *value = project_format(project, "%s%s%s", is_url ? "https://" : "", project->domain ?: "DOMAIN",
                                       project_escape(project, path));
    if (project->domain) {
        project_set(project, "environment", variable->name, value);
        project_say(project, variable->file, "%s is the site's address", variable->name);
        return;
    }

    if (variable->is_declared && *variable->value)
        project_set(project, "environment", variable->name, project_escape(project, variable->value));
    else
        comment(variable, value);
    ask(variable, TOPIC_ADDRESS);
}

/* Returns whether the node's database or cache is its subject. */
static bool decide_store(const struct variable *variable)
{
    struct project *project = variable->project;
    const char *name = variable->name;
    bool is_native = !rules_hold(project, "$image");

    if (rules_hold(project, "$database_secret") && rules_match(project, name, "{database_password}"))
        return project_set(
            project, "environment", name,
            project_format(project, "secret:%s", json_get_string(project->variables, "database_secret")));

    if (json_get(project->workload, "cache") && !strcmp(name, "REDIS_URL"))
        return true;
    if (!json_get(project->workload, "database"))
        return false;
    if (rules_match(project, name, "^(DATABASE_URL|PG(HOST|USER|DATABASE|PORT|PASSWORD))$"))
        return true;

    bool is_password = rules_match(project, name, "^(DB|DATABASE|POSTGRES)_PASS(WORD)?$");
    if (is_password && !variable->is_declared && !variable->is_required) {
        comment(variable, "");
        return true;
    }

    const char *value = variable->is_listed || variable->is_required || !rules_hold(project, "$known ~ ^DATABASE_URL=")
                            ? find_database_value(name)
                            : NULL;
    if (is_password)
        value = UNUSED_VALUE; /* the socket asks for none */
    if (!strcmp(name, "POSTGRES_URL") ||
        (variable->is_listed && text_begins_with(variable->value, "postgres") && strstr(variable->value, "://")))
        value = json_get_string_or(json_get(project->workload, "environment"), "DATABASE_URL", "postgresql:///app");
    if (value && !is_native && variable->is_listed && !rules_hold(project, "$known ~ ^DATABASE_URL="))
        project_ask(project, variable->file,
                    "an image gets the database connection only as DATABASE_URL; make the application read that "
                    "variable");
    if (!value || !is_native)
        return false;

    project_set_variable(project, name, value, strchr(value, '%') ? UNUSED_VALUE : value);
    project_say(project, variable->file, "the variable %s is set so that the application uses the database on the node",
                name);
    return true;
}

/* Such as ADMIN_NAME, without which the application ignores ADMIN_PASSWORD. */
static bool names_first_account(const struct variable *variable)
{
    struct project *project = variable->project;
    if (!rules_match(project, variable->name, "(ADMIN|SUPERUSER)_(NAME|USER|USERNAME|EMAIL)$"))
        return false;

    int length = (int)(strrchr(variable->name, '_') - variable->name);
    json_object *password = json_get(project->names, project_format(project, "%.*s_PASSWORD", length, variable->name));
    return json_get(password, "is_listed");
}

static void decide_plain(const struct variable *variable)
{
    struct project *project = variable->project;
    const char *line = project_format(project, "%s=%s", variable->name, variable->value);
    bool is_needed =
        rules_match(project, line, "{needed_setting}") || variables_is_closed(project, variable->name, variable->value);
    bool is_taken = variable->is_declared || (variable->is_from_env_file && is_needed);
    bool has_password = rules_match(project, variable->value, "://[^/]*:[^/]*@");
    bool has_domain = project->domain && strstr(variable->value, project->domain);
    bool is_example = has_password || (!has_domain && rules_match(project, variable->value, "{placeholder}"));

    if (variable->is_listed && !variable->is_in_image && rules_match(project, line, "{listening_setting}")) {
        project_set(project, "environment", variable->name, rules_hold(project, "$image") ? "0.0.0.0" : "%a");
        return;
    }
    if (is_taken && rules_match(project, variable->value, "{random_text}")) {
        comment(variable, "");
        ask(variable, TOPIC_WRITTEN_KEY);
        return;
    }
    if (is_taken && *variable->value && !is_example && !rules_match(project, line, "{development_setting}")) {
        const char *remarked =
            project_format(project, "%s ~i ^[ -]*%s *[:=].*#.*{request}", variable->file, variable->name);
        project_set(project, "environment", variable->name, project_escape(project, variable->value));
        if ((rules_match(project, line, "{doubtful_setting}") &&
             !rules_match(project, line, "=https?://[^./]*(/|$)")) ||
            rules_match(project, line, "//localhost") || rules_hold(project, remarked))
            ask(variable, TOPIC_TAKEN);
        return;
    }
    if (variable->is_in_image)
        return;

    comment(variable, variable->value);
    if (variable->is_required || (variable->is_declared && is_example) || names_first_account(variable))
        ask(variable, TOPIC_REQUIRED);
    else if (variable->is_listed && rules_match(project, line, "{store_setting}"))
        ask(variable, rules_hold(project, "$database $database_service") ? TOPIC_DATABASE : TOPIC_SERVER);
    else if (variable->is_open || variable->is_documented)
        ask(variable, TOPIC_OPTION);
    else if (variable->is_listed && (is_example || rules_match(project, line, "{mail_setting}")))
        ask(variable, TOPIC_FEATURE);
}

static void decide(const struct variable *variable)
{
    struct project *project = variable->project;
    const char *name = variable->name;
    if (json_get(json_get(project->workload, "environment"), name) || !strcmp(name, "PORT") ||
        (!variable->is_declared && rules_match(project, name, "{system_name}")) || decide_store(variable))
        return;

    if (is_own_address(variable))
        decide_address(variable);
    else if (variables_sounds_secret(project, name) && !rules_match(project, name, "^{public}"))
        decide_secret(variable);
    else
        decide_plain(variable);
}

/* Many frameworks let a variable of the same name override a setting. */
static void ask_for_literal_keys(struct project *project)
{
    json_each(project->literal_keys, key) {
        const char *name = json_get_string(key, "name");
        const char *file = json_get_string(key, "file");
        bool is_read =
            json_get(project->names, name) || rules_hold(project, "$environment.DJANGO_SETTINGS_MODULE ~ ^memories");
        if (is_read && json_get(json_get(project->workload, "environment"), name))
            continue;

        if (!name[strspn(name, UPPER_CASE "_")] && variables_is_own_key(project, name))
            project_set(project, "environment", name, project_format(project, "secret:%s", name));
        topics_add(project, TOPIC_WRITTEN_KEY, file, name, NULL);
    }
}

static void ask_for_database_password(struct project *project)
{
    const char *secret = text_or_null(json_get_string(project->variables, "database_secret"));
    json_each_member(json_get(project->workload, "environment"), name, value) {
        if (strstr(json_object_get_string(value), project_format(project, "secret:%s", secret ?: "")))
            return;
    }
    if (secret)
        project_ask(project, json_get_string(project->variables, "compose_file"),
                    "no variable contains the database's new password; set the application's password variable "
                    "to \"secret:%s\"",
                    secret);
}

static bool is_required(json_object *entry)
{
    bool is_left_empty = json_says(entry, "value", "");
    if (json_get_bool(entry, "is_required", false))
        return true;
    return !json_get(entry, "is_guarded") &&
           (json_get(entry, "is_demanded") || (json_get(entry, "is_asserted") && !is_left_empty));
}

void guess_variables(struct project *project)
{
    json_each_member(project->names, name, entry) {
        decide(&(struct variable){
            .project = project,
            .name = name,
            .file = json_get_string(entry, "file"),
            .value = json_get(entry, "missing") ? "" : json_get_string_or(entry, "value", ""),
            .remark = json_get_string(entry, "remark"),
            .is_listed = json_get_bool(entry, "is_listed", false),
            .is_declared = json_get_bool(entry, "is_declared", false),
            .is_from_env_file = json_get_bool(entry, "is_example", false),
            .is_required = is_required(entry),
            .is_documented = json_get_bool(entry, "is_documented", false),
            .is_open = json_get(entry, "missing"),
            .is_in_image = json_get_bool(entry, "is_in_image", false),
        });
    }

    ask_for_literal_keys(project);
    ask_for_database_password(project);
    if (json_count(project->comments))
        project_say(project, "memories.yaml", "variables that are not set are listed as comments in `environment`");
}
