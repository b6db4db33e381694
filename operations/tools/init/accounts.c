/*
 * accounts.c - goes through the inventory, and makes a decision of each item that is neither taken over nor harmless
 *
 * Evidence counts only for the item that it is about: one kept directory says nothing of another.
 */
#include <string.h>

#include "operations/tools/init/inventory.h"

#define SHOWN_BYTES_MAX 70
#define COMMON_PREFIX_MIN 6
#define MAIL_NAMES_SHOWN 4

struct accounts {
    struct project *project;
    const struct dockerfile *dockerfile;
    bool is_image;
    json_object *environment;
    json_object *kept;       /* [path]; absolute for an image */
    json_object *in_force;   /* {name of a variable: the value that it has unless `environment` sets it} */
    json_object *prefixes;   /* {"SHOP": {name: true}} of all variables */
    json_object *unset_mail; /* {name: true} */
    const char *runs;        /* the text of all commands and scripts that the workload starts */
    const char *composes;    /* the text of all Compose files */
    bool has_database;
};

/* A setting as the application will get it. */
struct setting {
    struct item item;
    const char *name;  /* in upper case, with underscores */
    const char *value; /* that applies; NULL if that is not known */
    bool is_set;       /* by `environment` */
};

/* Printable, short, and without what may be a password. */
static const char *show(struct project *project, const char *text)
{
    const char *end = strcasestr(text, "-pass") ?: strcasestr(text, "password=") ?: strstr(text, " -p");
    if (strchr(text, '@') && strstr(text, "://") && (!end || strstr(text, "://") < end))
        end = strstr(text, "://");

    int length = 0;
    while (length < SHOWN_BYTES_MAX && text[length] >= ' ' && text[length] <= '~' && text + length != end)
        length++;
    return project_format(project, "%.*s%s", length, text, text[length] ? "..." : "");
}

/* With the item's line, or else with `detail`. */
static void report_item(struct project *project, const struct item *item, enum topic topic, const char *name,
                        const char *detail)
{
    topics_add(project, topic, item->file, name, item->line ? project_format(project, "line %d", item->line) : detail);
}

/* ---- Directories and files ---- */

static const char *resolve(const struct accounts *accounts, const char *path)
{
    const char *folder = accounts->is_image ? text_or_null(accounts->dockerfile->workdir) ?: "/" : "";
    return syntax_path(accounts->project, folder, path);
}

static bool is_kept(const struct accounts *accounts, const char *path)
{
    if (text_begins_with(path, "%d"))
        return true;
    return syntax_lies_in(resolve(accounts, path), accounts->kept);
}

/* Without an image, a container's /app/data is the application's directory data. */
static bool is_kept_by_name(const struct accounts *accounts, const char *path)
{
    json_each_string(accounts->is_image ? NULL : accounts->kept, kept) {
        if (!strcmp(syntax_last_name(kept), syntax_last_name(path)))
            return true;
    }
    return false;
}

static bool holds_kept(const struct accounts *accounts, const char *path)
{
    json_each_string(accounts->kept, kept) {
        if (syntax_is_within(kept, path))
            return true;
    }
    return false;
}

static bool is_mounted(const struct accounts *accounts, const char *path)
{
    json_each_string(json_get(accounts->project->workload, "volumes"), volume) {
        if (strchr(volume, ':') && syntax_is_within(path, strchr(volume, ':') + 1))
            return true;
    }
    return false;
}

static bool is_volume_of_store(const struct accounts *accounts, const char *path)
{
    json_each_member(json_get(accounts->project->workload, "services"), name, service) {
        json_each_string(json_get(service, "image") ? json_get(service, "volumes") : NULL, volume) {
            if (text_equals(text_after(volume + strcspn(volume, ":"), ":"), path))
                return true;
        }
    }
    return false;
}

