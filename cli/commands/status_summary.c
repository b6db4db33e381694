/*
 * status_summary.c - the status on a terminal: a row for each question that an operator has
 *
 * What works takes as few rows as possible. Each problem and warning is printed whole, and what the status does not
 * tell is shown as unknown.
 */
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "cli/commands/status.h"
#include "cli/infrastructure.h"
#include "cli/report.h"
#include "cli/terminal/form.h"
#include "cli/terminal/when.h"
#include "common/base/buffer.h"
#include "common/base/json.h"
#include "common/product/conditions.h"

/* With more services, or more jobs, those that work share one row. */
enum { SERVICE_ROWS_MAX = 3, JOB_ROWS_MAX = 2 };
/* A thousand nodes may have the same alert, and each has an endpoint. */
enum { LISTED_MAX = 10, NAMED_MAX = 3 };

#define GOOD(text) STATE(COLOUR_GREEN, text)
#define DOUBTFUL(text) STATE(COLOUR_YELLOW, text)
#define BAD(text) STATE(COLOUR_RED, text)
#define UNKNOWN DOUBTFUL("unknown")

static struct form_state state_of_word(const char *word)
{
    return word ? STATE(screen_status_colour(word), word) : UNKNOWN;
}

static bool is_good(struct form_state state)
{
    return state.colour == COLOUR_GREEN;
}

static bool is_stopped(json_object *status)
{
    return json_says(status, "status", "stopped");
}

/* For a part that has not reported. */
static struct form_state state_of_silence(json_object *status)
{
    return is_stopped(status) ? state_of_word("stopped") : UNKNOWN;
}

static struct moment_text time_of(json_object *object, const char *key)
{
    return moment_relative(json_get_string(object, key), time(NULL));
}

/* A row such as "running: web, worker". Nothing if there are no names. */
static void print_names(struct form_label *label, struct form_state state, json_object *names, size_t most)
{
    AUTO_FREE char *list = json_count(names) ? json_join(names, NULL, ", ", most) : NULL;
    if (list)
        form_row(label, state, "%s%s", *state.text ? ": " : "", list);
}

/* A row for each of the first texts. key: the field with the text; NULL for an array of strings. */
static void print_list(struct form_label *label, struct form_state state, json_object *items, const char *key)
{
    size_t count = json_count(items);
    for (size_t i = 0; i < MIN(count, LISTED_MAX); i++)
        form_row(label, state, "%s", key ? json_get_string_or(json_at(items, i), key, "-") : json_string_at(items, i));
    if (count > LISTED_MAX)
        form_row(label, NO_STATE, "and %zu more (--json lists all of them)", count - LISTED_MAX);
}

/* ---- The deployment ---- */

static void print_heading(json_object *status)
{
    const char *id = json_get_string_or(status, "deployment_id", "-");
    const char *name = json_get_string_or(status, "deployment_name", id);
    if (text_equals(name, id))
        form_row(LABEL("Deployment"), NO_STATE, "%s", id);
    else
        form_row(LABEL("Deployment"), NO_STATE, "%s (%s)", name, id);

    struct form_state state = state_of_word(json_get_string(status, "status"));
    const char *message = json_get_string(status, "message");
    if (message && is_good(state))
        form_row(LABEL("Status"), state, " (%s)", message);
    else
        form_row(LABEL("Status"), state, "%s%s", message ? ": " : "", message ? message : "");
}

/* The endpoints on record count only if the status has none. */
static void print_urls(json_object *status)
{
    AUTO_JSON json_object *urls = json_object_new_array();
    json_object *balancer = json_get(status, "load_balancer");
    json_each(json_get_array(balancer, "ports"), port)
        json_add_missing(urls, json_get_array(port, "endpoints"));
    if (!json_count(urls) && json_get_string(status, "address"))
        json_add_string(urls, json_get_string(status, "address"));
    if (!json_count(urls))
        json_add_all(urls, json_get_array(status, "client_endpoints"));

    print_names(LABEL("URL"), NO_STATE, urls, LISTED_MAX);
    if (json_get_string(balancer, "address"))
        form_row(LABEL("Balancer"), NO_STATE, "%s", json_get_string(balancer, "address"));
}

