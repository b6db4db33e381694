/* accounts_settings.c - tells the class of each setting by its name, and makes a decision of it unless it is settled */
#include <string.h>

#include "operations/tools/init/accounts.h"

#define COMMON_PREFIX_MIN 6

/* A setting as the application will get it. */
struct setting {
    struct item item;
    const char *name;  /* in upper case, with underscores */
    const char *value; /* that applies; NULL if that is not known */
    bool is_set;       /* by `environment` */
};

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
               text_or_null(detail) ? accounts_show(project, detail) : NULL);
}

static bool is_set_for_store(const struct accounts *accounts, const char *name)
{
    json_each_member(json_get(accounts->project->workload, "services"), label, service) {
        if (json_get(service, "image") && json_get(json_get(service, "environment"), name))
            return true;
    }
    return false;
}

/* A manual or chart may write JWT_SECRET for SHOP_JWT_SECRET. */
static bool is_set_with_prefix(const struct accounts *accounts, const char *name)
{
    json_each_member(json_get(accounts->project->names, name) ? NULL : accounts->environment, key, value) {
        if (text_equals(text_after(key + strcspn(key, "_"), "_"), name))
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
    if (item->source != SOURCE_IN_FORCE && is_set_with_prefix(accounts, setting->name))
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

    /* In a file of settings or in a constant, `key` is more often that of a table. */
    bool is_constant =
        !json_get(project->names, item->name) && rules_match(project, item->file, "\\.(py|[jt]s|go|php|rs)$");
    if ((!is_variable || is_constant) && !is_own &&
        (!rules_match(project, key, "{certain_secret}") || rules_match(project, key, "{form_name}")))
        return true;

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
    bool leads_to_kept =
        item->source == SOURCE_RECIPE && *item->value == '/' && accounts_is_kept(accounts, item->value);
    if (!is_database_file && !leads_to_kept && (!is_place || rules_match(project, sample, "://|^(true|false|/)$")))
        return false;

    const char *path = text_or_null(setting->value);
    if (path && is_database_file && strchr(path, ':')) {
        path = strrchr(path, ':') + 1;
        path = text_after(path, "//") ?: path;

        /* Libraries differ on whether the third slash of sqlite:/// begins an absolute path. */
        if (text_begins_with(item->value, "sqlite") && *path == '/' && !accounts_is_kept(accounts, path))
            path++;
    }

    /* A path whose name does not tell what it is for has to be in a recipe or in the image. */
    bool is_for_data = is_database_file || rules_match(project, setting->name, "{data_name}");
    bool is_declared = item->source == SOURCE_RECIPE || text_equals(item->file, accounts->dockerfile->file);
    if (!is_for_data && (!is_declared || !*sample))
        return true;

    /* The recipe's volumes are those for the authors' own defaults. */
    bool has_default =
        !setting->is_set && item->source != SOURCE_RECIPE && !rules_match(project, path, "{settings_name}");
    if (has_default && accounts->follows_recipe && rules_hold(project, "$declares_volumes"))
        return true;

    if (path && rules_match(project, path, "{settings_name}") && !is_for_data) {
        if (!image_is_mounted(project, path) && !declared_find_by_ending(project, path) &&
            !image_has_file(project, path))
            topics_add(project, TOPIC_FILE, item->file, accounts_show(project, path), item->name);
        return true;
    }
    if (rules_match(project, sample, "/s?bin/") ||
        (path && (accounts_is_kept(accounts, path) || image_is_mounted(project, path))))
        return true;
    if (text_equals(path, accounts->dockerfile->workdir) && rules_match(project, setting->name, "_HOME$") &&
        rules_hold(project, "$declares_volumes"))
        return true;
    if (path && !is_for_data &&
        (accounts_holds_kept(accounts, accounts_resolve(accounts, path)) ||
         image_holds_code(project, accounts_resolve(accounts, path)) ||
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
    bool is_number = strcmp(item->name, setting->name) && rules_match(project, line, "=[01]$") &&
                     !rules_match(project, setting->name, "{open_by_default}|{opening_name}");
    bool is_switch = rules_match(project, line, "{switch}") && !is_number;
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
        !(is_named || (is_example && rules_match(project, name, "(URLS?|URI|DOMAIN|ORIGINS?|HOST|HOSTNAME)$"))))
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

/* Whether the rules know this variable as the host of a server, and the workload does not start that server. */
static bool names_missing_server(const struct accounts *accounts, const char *name)
{
    struct project *project = accounts->project;
    return rules_hold(project, "$server_host") && rules_match(project, name, "{server_host}") &&
           !rules_match(project, accounts->runs, "{server_program}");
}

void account_for_setting(const struct accounts *accounts, const struct item *item)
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

    if (!setting.is_set && item->source == SOURCE_EXAMPLE && *item->value && names_missing_server(accounts, item->name))
        report(accounts, &setting, TOPIC_SERVER, NULL);

    bool is_demanded =
        item->source == SOURCE_EXAMPLE && rules_match(project, item->remark, "\\b(required|mandatory)\\b") &&
        !rules_match(project, item->remark, "optional|not required|required (if|when|for|only)|=.*(true|false)$");
    is_demanded |= item->source == SOURCE_RECIPE && !strcmp(item->value, "0.0.0.0");
    if (is_demanded && !setting.value && !rules_match(project, item->name, "{foreign_name}"))
        report(accounts, &setting, TOPIC_REQUIRED, NULL);

    if (account_for_secret(accounts, &setting) || account_for_place(accounts, &setting) ||
        account_for_database(accounts, &setting) || account_for_login(accounts, &setting) ||
        account_for_access(accounts, &setting) || account_for_address(accounts, &setting))
        return;

    /* A Compose file that is taken outranks other recipes, but not their blanks for the user to fill in. */
    bool is_outranked = accounts->follows_recipe &&
                        (strstr(item->file, "compose") || !rules_match(project, item->value, "{placeholder}"));
    if (item->source == SOURCE_RECIPE && !setting.value && !is_outranked)
        report(accounts, &setting, TOPIC_OPTION, NULL);
}