static void account_for_path(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    const char *path = item->name;
    if (is_mounted(accounts, path) || image_is_passing(project, path) || rules_match(project, path, "{path_of_others}"))
        return;

    if (image_mounts_file(project, path)) {
        if (item->kind == ITEM_MOUNT && !rules_match(project, path, "\\.env$"))
            topics_add(project, TOPIC_FILE, item->file, show(project, path), NULL);
        return;
    }

    /* Without an image, the code's directory is read-only even for logs and caches. */
    bool is_beside_code = !accounts->is_image && item->kind == ITEM_DIRECTORY && *path != '/';
    if (is_kept(accounts, path) || is_kept_by_name(accounts, path) ||
        (!is_beside_code && rules_match(project, path, "{passing_folder}")))
        return;

    bool is_incidental = !is_beside_code && (item->kind == ITEM_DIRECTORY || item->source == SOURCE_EXAMPLE);
    if (is_incidental && (holds_kept(accounts, path) || image_holds_code(project, path) ||
                          rules_match(project, path, "{system_path}|{reproducible_folder}")))
        return;
    if (item->source == SOURCE_EXAMPLE && is_volume_of_store(accounts, path))
        return;

    bool is_for_data = rules_match(project, path, "{data_name}");
    bool is_for_developers = rules_match(project, item->file, "{not_for_production}");
    if (is_incidental && is_for_developers && !is_for_data)
        return;
    if (is_incidental && (is_for_developers || !is_for_data) && rules_hold(project, "$declares_volumes"))
        return; /* the authors have chosen others as volumes */

    /* A kept directory is filled from the image only once, so no update would change the code. */
    bool holds_code = accounts->is_image && image_copies_project_to(project, path);
    report_item(project, item, TOPIC_DIRECTORY, show(project, path),
                holds_code ? "this holds the code, so keep only its subdirectories with data" : NULL);
}

/* ---- Commands and servers ---- */

/* Whether the workload runs the last two words of a command that are not options. */
static bool is_run(const struct accounts *accounts, const char *command)
{
    struct project *project = accounts->project;
    const char *last = NULL;
    const char *previous = NULL;
    json_each_string(syntax_words(project, command), word) {
        if (word && *word == '-' && last && !rules_match(project, last, "^(ba)?sh$"))
            break;
        if (!rules_match(project, word, "^[[:alpha:]./]"))
            continue;
        previous = last;
        last = syntax_last_name(word);
    }
    return !last || (strstr(accounts->runs, last) && (!previous || strstr(accounts->runs, previous)));
}

/* Whether a command has an option that prepares or exposes the application, and that the workload never passes. */
static bool has_other_option(const struct accounts *accounts, const char *command)
{
    json_each_string(syntax_words(accounts->project, command), word) {
        if (rules_match(accounts->project, word, "{setup_option}") && !strstr(accounts->runs, word))
            return true;
    }
    return false;
}

static void account_for_command(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    bool is_taken =
        text_equals(item->file, project->declared->compose.file) && rules_hold(project, "$image_takes_compose");
    const char *described = project_format(project, "%s %s", syntax_last_name(item->file), item->name);
    const char *schedule = text_or_null(item->remark);
    bool is_server = !schedule && rules_match(project, described, "{server_command}") &&
                     !rules_match(project, described, "{process_name}|{setup_command}");
    is_server |= item->source == SOURCE_IN_FORCE; /* the command of a Dockerfile that is not used */
    bool is_timer = item->kind == ITEM_TIMER || rules_match(project, item->name, "{cron_line}");
    bool has_tables = rules_match(project, item->name, "{schema_command}") &&
                      rules_match(project, accounts->runs, "migrat|db:prepare");
    if (is_taken || has_tables || rules_match(project, item->name, "^/usr/sbin/"))
        return;

    bool is_covered = (is_server && !rules_hold(project, "$guesses_command")) ||
                      (is_timer ? rules_hold(project, "$runs_timers") : is_run(accounts, item->name));
    bool is_variant = accounts->is_image && item->source == SOURCE_EXAMPLE && has_other_option(accounts, item->name);
    if (is_covered && !is_variant)
        return;

    if (rules_match(project, item->name, "{account_command}"))
        project_state(project, "has_first_account", "yes");

    enum topic topic = is_server && !is_covered ? TOPIC_START : TOPIC_COMMAND;
    report_item(project, item, is_timer ? TOPIC_TIMER : topic,
                project_format(project, "`%s`", show(project, item->name)), schedule ? show(project, schedule) : NULL);
}

static void account_for_server(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    const char *name = syntax_last_name(item->name);
    name = project_format(project, "%.*s", (int)strcspn(name, ":@"), name);

    /* Other Compose files are alternatives to the one that is taken, and one database excludes another. */
    if (rules_hold(project, "$image_takes_compose") ||
        ((accounts->has_database || rules_hold(project, "$is_embedded")) &&
         rules_match(project, name, "{database_image}")) ||
        (json_get(project->workload, "cache") && rules_match(project, name, "redis|valkey")))
        return;
    topics_add(project, TOPIC_SERVER, item->file, show(project, name), NULL);
}