static void print_release(json_object *status)
{
    struct form_label *label = LABEL("Release");
    json_object *release = json_get(status, "current_release");
    AUTO_FREE char *commit = release_commit_text(release);
    if (release)
        form_row(label, NO_STATE, "%lld%s%s, deployed %s by %s", (long long)json_get_int(release, "number", 0),
                 commit ? ", commit " : "", commit ? commit : "", time_of(release, "at").text,
                 json_get_string_or(release, "actor", "an unknown user"));
    if (json_get_bool(status, "untried", false))
        form_row(label, DOUBTFUL("pending"), ": a newer configuration has not run successfully yet");
}

static void print_leader(json_object *status)
{
    if (!json_object_object_get_ex(status, "leader", NULL)) /* it is null while a cluster has none */
        return;

    const char *leader = json_get_string(status, "leader");
    if (!leader)
        form_row(LABEL("Leader"), DOUBTFUL("none"), "%s", "");
    else if (json_get(status, "term"))
        form_row(LABEL("Leader"), NO_STATE, "%s (term %lld, committed index %lld, applied index %lld)", leader,
                 (long long)json_get_int(status, "term", 0), (long long)json_get_int(status, "committed_index", 0),
                 (long long)json_get_int(status, "applied_index", 0));
    else
        form_row(LABEL("Leader"), NO_STATE, "%s", leader);
}

/* ---- Services and jobs ---- */

static struct form_state state_of_program(json_object *status, json_object *program)
{
    if (json_says(program, "state", "unknown") || is_stopped(status))
        return state_of_silence(status);
    if (json_says(program, "state", "failed") || json_says(program, "state", "halted"))
        return BAD(json_get_string(program, "state"));
    if (json_get_int(program, "short_runs", 0) > 1)
        return BAD("keeps exiting");
    if (json_says(program, "state", "waiting"))
        return DOUBTFUL(json_get_string(program, "exit") ? "restarting" : "starting");
    if (json_says(program, "state", "running"))
        return GOOD("running");
    return DOUBTFUL(json_get_string(program, "state"));
}

static void print_program(struct form_label *label, json_object *program, struct form_state state)
{
    AUTO_BUFFER struct buffer text = { 0 };
    long long restarts = json_get_int(program, "restarts", 0);
    buffer_printf(&text, ": %s", json_get_string(program, "name"));
    if (is_good(state) && json_get(program, "up_ms"))
        buffer_printf(&text, ", up %s", moment_duration(json_get_int(program, "up_ms", 0) / 1000).text);
    if (restarts && !is_good(state)) /* an update may count as one */
        buffer_printf(&text, ", %lld restart%s", restarts, restarts == 1 ? "" : "s");
    if (!is_good(state) && json_get_string(program, "exit"))
        buffer_printf(&text, ", last ended with %s", json_get_string(program, "exit"));
    form_row(label, state, "%s", buffer_text(&text));
}

/* The application's programs, and the others if they are known not to work. New array. */
static json_object *find_shown_programs(json_object *status)
{
    json_object *shown = json_object_new_array();
    json_each(json_get_array(status, "node_programs"), program) {
        bool is_known = !json_says(program, "state", "unknown") && !is_stopped(status);
        bool has_fault = is_known && !is_good(state_of_program(status, program));
        if (has_fault || !is_infrastructure(json_get_string(program, "name")))
            json_add(shown, json_ref(program));
    }
    return shown;
}

