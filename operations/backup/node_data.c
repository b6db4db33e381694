/* node_data.c - runs the steps of node_data.sh on the data of nodes, see node_data.h */
#include "operations/backup/node_data.h"

#include <libgen.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/backup/restore_record.h"
#include "operations/bootstrap/archive_service.h"
#include "operations/node/node_command.h"
#include "operations/node/units.h"
#include "operations/record/care.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"

/* How long is waited for machines that boot and install their packages, unless the caller or the environment sets a
 * limit; and for a connection that was lost, unless the caller's is sooner. */
#define AWAIT_MS (15 * 60 * 1000)
#define RECONNECT_MS (2 * 60 * 1000)
/* Some clouds give a new machine its keys only after it answers logins. */
#define DENIED_MS (60 * 1000)
#define AGAIN_MS 2000
/* Used if the configuration does not say how long services may take to start. */
#define START_PERIOD_S 10

/* the text of node_data.sh */
extern const char script_node_data[];

bool node_data_are_here(const struct plugin *provider)
{
    return json_get_bool(provider->description, "local_data", false) && provider->ops.provider.power;
}

bool node_data_can(const struct plugin *provider)
{
    return node_data_are_here(provider) ||
           (provider->ops.provider.enter && json_get_string(provider->description, "service_units"));
}

/* ---- Directories on this machine ---- */

/* "%d/etcd" is in the directory that the provider names for the node. */
json_object *node_data_paths(struct session *session, const char *suffix, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *directories = json_object_new_object(), *paths = json_object_new_object();
    json_object *nodes = record_nodes(session->record);
    int failed = !resources || !paths;
    json_each_while(resources, resource, !failed) {
        const char *node = resource_node(resource);
        const char *directory = json_get_string(resource_outputs(resource), "data_directory");
        failed = node && directory && json_set_string(directories, node, directory);
    }
    for (size_t i = 0; !failed && i < json_count(nodes); i++) {
        const char *name = json_get_string(json_at(nodes, i), "name"), *directory = json_get_string(directories, name);
        json_each_string_while(json_get_array(json_at(nodes, i), "data"), place, !failed) {
            const char *below = text_after(place, "%d");
            AUTO_FREE char *path = directory && below ? text_format("%s%s%s", directory, below, suffix) : NULL;
            failed = !path || json_set_string(json_ensure_object(paths, name), place, path);
        }
    }
    if (!failed)
        return STEAL(paths);
    error_set(error, MEMORIES_FAILED, "can't determine where the nodes of %s store their data", session->id);
    return NULL;
}

char *node_data_directory(struct session *session, memories_error **error)
{
    bool is_here = node_data_are_here(session->provider);
    AUTO_JSON json_object *paths = is_here ? node_data_paths(session, "", error) : NULL;
    const char *directory = ".";
    size_t count = 0;
    json_each_member(paths, node, places) {
        json_each_member(places, place, path) {
            directory = json_object_get_string(path);
            count++;
        }
    }
    if (is_here && count != 1) {
        if (paths)
            error_set(error, MEMORIES_UNSUPPORTED, "the data of %s is in %zu locations, expected exactly one",
                      session->id, count);
        return NULL;
    }
    char *copy = strdup(directory);
    return copy ? copy : error_null(error);
}

int node_data_sync(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    int failed = resources ? 0 : MEMORIES_FAILED;
    dev_t synced = 0; /* the nodes share one file system, as a rule */
    json_each_while(resources, resource, !failed) {
        const char *directory = json_get_string(resource_outputs(resource), "data_directory");
        /* its parent, because it may belong to the node's own user */
        AUTO_FREE char *copy = directory ? strdup(directory) : NULL;
        const char *parent = copy ? dirname(copy) : NULL;
        struct stat info;
        if (directory && !copy)
            return error_no_memory(error);
        if (!parent || stat(parent, &info) || info.st_dev == synced)
            continue;
        failed = file_sync_disk(parent, error);
        synced = info.st_dev;
    }
    return failed;
}

/* ---- One step on one node ---- */

/* The steps of the script, and what an error says about a node on which one has failed. */
static const struct {
    const char *step, *doing;
} steps[] = {
    { "look", "be used: memories did not set up this node" },
    { "await", "finish its setup" },
    { "pause", "stop its services" },
    { "start", "start its services" },
    { "watch", "keep its services running" },
    { "receive", "receive the data" },
    { "fill", "restore the data from the archive" },
    { "hold_jobs", "pause its jobs" },
    { "clear", "receive the data" },
    { "mend", "recover its data directory" },
    { "set_aside", "save its previous data" },
    { "put", "move the restored data into place" },
    { "allow_back", "put its previous data back" },
    { "back", "put its previous data back" },
    { "forget", "remove the restore's temporary files" },
};