/* ---- Settings ---- */

/* The member for the variable that stands for a key of a file, as APP_JWT_SECRET does for auth.jwt_secret. */
static json_object *find_twin(struct project *project, json_object *variables, const char *name)
{
    const char *ending = strrchr(name, '_');
    while (ending && ending > name && *--ending != '_')
        continue;
    ending = ending ? ending + (*ending == '_') : name;

    json_each_member(variables, key, value) {
        const char *whole = settings_normalize(project, key);
        if (strcmp(whole, key))
            continue; /* another key of a file, which stands only for itself */

        size_t extra = strlen(whole) - strlen(ending);
        if (strlen(whole) >= strlen(ending) && !strcmp(whole + extra, ending) && (!extra || whole[extra - 1] == '_'))
            return value;
    }
    return NULL;
}

static void report(const struct accounts *accounts, const struct setting *setting, enum topic topic, const char *detail)
{
    struct project *project = accounts->project;
    json_object *twin =
        strcmp(setting->name, setting->item.name) ? find_twin(project, project->unsettled, setting->name) : NULL;
    if (twin && json_object_get_int(json_get(twin, "topic")) == (int)topic)
        return;
    topics_add(project, topic, setting->item.file, setting->item.name,
               text_or_null(detail) ? show(project, detail) : NULL);
}

static bool is_set_for_store(const struct accounts *accounts, const char *name)
{
    json_each_member(json_get(accounts->project->workload, "services"), label, service) {
        if (json_get(service, "image") && json_get(json_get(service, "environment"), name))
            return true;
    }
    return false;
}

/* This function and the following ones return whether the setting is of their class. */
static bool account_for_secret(const struct accounts *accounts, const struct setting *setting)
{
    struct project *project = accounts->project;
    const struct item *item = &setting->item;
    if (!setting->is_set && rules_match(project, setting->name, "{key_file}") &&
        !variables_is_foreign_key(project, setting->name))
        report(accounts, setting, TOPIC_FILE, NULL);

    /* Whatever the name, this value shows what the variable is. */
    if (!strcmp(item->name, setting->name) &&
        rules_match(project, setting->value, "^(password|change_?me|admin123)$") &&
        !rules_match(project, setting->name, "{method_name}|{foreign_name}")) {
        report(accounts, setting, TOPIC_WRITTEN_KEY, NULL);
        return true;
    }

    const char *key = settings_normalize(project, strrchr(item->name, '.') ?: item->name);
    if (!variables_sounds_secret(project, key) || rules_match(project, setting->name, "^{public}") ||
        rules_match(project, item->value, "^(true|false|yes|no|[0-9]{1,3})$"))
        return false;

    if (setting->is_set) {
        if (text_equals(text_after(setting->value, "secret:"), item->name) &&
            (variables_names_form(project, item->name, item->remark) ||
             variables_names_form(project, item->name, item->value)))
            report(accounts, setting, TOPIC_KEY_FORM, NULL);
        return true;
    }

    if (!json_get(project->names, item->name) && is_set_for_store(accounts, item->name))
        return true;

    bool is_foreign = variables_is_foreign_key(project, setting->name);
    bool is_own = !is_foreign && rules_match(project, setting->name, "{own_secret}");
    bool has_value = *item->value && !rules_match(project, item->value, "^(null|none|nil|~|\\{\\}|\\[\\])$");
    bool is_variable = !strcmp(item->name, setting->name);

    bool is_for_database = rules_match(project, item->name, "{database_password}");
    bool has_default =
        has_value && item->source == SOURCE_IN_FORCE && (!is_foreign || (is_variable && !is_for_database));

    /* The code may have a default that init does not see. */
    bool is_used = json_get(project->names, item->name) || (has_value && is_variable);
    bool may_be_own = item->source == SOURCE_RECIPE || (is_used && !rules_match(project, item->name, "{issued_key}"));

    if (!rules_match(project, setting->name, "{secret_ending}") && rules_match(project, item->value, "^[a-z_]+s$"))
        return true; /* a name, as in PASSWORD_TABLE=resets */

    if (has_default || (is_own && has_value && !is_variable))
        report(accounts, setting, TOPIC_WRITTEN_KEY, NULL);
    else if ((is_own || (!is_foreign && may_be_own)) && rules_match(project, setting->name, "{secret_ending}"))
        report(accounts, setting, TOPIC_OWN_KEY, NULL);
    else if (item->source == SOURCE_RECIPE && has_value && !is_for_database)
        report(accounts, setting, TOPIC_OPTION, NULL);
    return true;
}