static void print_programs(json_object *status)
{
    struct form_label *label = LABEL("Services");
    AUTO_JSON json_object *programs = find_shown_programs(status);
    AUTO_JSON json_object *running = json_object_new_array();
    json_each(programs, program) {
        struct form_state state = state_of_program(status, program);
        if (is_good(state) && json_count(programs) > SERVICE_ROWS_MAX)
            json_add_string(running, json_get_string(program, "name"));
        else
            print_program(label, program, state);
    }
    print_names(label, GOOD("running"), running, SIZE_MAX);
}

static struct form_state state_of_job(json_object *job)
{
    const char *result = json_get_string(json_get(job, "last"), "result");
    if (result && !text_equals(result, "succeeded"))
        return BAD(result);
    if (json_says(job, "state", "scheduled") || json_says(job, "state", "running"))
        return GOOD(json_get_string(job, "state"));
    return DOUBTFUL(json_get_string_or(job, "state", "unknown"));
}

static void print_job(struct form_label *label, json_object *job)
{
    AUTO_BUFFER struct buffer text = { 0 };
    json_object *last = json_get(job, "last");
    buffer_printf(&text, ": %s", json_get_string(job, "name"));
    if (json_get(job, "running_since"))
        buffer_printf(&text, ", started %s", time_of(job, "running_since").text);
    else if (json_get(last, "started"))
        buffer_printf(&text, ", last run %s", time_of(last, "started").text);

    const char *next = json_get_string(job, "next");
    bool is_due = next && when_seconds(next) <= time(NULL);
    if (next)
        buffer_printf(&text, ", next run %s%s", is_due ? "was due " : "", time_of(job, "next").text);
    form_row(label, state_of_job(job), "%s", buffer_text(&text));
}

static void print_jobs(json_object *status)
{
    struct form_label *label = LABEL("Jobs");
    json_object *jobs = is_stopped(status) ? NULL : json_get_array(status, "jobs");
    AUTO_JSON json_object *scheduled = json_object_new_array();
    json_each(jobs, job) {
        bool is_quiet = is_good(state_of_job(job)) && json_says(job, "state", "scheduled");
        if (is_quiet && json_count(jobs) > JOB_ROWS_MAX)
            json_add_string(scheduled, json_get_string(job, "name"));
        else
            print_job(label, job);
    }
    print_names(label, GOOD("scheduled"), scheduled, SIZE_MAX);
}

/* ---- Data ---- */

/* The first fault of a part, or else its first warning, or else any of its conditions; or NULL. */
static json_object *find_worst_condition(json_object *status, const char *part)
{
    json_each(conditions_of_status(status), condition)
        if (json_says(condition, "part", part) && !condition_is_healthy(condition))
            return condition;
    json_object *warning = conditions_find(status, part, CONDITION_WARNING);
    return warning ? warning : conditions_find(status, part, CONDITION_OK);
}

static struct form_state state_of_condition(json_object *condition)
{
    if (json_says(condition, "state", CONDITION_OK))
        return GOOD("healthy");
    return state_of_word(json_get_string(condition, "state"));
}

/* Whether the program shows that a part exists which has not reported. With `uses`, the database's program may only
 * forward connections, and the row "Uses" has the state of the real database. */
static bool is_silent(json_object *status, const char *service)
{
    json_object *program = json_find(json_get(status, "node_programs"), "name", service);
    bool may_forward = text_equals(service, DATABASE_SERVICE) && json_count(json_get(status, "uses"));
    return program && !(may_forward && json_says(program, "state", "running"));
}

static void print_part(json_object *status, const char *label, const char *part, const char *service)
{
    json_object *condition = find_worst_condition(status, part);
    if (condition)
        form_row(LABEL(label), state_of_condition(condition), "%s", "");
    else if (is_silent(status, service))
        form_row(LABEL(label), state_of_silence(status), "%s", "");
}