static const char *describe(const char *step)
{
    size_t i = 0;
    while (i < ARRAY_COUNT(steps) - 1 && strcmp(steps[i].step, step) != 0)
        i++;
    return steps[i].doing;
}

/* Adds the places of the data as the script needs them: "etcd" for "%d/etcd", and "." for "%d". */
static int add_places(json_object *words, json_object *node)
{
    int failed = 0;
    json_each_string_while(json_get_array(node, "data"), place, !failed)
        failed = json_add_string(words, !strncmp(place, "%d/", 3) && place[3] ? place + 3 : ".");
    return failed;
}

/* How long the services may take to start; in this time they may also end again. */
static int add_start_period(struct session *session, json_object *words, json_object *node)
{
    json_object *health = json_get_object(record_spec(session->record), "health");
    int64_t delay_ms = 0;
    json_each(json_get_array(json_get_object(node, "bootstrap"), "services"), service) {
        int64_t its_ms = json_get_int(service, "start_delay_ms", 0);
        delay_ms = its_ms > delay_ms ? its_ms : delay_ms;
    }
    return json_add_format(words, "%lld",
                           (long long)(json_get_int(health, "start_period_s", START_PERIOD_S) + delay_ms / 1000));
}

struct step {
    const char *name;
    int file;              /* a file that the script reads, or 0 */
    int64_t timeout_ms;    /* 0: no limit */
    struct way_back **way; /* not NULL: the step goes on, as this way back */
    const char *filled;    /* of "fill": the one place that it is for */
    bool is_operator;      /* of "fill": it reads the archive with the user's own credentials */
    struct buffer *output; /* gets what the script prints; or NULL */
};

static int add_arguments(struct session *session, json_object *words, json_object *node, const struct step *step)
{
    if (!step->filled)
        return strcmp(step->name, "watch") != 0 ? add_places(words, node) : add_start_period(session, words, node);
    const char *const command[] = { step->filled + strlen("%d"), ARCHIVE_STEP_WORDS(true, "fetch"), NULL };
    return login_add_words(words, false, command);
}

/* The members of a cluster have to change their data together. */
static bool is_alone(const struct session *session)
{
    return !node_data_are_here(session->provider) && json_count(record_nodes(session->record)) == 1;
}

static json_object *make_command(struct session *session, json_object *node, const struct step *step)
{
    AUTO_JSON json_object *words = json_object_new_array();
    AUTO_FREE char *script = text_format("%s%s%s", is_alone(session) ? "is_alone=yes\n" : "",
                                         strcmp(step->name, "pause") ? "" : script_way_back, script_node_data);
    const char *const start[] = { "sh", "-c", script, "sh", step->name, NULL };
    int failed = !script || login_add_words(words, false, start) || json_add_string(words, units_prefix(session)) ||
                 add_arguments(session, words, node, step);
    return failed ? NULL : STEAL(words);
}

/* The host keys of machines that were just created can't be known yet. In the later phases, which send no data, such a
 * machine may have replaced a lost one. */
static enum exec_trust choose_trust(json_object *record)
{
    bool may_be_new = record_has_irreversible_restore(record) || pending_is_restoring(record, "wanted");
    return may_be_new ? EXEC_NEW_MACHINE : EXEC_KNOWN_MACHINE;
}

static int take_step_there(struct session *session, json_object *node, const struct step *step, memories_error **error)
{
    AUTO_JSON json_object *words = make_command(session, node, step);
    AUTO_FREE const char **arguments = words ? child_arguments(words) : NULL;
    if (!arguments)
        return error_no_memory(error);
    const struct node_command command = { .node = json_get_string(node, "name"),
                                          .words = arguments,
                                          .trust = choose_trust(session->record),
                                          .doing = describe(step->name),
                                          .file = step->file,
                                          .output = step->output,
                                          .timeout_ms = step->timeout_ms };
    return step->way ? way_back_open(session, &command, step->way, error) : node_command_run(session, &command, error);
}