static bool account_for_place(const struct accounts *accounts, const struct setting *setting)
{
    struct project *project = accounts->project;
    const struct item *item = &setting->item;
    const char *sample = setting->value ?: item->value;
    bool is_database_file =
        rules_match(project, sample, "{database_file}") && (setting->value || !accounts->has_database);
    bool is_place =
        rules_match(project, setting->name, "{place_name}") &&
        !rules_match(project, setting->name, "{passing_name}|{foreign_place}") &&
        (!rules_match(project, setting->name, "BASE_?PATH$") || rules_match(project, setting->name, "{data_name}"));
    bool leads_to_kept = item->source == SOURCE_RECIPE && *item->value == '/' && is_kept(accounts, item->value);
    if (!is_database_file && !leads_to_kept && (!is_place || rules_match(project, sample, "://|^(true|false|/)$")))
        return false;

    const char *path = text_or_null(setting->value);
    if (path && is_database_file && strchr(path, ':')) {
        path = strrchr(path, ':') + 1;
        path = text_after(path, "//") ?: path;

        /* Libraries differ on whether the third slash of sqlite:/// begins an absolute path. */
        if (text_begins_with(item->value, "sqlite") && *path == '/' && !is_kept(accounts, path))
            path++;
    }

    /* A path whose name does not tell what it is for has to be in a recipe or in the image. */
    bool is_for_data = is_database_file || rules_match(project, setting->name, "{data_name}");
    bool is_declared = item->source == SOURCE_RECIPE || text_equals(item->file, accounts->dockerfile->file);
    if (!is_for_data && (!is_declared || !*sample))
        return true;

    if (path && rules_match(project, path, "{settings_name}") && !is_for_data) {
        if (!is_mounted(accounts, path) && !declared_find_by_ending(project, path) && !image_has_file(project, path))
            topics_add(project, TOPIC_FILE, item->file, show(project, path), item->name);
        return true;
    }
    if (rules_match(project, sample, "/s?bin/") || (path && (is_kept(accounts, path) || is_mounted(accounts, path))))
        return true;
    if (text_equals(path, accounts->dockerfile->workdir) && rules_match(project, setting->name, "_HOME$") &&
        rules_hold(project, "$declares_volumes"))
        return true;
    if (path && !is_for_data &&
        (holds_kept(accounts, resolve(accounts, path)) || image_holds_code(project, resolve(accounts, path)) ||
         rules_match(project, path, "{passing_path}|{system_path}|{reproducible_folder}")))
        return true;

    report(accounts, setting, TOPIC_PLACE, sample);
    return true;
}

/* Whether `environment` has a variable for the database whose name matches. */
static bool sets_database(const struct accounts *accounts, const char *pattern)
{
    json_each_member(accounts->environment, name, value) {
        if (rules_match(accounts->project, name, "{database_name}") && rules_match(accounts->project, name, pattern))
            return true;
    }
    return false;
}

static bool has_url_of_database(const struct accounts *accounts)
{
    struct project *project = accounts->project;
    return sets_database(accounts, "(URL|URI|DSN|STRING)$") || json_get(project->workload, "database");
}

/* Whether another variable gives what this one would. */
static bool is_part_given(const struct accounts *accounts, const char *name)
{
    static const char *const parts[] = { "(TYPE|ENGINE|DRIVER|DIALECT|ADAPTER|CLIENT|CONNECTION|BACKEND|PROVIDER)$",
                                         "(HOST|HOSTNAME|SERVER|URL|URI|DSN|STRING)$", "(USER|USERNAME)$",
                                         "(NAME|DATABASE|DB)$", NULL };
    for (const char *const *part = parts; *part; part++) {
        if (rules_match(accounts->project, name, *part))
            return sets_database(accounts, *part) || (part != parts && has_url_of_database(accounts));
    }
    return true;
}