static void print_uses(json_object *status)
{
    AUTO_JSON json_object *names = json_names(json_get_array(status, "uses"), "name");
    json_object *condition = find_worst_condition(status, PART_USES);
    print_names(LABEL("Uses"), condition ? state_of_condition(condition) : NO_STATE, names, SIZE_MAX);
}

static struct form_state state_of_archive(json_object *archive)
{
    if (json_get(archive, "damage"))
        return BAD("damaged");
    if (!json_get(archive, "until"))
        return UNKNOWN;
    return json_get_bool(archive, "lags", true) ? BAD("lagging") : GOOD("continuous");
}

static void print_archive(struct form_label *label, json_object *archive)
{
    const char *address = json_get_string_or(archive, "address", "the archive");
    if (json_get(archive, "at_risk_s"))
        form_row(label, state_of_archive(archive), ": %s is %s behind", address,
                 moment_duration(json_get_int(archive, "at_risk_s", 0)).text);
    else if (archive)
        form_row(label, state_of_archive(archive), ": %s", address);
}

/* The backup file that would restore an item of the inventory; or NULL. */
static json_object *find_usable_backup(json_object *item)
{
    json_each(json_get_array(item, "backups"), backup)
        if (json_get_string(backup, "at") && !json_get(backup, "missing") && !json_get(backup, "unconfirmed") &&
            !json_says(backup, "kind", "archive"))
            return backup;
    return NULL;
}

/* If the deployment's sets of data have different last backups, the oldest one counts. NULL if there is none. */
static json_object *find_last_backup(json_object *status)
{
    json_object *oldest = NULL;
    json_each(json_get_array(status, "inventory"), item) {
        json_object *backup = json_get(item, "deployment_id") ? NULL : find_usable_backup(item);
        if (backup && (!oldest || strcmp(json_get_string(backup, "at"), json_get_string(oldest, "at")) < 0))
            oldest = backup;
    }
    return oldest;
}

static void print_backups(json_object *status)
{
    struct form_label *label = LABEL("Backup");
    json_object *backup = find_last_backup(status);
    print_archive(label, json_get(status, "archive"));
    if (backup)
        form_row(label, NO_STATE, "%s, to %s", time_of(backup, "at").text,
                 json_get_string_or(backup, "location", "a pipe"));
    else if (json_get(status, "last_backup"))
        form_row(label, NO_STATE, "%s", time_of(status, "last_backup").text);
    print_list(label, DOUBTFUL("missing for "), json_get_array(status, "not_backed_up"), NULL);
    if (label->is_shown)
        return;

    json_object *inventory = json_get_array(status, "inventory");
    if (inventory && !json_count(inventory))
        form_row(label, NO_STATE, "none (no stored data was found)");
    else
        form_row(label, UNKNOWN, "%s", "");
}

/* ---- Certificates ---- */

static const char *end_of(json_object *certificate)
{
    return json_get_string_or(certificate, "valid_until", "");
}

/* The valid ones share a row, with the date of the first that expires. */
static void print_certificates(json_object *status)
{
    struct form_label *label = LABEL("Certificate");
    AUTO_JSON json_object *all = json_object_new_array();
    json_each(json_get_array(status, "sites"), site)
        json_add_all(all, json_get_array(site, "by_name"));

    json_object *first = NULL;
    size_t valid = 0;
    json_each(all, certificate) {
        if (!json_says(certificate, "status", "valid")) {
            form_row(label, state_of_word(json_get_string(certificate, "status")), ": %s",
                     json_get_string(certificate, "name"));
            continue;
        }
        valid++;
        if (!first || strcmp(end_of(certificate), end_of(first)) < 0)
            first = certificate;
    }
    const char *others = valid > 1 ? SHORT_TEXT(48, " and %zu more", valid - 1) : "";
    if (first)
        form_row(label, GOOD("valid"), ": %s%s, until %.10s", json_get_string(first, "name"), others, end_of(first));
}

/* ---- Disk and memory ---- */

#define GIB ((double)(1 << 30))