/* lock: see node_data.sh. What the script prints is a warning, unless the step takes it. */
static int take_step_at(struct session *session, const char *node, const char *path, const char *lock,
                        const struct step *step, memories_error **error)
{
    AUTO_BUFFER struct buffer warning = { 0 };
    const char *const words[] = { "sh",
                                  "-c",
                                  script_node_data,
                                  "sh",
                                  step->name,
                                  lock,
                                  path,
                                  step->filled ? "" : NULL,
                                  ARCHIVE_STEP_WORDS(false, "fetch"),
                                  NULL };
    const struct node_command command = { .node = node,
                                          .words = words,
                                          .is_here = true,
                                          .needs_credentials = step->is_operator,
                                          .doing = describe(step->name),
                                          .file = step->file,
                                          .output = step->output ? step->output : &warning };
    if (step->file)
        lseek(step->file, 0, SEEK_SET); /* each place gets all of the archive */
    int failed = node_command_run(session, &command, error);
    if (warning.length)
        session_say(session, MEMORIES_EVENT_WARNING, "restore", warning.data);
    return failed;
}

static int take_step(struct session *session, json_object *node, const struct step *step, memories_error **error)
{
    if (!node_data_are_here(session->provider))
        return take_step_there(session, node, step, error);
    const char *name = json_get_string(node, "name");
    AUTO_JSON json_object *paths = node_data_paths(session, "", error);
    /* It stays until restore_forget: an undo may find the disk full. */
    AUTO_FREE char *lock = restore_path(session, RESTORE_NODES);
    int failed = !paths ? MEMORIES_FAILED : lock ? directory_make(lock, 0700, error) : error_no_memory(error);
    if (failed)
        return failed;
    json_each_member(json_get(paths, name), place, path) {
        if (!failed && (!step->filled || !strcmp(place, step->filled)))
            failed = take_step_at(session, name, json_object_get_string(path), lock, step, error);
    }
    return failed;
}

int node_data_receive(struct session *session, json_object *node, int file, memories_error **error)
{
    return take_step(session, node, &(struct step){ .name = "receive", .file = file }, error);
}

/* Passes the warnings on, and returns the last line of JSON, or NULL. Other lines are those of a login's scripts. */
static json_object *read_fetch_output(struct session *session, char *output)
{
    json_object *report = NULL;
    while (output) {
        const char *line = text_make_printable(strsep(&output, "\n"));
        const char *warning = text_after(line, "memories: ");
        if (warning)
            session_say(session, MEMORIES_EVENT_WARNING, "restore", warning);
        else if (*line == '{')
            json_replace(&report, json_parse(line, "the node's report", NULL));
    }
    return report;
}

int node_data_fetch(struct session *session, json_object *recipe, json_object *state, memories_error **error)
{
    const char *place = json_get_string(json_get(recipe, "layout"), "place");
    json_object *node = json_at(record_nodes(session->record), 0);
    if (!place || !json_has_string(json_get(node, "data"), place))
        return error_set(error, MEMORIES_INVALID,
                         "the nodes of %s have no data directory into which the archive's data can be restored",
                         session->id);
    if (care_put_archive_identity(recipe, node_data_are_here(session->provider) ? NULL : session->record))
        return error_no_memory(error);

    char *text = json_set_string(recipe, "program", script_archiver_steps) ? NULL : json_text(recipe);
    AUTO_FD int file = text ? memory_file_new(text) : -1;
    text_wipe(&text);
    if (file < 0)
        return error_no_memory(error);

    AUTO_BUFFER struct buffer output = { 0 };
    bool is_operator = json_get_bool(json_get(recipe, "access"), "is_operator", false);
    const struct step step = { "fill", file, .filled = place, .is_operator = is_operator, .output = &output };
    int failed = take_step(session, node, &step, error);
    AUTO_JSON json_object *report = read_fetch_output(session, output.data);
    if (failed)
        return failed;

    if (json_get_bool(recipe, "is_partial", false) && !json_get_array(report, "missing"))
        return error_set(error, MEMORIES_FAILED,
                         "the node of %s did not report which data is missing from the archive; a partial restore "
                         "requires that report",
                         session->id);
    return json_set_optional_ref(state, RESTORE_REPORT, report) ? error_no_memory(error) : 0;
}

int node_data_pause(struct session *session, struct way_back **way, memories_error **error)
{
    json_object *holder = NULL, *nodes = record_nodes(session->record);
    json_each(nodes, node) {
        if (!json_count(json_get_array(node, "data")))
            continue;
        if (holder)
            return error_set(error, MEMORIES_UNSUPPORTED, "the data of %s is on more than one node", session->id);
        holder = node;
    }
    return holder ? take_step(session, holder, &(struct step){ .name = "pause", .way = way }, error) : 0;
}

/* ---- Retries ---- */

/* Whether the keys have been refused for so long that the cloud will not install them any more. *since_ms: when the
 * node began to refuse them; 0: it does not. */