static bool account_for_database(const struct accounts *accounts, const struct setting *setting)
{
    struct project *project = accounts->project;
    const struct item *item = &setting->item;
    bool is_url = rules_match(project, item->value, "^(jdbc:)?(postgres|mysql|mariadb|mongodb)[+[:alnum:]]*://");
    if (!is_url && !rules_match(project, setting->name, "{database_name}"))
        return false;
    if (setting->is_set)
        return true;

    if (!accounts->has_database) {
        bool is_server = is_url || rules_match(project, setting->name, "(HOST|HOSTNAME|URL|URI|DSN|STRING)$");
        bool is_declared =
            item->source != SOURCE_MENTION && rules_match(project, setting->name, "(USER|USERNAME|NAME)$");
        if ((is_server || is_declared) && !rules_hold(project, "$is_embedded"))
            report(accounts, setting, TOPIC_SERVER, NULL);
    } else if (!strcmp(item->name, "DATABASE_URL") && json_get(project->workload, "database")) {
        if (rules_match(project, item->value, "^(jdbc:postgres|postgres(ql)?\\+)"))
            report(accounts, setting, TOPIC_DATABASE,
                   project_format(project, "as %.*s//", (int)strcspn(item->value, "/"), item->value));
    } else if (!is_part_given(accounts, setting->name) ||
               (item->source == SOURCE_IN_FORCE && *item->value && !sets_database(accounts, ".") &&
                !json_get(project->names, "DATABASE_URL"))) {
        report(accounts, setting, TOPIC_DATABASE, NULL);
    }
    return true;
}

/* A variable that switches a login on or names the first account, as X_USER does beside X_PASSWORD. */
static bool account_for_login(const struct accounts *accounts, const struct setting *setting)
{
    struct project *project = accounts->project;
    const char *name = setting->item.name;
    const char *end = strrchr(name, '_');
    if (!end || setting->is_set || strcmp(name, setting->name) || rules_match(project, name, "{foreign_name}"))
        return false;

    const char *password = project_format(project, "%.*s_PASSWORD", (int)(end - name), name);
    json_object *kin = json_get(accounts->prefixes, project_format(project, "%.*s", (int)strcspn(name, "_"), name));
    bool is_user = rules_match(project, end, "^_(USER|USERNAME|NAME|EMAIL|LOGIN)$") && json_get(kin, password) &&
                   rules_match(project, password, "{login_password}");
    is_user |= rules_match(project, name, "{fixed_user}");
    if (!is_user && (text_or_null(setting->value) || !rules_match(project, name, "{login_name}")))
        return false;

    report(accounts, setting, TOPIC_ACCESS, text_or_null(setting->value) ?: "not set");
    return true;
}

static bool account_for_access(const struct accounts *accounts, const struct setting *setting)
{
    struct project *project = accounts->project;
    const struct item *item = &setting->item;
    if (!rules_match(project, setting->name, "{access_name}") || rules_match(project, setting->name, "{foreign_name}"))
        return false;

    const char *value = text_or_null(setting->value);
    const char *line = project_format(project, "%s=%s", setting->name, value ?: item->value);
    bool is_switch = rules_match(project, line, "{switch}");
    bool is_closed = variables_is_closed(project, setting->name, value ?: item->value);

    /* Without a value the default applies, which init does not know. */
    bool is_doubtful =
        rules_match(project, setting->name, "{open_by_default}") || (item->source == SOURCE_RECIPE && is_closed);
    if (value ? is_switch && !is_closed : is_doubtful && (is_switch || !*item->value))
        report(accounts, setting, TOPIC_ACCESS, value);
    return is_switch;
}

/* Without a first word that many variables have. */
static const char *without_prefix(const struct accounts *accounts, const char *name)
{
    struct project *project = accounts->project;
    int length = (int)strcspn(name, "_");
    json_object *names = json_get(accounts->prefixes, project_format(project, "%.*s", length, name));
    if (name[length] && names && json_object_object_length(names) >= COMMON_PREFIX_MIN)
        return name + length + 1;
    return variables_without_prefix(project, name);
}