struct usage {
    const char *node, *path; /* path: of a disk */
    int percent;
    double free_bytes, size_bytes;
};

typedef struct usage usage_reader(json_object *entry);

static struct usage read_disk(json_object *disk)
{
    return (struct usage){ json_get_string(disk, "node"), json_get_string(disk, "path"),
                           (int)json_get_int(disk, "used_percent", 0), json_get_double(disk, "free_bytes"),
                           json_get_double(disk, "size_bytes") };
}

static struct usage read_memory(json_object *memory)
{
    double size = json_get_double(memory, "size_bytes"), available = json_get_double(memory, "available_bytes");
    int percent = size > 0 ? (int)(100 * (size - available) / size + 0.5) : 0;
    return (struct usage){ json_get_string(memory, "node"), NULL, percent, available, size };
}

static void print_fullest(struct form_label *label, struct usage usage, bool has_many_nodes)
{
    AUTO_BUFFER struct buffer text = { 0 };
    buffer_printf(&text, "%d %% used, %.1f of %.1f GiB free", usage.percent, usage.free_bytes / GIB,
                  usage.size_bytes / GIB);
    if (usage.path)
        buffer_printf(&text, " on %s", usage.path);
    if (has_many_nodes)
        buffer_printf(&text, " (fullest: %s)", usage.node);
    form_row(label, NO_STATE, "%s", buffer_text(&text));
}

/* Prints the fullest of the entries, and the nodes that were not measured. */
static void print_usage(json_object *status, struct form_label *label, json_object *entries, usage_reader *read)
{
    AUTO_JSON json_object *measured = json_object_new_object();
    struct usage fullest = { .percent = -1 };
    json_each(entries, entry) {
        struct usage usage = read(entry);
        if (usage.size_bytes <= 0)
            continue;
        json_set_bool(measured, usage.node, true);
        if (usage.percent > fullest.percent)
            fullest = usage;
    }
    if (!fullest.node) {
        form_row(label, UNKNOWN, "%s", "");
        return;
    }

    json_object *members = json_get_array(status, "members");
    AUTO_JSON json_object *others = json_except(members, "name", measured);
    AUTO_JSON json_object *names = json_names(others, "name");
    print_fullest(label, fullest, json_count(members) > 1);
    print_names(label, UNKNOWN, names, NAMED_MAX);
}

/* ---- Problems ---- */

/* Prints a text unless the status's message or an earlier row has it. said: an array of these. */
static void print_once(struct form_label *label, json_object *said, const char *text)
{
    if (!text)
        return;
    json_each_string(said, earlier)
        if (strstr(earlier, text))
            return;
    json_add_string(said, text);
    form_row(label, NO_STATE, "%s", text);
}

static bool is_problem(json_object *status, json_object *condition)
{
    bool repeats_status = json_says(condition, "message", json_get_string(status, "status"));
    bool is_off = is_stopped(status) && json_says(condition, "part", PART_GATEWAY);
    return !condition_is_healthy(condition) && !repeats_status && !is_off;
}

static void print_problems(json_object *status)
{
    AUTO_JSON json_object *said = json_object_new_array();
    json_add_string(said, json_get_string_or(status, "message", ""));

    json_each(conditions_of_status(status), condition)
        if (is_problem(status, condition))
            print_once(LABEL("Problem"), said, json_get_string(condition, "message"));
    json_object *members = json_get_array(status, "members"), *member = json_at(members, 0);
    if (json_count(members) == 1 && !is_stopped(status))
        print_once(LABEL(json_get_bool(member, "healthy", false) ? "Note" : "Problem"), said,
                   json_get_string(member, "message"));

    json_each_string(json_get_array(status, "warnings"), warning)
        print_once(LABEL("Warning"), said, warning);
    print_once(LABEL("Warning"), said, json_get_string(json_get(status, "certificates"), "warning"));
    json_each(conditions_of_status(status), condition)
        if (json_says(condition, "state", CONDITION_WARNING))
            print_once(LABEL("Warning"), said, json_get_string(condition, "message"));
    json_each(json_get_array(status, "address_checks"), check)
        print_once(LABEL("Address"), said, json_get_string(check, "message"));
    print_list(LABEL("Alert"), NO_STATE, json_get_array(status, "alerts"), "message");
}

