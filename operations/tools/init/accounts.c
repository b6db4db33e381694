/*
 * accounts.c - goes through the inventory, and makes a decision of each item that is neither taken over nor harmless
 *
 * Evidence counts only for the item that it is about: one kept directory says nothing of another.
 */
#include "operations/tools/init/accounts.h"

#include <string.h>

#define SHOWN_BYTES_MAX 70
#define MAIL_NAMES_SHOWN 4

const char *accounts_show(struct project *project, const char *text)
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

const char *accounts_resolve(const struct accounts *accounts, const char *path)
{
    const char *folder = accounts->is_image ? text_or_null(accounts->dockerfile->workdir) ?: "/" : "";
    return syntax_path(accounts->project, folder, path);
}

bool accounts_is_kept(const struct accounts *accounts, const char *path)
{
    if (text_begins_with(path, "%d"))
        return true;
    return syntax_lies_in(accounts_resolve(accounts, path), accounts->kept);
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

bool accounts_holds_kept(const struct accounts *accounts, const char *path)
{
    json_each_string(accounts->kept, kept) {
        if (syntax_is_within(kept, path))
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
    if (image_is_mounted(project, path) || image_is_passing(project, path) ||
        rules_match(project, path, "{path_of_others}"))
        return;

    if (image_mounts_file(project, path)) {
        if (item->kind == ITEM_MOUNT && !rules_match(project, path, "\\.env$"))
            topics_add(project, TOPIC_FILE, item->file, accounts_show(project, path), NULL);
        return;
    }

    /* Without an image, the code's directory is read-only even for logs and caches. */
    bool is_beside_code = !accounts->is_image && item->kind == ITEM_DIRECTORY && *path != '/';
    if (accounts_is_kept(accounts, path) || is_kept_by_name(accounts, path) ||
        (!is_beside_code && rules_match(project, path, "{passing_folder}")))
        return;

    bool is_incidental = !is_beside_code && (item->kind == ITEM_DIRECTORY || item->source == SOURCE_EXAMPLE);
    if (is_incidental && (accounts_holds_kept(accounts, path) || image_holds_code(project, path) ||
                          rules_match(project, path, "{system_path}|{reproducible_folder}")))
        return;
    if (item->source == SOURCE_EXAMPLE && is_volume_of_store(accounts, path))
        return;

    bool is_for_data = rules_match(project, path, "{data_name}");
    bool is_for_developers = rules_match(project, item->file, "{not_for_production}");
    if (is_incidental && is_for_developers && !is_for_data)
        return;
    bool is_outranked = is_for_developers || !is_for_data || accounts->follows_recipe;
    if (is_incidental && is_outranked && rules_hold(project, "$declares_volumes"))
        return; /* the authors have chosen others as volumes */

    /* A kept directory is filled from the image only once, so no update would change the code. */
    bool holds_code = accounts->is_image && json_has_string(accounts->dockerfile->copies, path);
    report_item(project, item, TOPIC_DIRECTORY, accounts_show(project, path),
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
    bool is_taken = item->source == SOURCE_RECIPE && text_equals(item->file, project->declared->compose.file) &&
                    accounts->follows_recipe;
    const char *described = project_format(project, "%s %s", syntax_last_name(item->file), item->name);
    const char *schedule = text_or_null(item->remark);
    bool is_server = !schedule && rules_match(project, described, "{server_command}") &&
                     !rules_match(project, described, "{process_name}|{setup_command}");
    is_server |= item->source == SOURCE_IN_FORCE; /* the command of a Dockerfile that is not used */
    bool is_timer = item->kind == ITEM_TIMER || rules_match(project, item->name, "{cron_line}");
    bool has_tables = rules_match(project, item->name, "{schema_command}") &&
                      rules_match(project, accounts->runs, "migrat|db:prepare");
    if ((is_taken && !is_timer) || has_tables || rules_match(project, item->name, "^/usr/sbin/"))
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
                project_format(project, "`%s`", accounts_show(project, item->name)),
                schedule ? accounts_show(project, schedule) : NULL);
}

static void account_for_server(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    const char *name = syntax_last_name(item->name);
    name = project_format(project, "%.*s", (int)strcspn(name, ":@"), name);

    /* Other Compose files are alternatives to the one that is taken, and one database excludes another. */
    if (accounts->follows_recipe ||
        ((accounts->has_database || rules_hold(project, "$is_embedded")) &&
         rules_match(project, name, "{database_image}")) ||
        (json_get(project->workload, "cache") && rules_match(project, name, "redis|valkey")))
        return;
    topics_add(project, TOPIC_SERVER, item->file, accounts_show(project, name), NULL);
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
        .follows_recipe = rules_hold(project, "$image_takes_compose"),
        .has_database = rules_hold(project, "$database $database_service"),
    };

    json_each_string(json_get(project->workload, "keep"), path)
        project->no_memory |= json_add_string(accounts.kept, accounts_resolve(&accounts, path)) != 0;
    json_each_string(rules_hold(project, "$image_is_built") ? accounts.dockerfile->volumes : NULL, volume)
        project->no_memory |= json_add_string(accounts.kept, syntax_path(project, "/", volume)) != 0;

    const char *started = accounts.is_image ? json_get_string_or(project->variables, "started", "") : "";
    AUTO_FREE char *workload = json_text(project->workload);
    project->no_memory |= !workload;
    accounts.runs = project_format(project, "%s\n%s", started, workload ?: "");
    project_state(project, "runs_timers", rules_match(project, accounts.runs, "{timer_program}") ? "yes" : NULL);

    json_object *texts = project_new_array(project);
    json_each(accounts.follows_recipe ? rules_find_all(project, "{all_compose_files}") : NULL, match)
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

/* The recipe that init follows is complete, so what only another one declares is for another way to deploy. */
static bool is_of_alternative(const struct accounts *accounts, const struct item *item)
{
    struct project *project = accounts->project;
    bool is_of_recipe = item->source == SOURCE_RECIPE || item->source == SOURCE_EXAMPLE;
    if (!accounts->follows_recipe || !is_of_recipe || text_equals(item->file, project->declared->compose.file) ||
        !rules_match(project, item->file, "{alternative_recipe}"))
        return false;

    if (item->kind == ITEM_MOUNT) {
        bool is_main_file =
            !strchr(item->file, '/') && rules_match(project, item->name, "/(config|settings)\\.[a-z]+$");
        return !is_main_file && rules_hold(project, "$declares_volumes");
    }
    if (item->kind == ITEM_SETTING)
        return !variables_is_own_key(project, item->name);
    return item->kind == ITEM_COMMAND && item->source == SOURCE_RECIPE &&
           !rules_match(project, item->name, "{cron_line}|{setup_command}") && !text_or_null(item->remark);
}

static void account_for_item(const struct accounts *accounts, const struct item *item)
{
    if (is_of_alternative(accounts, item))
        return;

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