static bool account_for_address(const struct accounts *accounts, const struct setting *setting)
{
    struct project *project = accounts->project;
    const char *name = without_prefix(accounts, setting->name);
    const char *sample = text_or_null(setting->value) ?: setting->item.value;
    bool is_example =
        rules_match(project, sample, "{example_host}") && rules_match(project, sample, "^https?://|your|example");
    bool is_named = rules_match(project, name, "{public_address}") || (is_example && !strcmp(name, "HOST")) ||
                    (rules_match(project, name, "(URL|DOMAIN|HOST)$") &&
                     rules_match(project, setting->item.remark, "(with|to) your (own )?domain"));

    if (rules_match(project, setting->name, "{foreign_name}|{foreign_address}") ||
        !(is_named || (is_example && rules_match(project, name, "(URL|URI|DOMAIN|ORIGINS?|HOST|HOSTNAME)$"))))
        return false;

    bool is_for_bundler = setting->item.source == SOURCE_MENTION && !strcmp(setting->name, "PUBLIC_URL") &&
                          rules_match(project, setting->item.file, "^(client|frontend|ui)/");
    bool is_download = setting->item.source == SOURCE_IN_FORCE && rules_match(project, sample, "/(releases|download)/");
    if (is_for_bundler || is_download || variables_is_internal(project, setting->item.name))
        return true;

    /* A key such as `url` can be for anything, so its value has to show what it is. */
    bool is_variable = !strcmp(setting->name, setting->item.name);
    bool is_open = is_variable || is_example || !rules_match(project, sample, "[:/]") ||
                   rules_match(project, sample, "{example_host}");
    if (setting->is_set ? is_example && !strstr(sample, project->domain ?: "\n") : is_open)
        report(accounts, setting, is_named ? TOPIC_ADDRESS : TOPIC_OPTION,
               setting->item.line ? project_format(project, "line %d", setting->item.line) : NULL);
    return true;
}

/* A variable of an example that only fills in a Compose file. What it gives there is an item of its own. */
static bool is_for_compose(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    return item->source >= SOURCE_EXAMPLE && !json_get(project->names, item->name) &&
           strstr(accounts->composes, project_format(project, "${%s", item->name));
}

static void account_for_setting(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    struct setting setting = { *item, .name = settings_normalize(project, item->name) };
    bool is_variable = !strcmp(item->name, setting.name);
    if (rules_match(project, item->name, "{system_name}|{harmless_name}") || is_for_compose(accounts, item) ||
        (json_get(project->workload, "cache") && !strcmp(item->name, "REDIS_URL")))
        return;

    setting.value = json_get_string(accounts->environment, item->name);
    if (!setting.value && !is_variable)
        setting.value = json_object_get_string(find_twin(project, accounts->environment, setting.name));
    setting.is_set = setting.value;
    if (!setting.value)
        setting.value = json_get_string(accounts->in_force, item->name);
    if (!setting.value && !is_variable)
        setting.value = item->value;

    if (!setting.value && rules_match(project, setting.name, "{mail_server}"))
        project->no_memory |= json_set_bool(accounts->unset_mail, item->name, true) != 0;

    /* Laravel's example has this variable whether or not the application uses Redis. */
    if (!setting.is_set && item->source == SOURCE_EXAMPLE && *item->value &&
        rules_match(project, item->name, "(^|_)REDIS_HOST$") && !rules_match(project, accounts->runs, "redis|valkey") &&
        !project_has(project, "artisan"))
        report(accounts, &setting, TOPIC_SERVER, NULL);

    bool is_demanded =
        item->source == SOURCE_EXAMPLE && rules_match(project, item->remark, "\\b(required|mandatory)\\b") &&
        !rules_match(project, item->remark, "optional|not required|required (if|when|for|only)|=.*(true|false)$");
    if (is_demanded && !setting.value && !rules_match(project, item->name, "{foreign_name}"))
        report(accounts, &setting, TOPIC_REQUIRED, NULL);

    if (account_for_secret(accounts, &setting) || account_for_place(accounts, &setting) ||
        account_for_database(accounts, &setting) || account_for_login(accounts, &setting) ||
        account_for_access(accounts, &setting) || account_for_address(accounts, &setting))
        return;

    /* A Compose file that is taken outranks other recipes, but not their blanks for the user to fill in. */
    bool is_outranked = rules_hold(project, "$image_takes_compose") &&
                        (strstr(item->file, "compose") || !rules_match(project, item->value, "{placeholder}"));
    if (item->source == SOURCE_RECIPE && !setting.value && !is_outranked)
        report(accounts, &setting, TOPIC_OPTION, NULL);
}