static bool is_denied(int64_t *since_ms, const memories_error *problem)
{
    int64_t now = clock_monotonic_ms();
    if (!problem->is_login_denied)
        *since_ms = 0;
    else if (!*since_ms)
        *since_ms = now;
    return *since_ms && now - *since_ms >= DENIED_MS;
}

/* Reports a problem unless it is the last one again, which *said keeps. */
static void say_problem(struct session *session, char **said, const memories_error *problem)
{
    const char *output = memories_error_output(problem);
    AUTO_FREE char *text = text_format("%s%s%.*s", memories_error_message(problem), output ? ": " : "",
                                       output ? (int)strcspn(output, "\n") : 0, output ? output : "");
    if (!text || text_equals(text, *said))
        return;
    session_say(session, MEMORIES_EVENT_PROGRESS, "restore", text);
    free(*said);
    *said = STEAL(text);
}

static int give_up(struct session *session, json_object *node, memories_error *problem, memories_error **error)
{
    error_set(error, MEMORIES_TIMEOUT, "node %s of %s did not become usable within %lld s",
              json_get_string(node, "name"), session->id, (long long)(session->options.timeout_ms / 1000));
    error_deployment_hint(error, "continue with: memories resume %s", session->id);
    error_chain(error, problem);
    return MEMORIES_TIMEOUT;
}

struct retries {
    const char *step;
    int64_t own_ms;       /* for how long */
    bool may_take_longer; /* when the caller's limit is later */
    bool is_cut_off;      /* a step that is under way ends with the limit */
    /* Whether another try may succeed. NULL: there is only one. */
    bool (*may_pass)(const memories_error *problem);
};

static int retry(struct session *session, json_object *node, const struct retries *retries, memories_error **error)
{
    AUTO_WAIT struct wait wait =
        retries->may_take_longer ? wait_by_default(session, retries->own_ms) : wait_at_most(session, retries->own_ms);
    int64_t denied_since_ms = 0;
    AUTO_FREE char *said = NULL;
    for (;;) {
        AUTO_ERROR memories_error *problem = NULL;
        struct step step = { .name = retries->step };
        if (retries->is_cut_off)
            step.timeout_ms = wait_left_ms(&wait) + 1; /* 0 would be no limit */
        if (!take_step(session, node, &step, &problem))
            return 0;

        bool may_pass = retries->may_pass && retries->may_pass(problem) && !is_denied(&denied_since_ms, problem);
        if (may_pass && session_is_out_of_time(session))
            return give_up(session, node, STEAL(problem), error);
        if (!may_pass || wait_is_over(&wait))
            return error_move(error, STEAL(problem));

        say_problem(session, &said, problem);
        int failed = wait_for_node(&wait, json_get_string(node, "name"), AGAIN_MS, error);
        if (failed)
            return failed;
    }
}

static bool is_lost_connection(const memories_error *problem)
{
    return memories_error_code(problem) == MEMORIES_TRANSIENT;
}

/* A machine that is starting does not have all programs and systemd units yet. */
static bool is_unfinished(const memories_error *problem)
{
    int code = memories_error_code(problem);
    return code == MEMORIES_TRANSIENT || code == MEMORIES_FAILED || code == MEMORIES_CONFLICT;
}

static int for_nodes(struct session *session, const struct retries *retries, json_object *left_out,
                     memories_error **error)
{
    int failed = 0;
    json_each_while(record_nodes(session->record), node, !failed)
        if (json_count(json_get_array(node, "data")) && !json_get(left_out, json_get_string(node, "name")))
            failed = retry(session, node, retries, error);
    return failed;
}

int node_data_step(struct session *session, const char *step, memories_error **error)
{
    return for_nodes(session, &(struct retries){ .step = step }, NULL, error);
}

bool node_data_may_go_on_alone(struct session *session)
{
    if (!is_alone(session))
        return false;

    AUTO_JSON json_object *lost = session_find_lost(session, NULL);
    if (lost && json_first_entry(lost))
        return false;

    return node_data_step(session, "allow_back", NULL) != 0;
}

int node_data_insist(struct session *session, const char *step, json_object *left_out, memories_error **error)
{
    const struct retries retries = { .step = step, .own_ms = RECONNECT_MS, .may_pass = is_lost_connection };
    return for_nodes(session, &retries, left_out, error);
}

int node_data_await(struct session *session, memories_error **error)
{
    int64_t given_ms = session->context->operation_timeout_ms;
    const struct retries retries = { .step = "await",
                                     .own_ms = given_ms ? given_ms : AWAIT_MS,
                                     .may_take_longer = true,
                                     .is_cut_off = true,
                                     .may_pass = is_unfinished };
    return for_nodes(session, &retries, NULL, error);
}