static bool has_idle_gateway(json_object *gateways)
{
    json_each(gateways, gateway) {
        bool is_refused = json_get_string(gateway, "health") && !json_says(gateway, "health", "healthy");
        if (is_refused || !json_says(gateway, "gateway", "serving") || json_get_string(gateway, "message"))
            return true;
    }
    return false;
}

/* ---- The whole ---- */

static void print_maintenance(json_object *status)
{
    json_object *page = json_get(status, "maintenance");
    if (is_stopped(status) && json_says(page, "wanted", "on"))
        form_row(LABEL("Maintenance"), DOUBTFUL("on"), ": visitors will get status 503 when the deployment starts");
    else if (json_says(page, "state", "on"))
        form_row(LABEL("Maintenance"), DOUBTFUL("on"), ": visitors get status 503 (turned on %s)",
                 time_of(page, "since").text);
    else if (page)
        form_row(LABEL("Maintenance"), DOUBTFUL("incomplete"),
                 ": not every gateway confirms that the maintenance page is %s",
                 json_get_string_or(page, "wanted", "on"));
}

static void print_rows(json_object *status)
{
    const char *capacity = json_get_string(json_get(status, "room"), "message");
    print_heading(status);
    print_urls(status);
    print_maintenance(status);
    print_release(status);
    print_leader(status);
    if (!json_count(json_get(status, "services")))
        print_programs(status);
    print_jobs(status);
    print_part(status, "Database", PART_DATABASE, DATABASE_SERVICE);
    print_part(status, "Cache", PART_CACHE, CACHE_SERVICE);
    print_uses(status);
    if (capacity)
        form_row(LABEL("Capacity"), NO_STATE, "%s", capacity);
    print_backups(status);
    if (is_stopped(status))
        return;
    print_certificates(status);
    print_usage(status, LABEL("Disk"), json_get_array(status, "space"), read_disk);
    print_usage(status, LABEL("Memory"), json_get_array(status, "node_memory"), read_memory);
}

/* Those of a plugin, and rare ones that have no row. */
static void print_remaining_fields(json_object *status)
{
    static const char *const in_rows[] = { "untried", "last_backup", "last_backup_url", "degraded_by", NULL };
    for (const char *const *name = in_rows; *name; name++)
        json_object_object_del(status, *name);
    if (is_stopped(status))
        json_object_object_del(status, "stopped_resources");
    print_other_fields_at(status, status_known_fields, FORM_MARGIN);
}

static int print_tables(struct program *program, json_object *status)
{
    json_object *members = json_get_array(status, "members"), *services = json_get_array(status, "services");
    json_object *gateways = json_get_array(json_get(status, "load_balancer"), "members");
    int code = json_count(members) > 1 ? status_print_members(program, members) : EXIT_OK;
    if (code == EXIT_OK && !is_stopped(status) && has_idle_gateway(gateways))
        code = status_print_gateways(program, gateways);
    if (code != EXIT_OK || !json_count(services))
        return code;
    putchar('\n');
    return services_print(program, services);
}

int status_print_summary(struct program *program, json_object *status)
{
    print_rows(status);
    print_remaining_fields(status);
    print_problems(status);
    if (json_get(status, "interrupted"))
        status_print_interrupted(json_get_string(status, "deployment_id"), status);
    status_print_holder(status);

    int code = print_tables(program, status);
    status_print_troubles(json_get_array(status, "services"));
    status_print_troubles(json_get_array(status, "programs"));
    return code;
}