/* ---- All ---- */

static void add_read_variables(struct project *project)
{
    json_each_member(project->names, name, entry) {
        const char *fallback = json_get_string(entry, "default");
        inventory_add(project, (struct item){ ITEM_SETTING, fallback ? SOURCE_IN_FORCE : SOURCE_MENTION,
                                              json_get_string(entry, "file"), .name = name, .value = fallback,
                                              .line = json_object_get_int(json_get(entry, "line")) });
    }
}

static void note_setting(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    const char *prefix = project_format(project, "%.*s", (int)strcspn(item->name, "_"), item->name);
    project->no_memory |= json_set_bool(json_ensure_object(accounts->prefixes, prefix), item->name, true) != 0;

    if (item->source != SOURCE_IN_FORCE || !*item->value || json_get(accounts->in_force, item->name))
        return;
    project->no_memory |= json_set_string(accounts->in_force, item->name, item->value) != 0;
    if (rules_match(project, item->value, "{database_file}|^sqlite3?$"))
        project_state(project, "is_embedded", "yes");
}

static struct accounts open_accounts(struct project *project)
{
    struct accounts accounts = {
        .project = project,
        .dockerfile = &project->declared->dockerfile,
        .is_image = rules_hold(project, "$image"),
        .environment = json_get(project->workload, "environment"),
        .kept = project_new_array(project),
        .in_force = project_new_object(project),
        .prefixes = project_new_object(project),
        .unset_mail = project_new_object(project),
        .has_database = rules_hold(project, "$database $database_service"),
    };

    json_each_string(json_get(project->workload, "keep"), path)
        project->no_memory |= json_add_string(accounts.kept, resolve(&accounts, path)) != 0;
    json_each_string(rules_hold(project, "$image_is_built") ? accounts.dockerfile->volumes : NULL, volume)
        project->no_memory |= json_add_string(accounts.kept, syntax_path(project, "/", volume)) != 0;

    const char *started = accounts.is_image ? json_get_string_or(project->variables, "started", "") : "";
    AUTO_FREE char *workload = json_text(project->workload);
    project->no_memory |= !workload;
    accounts.runs = project_format(project, "%s\n%s", started, workload ?: "");
    project_state(project, "runs_timers", rules_match(project, accounts.runs, "{timer_program}") ? "yes" : NULL);

    json_object *texts = project_new_array(project);
    json_each(rules_hold(project, "$image_takes_compose") ? rules_find_all(project, "{all_compose_files}") : NULL,
              match)
        project->no_memory |= json_add_string(texts, project_read_source(project, json_get_string(match, "file"))) != 0;
    accounts.composes = syntax_join(project, texts, "\n", SIZE_MAX);

    json_each_member(project->declared->items, key, entry) {
        struct item item = inventory_item(entry);
        if (item.kind == ITEM_SETTING)
            note_setting(&accounts, &item);
    }
    if (rules_hold(project, "$environment.DATA_DIR $environment.DATABASE_URL $image_takes_compose $keeps_sqlite"))
        project_state(project, "is_embedded", "yes");
    return accounts;
}

static void account_for_item(const struct accounts *accounts, const struct item *item)
{
    if (item->kind == ITEM_SETTING)
        account_for_setting(accounts, item);
    else if (item->kind == ITEM_COMMAND || item->kind == ITEM_TIMER)
        account_for_command(accounts, item);
    else if (item->kind == ITEM_SERVER)
        account_for_server(accounts, item);
    else if (item->kind != ITEM_SENTENCE)
        account_for_path(accounts, item);
}

void account_for_inventory(struct project *project)
{
    add_read_variables(project);
    struct accounts accounts = open_accounts(project);

    /* So each name comes with the file that matters most, and the weightier names come first. */
    for (enum item_source source = SOURCE_IN_FORCE; source <= SOURCE_MENTION; source++) {
        json_each_member(project->declared->items, key, entry) {
            struct item item = inventory_item(entry);
            if (item.source == source)
                account_for_item(&accounts, &item);
        }
    }

    json_object *names = project_new_array(project);
    json_each_member(accounts.unset_mail, name, value)
        project->no_memory |= json_add_string(names, name) != 0;
    project_state(project, "unset_mail", syntax_join(project, names, ", ", MAIL_NAMES_SHOWN));
}
