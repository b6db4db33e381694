/* run.c - runs each case in a child process, and collects the outcomes */
#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "operations/place/place.h"
#include "sdk/check/driver/driver.h"
#include "sdk/check/live/live.h"
#include "sdk/check/run.h"
#include "sdk/tool/child.h"

/* How many times the time limit a case gets: a live one or one of a machine driver, in which it holds for each step,
 * and one of a program, which is started for each of hundreds of calls. */
#define PROGRAM_SLOWNESS 5
#define LIVE_STEPS_MAX 15

/* One whole check. */
struct run {
    struct check_subject subject;
    const struct check_options *options;
    char *directory; /* of this run: state, deleted at the end */
    json_object *document;
    struct outcome *outcomes; /* of the cases so far */
    size_t count;
    const char *live_end; /* the live case that has not left a working deployment, or NULL */
    bool is_driver;
    const char *driver_end; /* the case after which a driver might leave machines behind, or NULL */
    memories_error **error;
};

static uint32_t time_limit_ms(const struct run *run, const struct check_case *check_case)
{
    if (check_case->live || run->is_driver)
        return run->options->timeout_ms * LIVE_STEPS_MAX;
    return run->options->timeout_ms * (plugin_is_program(run->subject.file) ? PROGRAM_SLOWNESS : 1);
}

static void note_driver_end(struct run *run, const struct outcome *outcome)
{
    const char *name = outcome->check_case->name;
    bool has_passed = outcome->is_complete && !outcome->skip;
    bool is_end = json_first_entry(outcome->left) || (driver_is_gate(name) && !has_passed);
    if (run->is_driver && is_end && !run->driver_end)
        run->driver_end = name;
}

/* The case because of which this one is skipped, or NULL. */
static const char *obstacle_of(const struct run *run, const struct check_case *check_case)
{
    if (check_case->live)
        return run->live_end;

    bool is_for_libraries = check_case->needs_library && plugin_is_program(run->subject.file);
    return is_for_libraries || driver_exemption(check_case->name, run->options) ? NULL : run->driver_end;
}

/* Runs `work` in a child as this case. */
static int run_child(struct run *run, const struct check_case *check_case, child_work *work, void *data)
{
    AUTO_CHILD_END struct child_end end;
    uint32_t timeout_ms = time_limit_ms(run, check_case);
    int failed = child_fork(work, data, timeout_ms, &end, run->error);
    if (failed)
        return failed;
    struct outcome *outcome = &run->outcomes[run->count++];
    outcome->check_case = check_case;
    if (outcome_read(outcome, &end, timeout_ms))
        return error_no_memory(run->error);

    note_driver_end(run, outcome);
    failed =
        leftovers_remove(&run->subject, outcome, run->is_driver ? timeout_ms : run->options->timeout_ms, run->error);
    if (!failed && child_interrupted())
        failed =
            error_set(run->error, MEMORIES_CANCELLED, "the check was interrupted in the case %s", check_case->name);
    if (check_case->live && !run->live_end &&
        (!outcome->is_complete || (outcome->skip && check_case->live != live_mark)))
        run->live_end = check_case->name;
    return failed;
}

/* Whether a list such as "a,b" contains the name. */
static bool is_among(const char *names, const char *name)
{
    size_t length = strlen(name);
    for (const char *at = names; at; at = strchr(at, ',') ? strchr(at, ',') + 1 : NULL)
        if (!strncmp(at, name, length) && (at[length] == ',' || !at[length]))
            return true;
    return false;
}

static bool is_wanted(const struct check_options *options, const struct check_case *check_case)
{
    const char *name = check_case->name;
    if (check_case->live && (!options->is_live || check_case->live == live_deploy))
        return options->is_live;
    if (options->only)
        return is_among(options->only, name);
    return options->address ? is_among("metadata,linking,describe,place", name) : strcmp(name, "place") != 0;
}

static int check_options(const char *path, const struct check_options *options, memories_error **error)
{
    struct plugin_file_name file;
    if (options->is_live && plugin_file_name_parse(path, &file) && file.kind != MEMORIES_PLUGIN_TOPOLOGY)
        return error_with_hint(error, MEMORIES_INVALID, "test a provider with `memories doctor --trial`",
                               "--live applies only to topologies");
    if (!options->is_live && options->only && strstr(options->only, "live-"))
        return error_set(error, MEMORIES_INVALID, "the cases whose names begin with live- require --live");
    for (const char *at = options->only; at && *at;) {
        size_t length = strcspn(at, ",");
        AUTO_FREE char *name = strndup(at, length);
        if (!text_equals(name, "load") && !ARRAY_FIND(check_cases, check_case_count, name, name))
            return error_with_hint(error, MEMORIES_INVALID, "memories-plugin(1) lists the cases",
                                   "there is no case \"%s\"", name ? name : "");
        at += length + (at[length] == ',');
    }
    return 0;
}

static int run_cases(struct run *run, check_progress_fn *on_case)
{
    static const struct check_case loading = { .name = "load", .rule = RULE_LOADING, .title = "the plugin loads" };
    on_case("load");
    int failed = run_child(run, &loading, case_process_load, &run->subject);
    json_object *plugin = run->outcomes[0].plugin;
    if (failed || !plugin)
        return failed;
    json_object *slots = json_ref(json_get(plugin, "slots"));
    json_object_object_del(plugin, "slots");
    run->is_driver = json_get_bool(plugin, "is_driver", false);
    if (!run->is_driver)
        json_object_object_del(plugin, "is_driver");
    if (json_set(run->document, "plugin", json_ref(plugin)) || json_set(run->document, "slots", slots))
        return error_no_memory(run->error);
    uint32_t kind = plugin_kind_of(json_get_string(plugin, "kind"));
    array_each_while(check_cases, check_case_count, check_case, !failed) {
        struct case_work work = { &run->subject, check_case, obstacle_of(run, check_case) };
        if (text_begins_with(check_case->name, DRIVER_CASE_PREFIX) && !run->is_driver)
            continue;
        if ((check_case->kind && check_case->kind != kind) || !is_wanted(run->options, check_case))
            continue;
        on_case(check_case->name);
        failed = run_child(run, check_case, case_process_run, &work);
    }
    return failed;
}

/* Deletes the deployments of the live cases, and then the directory that has their records. */
static int clean_up(struct run *run)
{
    AUTO_CHILD_END struct child_end end = { 0 };
    bool is_left = run->options->is_live &&
                   (child_fork(live_remove, &run->subject, run->options->timeout_ms * LIVE_STEPS_MAX, &end, NULL) ||
                    end.exit_code);
    if (!is_left) {
        directory_remove(run->directory, NULL);
        return 0;
    }
    memories_error_free(STEAL(*run->error));
    error_set(run->error, MEMORIES_FAILED, "the test deployments that the check created could not be deleted");
    error_hint(run->error, "list and delete the test deployments by running memories with MEMORIES_STATE_DIR=%s/live",
               run->directory);
    return MEMORIES_FAILED;
}

static int make_directory(struct run *run)
{
    const char *temporary = secure_getenv("TMPDIR");
    run->directory = text_format("%s/memories-check-XXXXXX", temporary && *temporary == '/' ? temporary : "/tmp");
    if (!run->directory)
        return error_no_memory(run->error);
    if (!mkdtemp(run->directory))
        return error_set_errno(run->error, errno, "can't create a directory like %s", run->directory);
    run->subject.state_dir = run->directory;
    return 0;
}

static int begin_document(struct run *run)
{
    run->document = json_build(JSON_TEXT("file", run->subject.file), JSON_REF("plugin", NULL), JSON_REF("slots", NULL),
                               JSON_NEW("cases", json_object_new_array()), JSON_INT("passed", 0), JSON_INT("failed", 0),
                               JSON_INT("skipped", 0), JSON_INT("inapplicable", 0));
    run->outcomes = calloc(check_case_count + 1, sizeof *run->outcomes);
    return run->outcomes && run->document ? 0 : error_no_memory(run->error);
}

static int end_document(struct run *run)
{
    int failed = repeats_merge(run->outcomes, run->count);
    for (size_t i = 0; !failed && i < run->count; i++)
        failed = outcome_record(&run->outcomes[i], run->document);
    return failed ? error_no_memory(run->error) : 0;
}

/* A link to a program keeps its name, which makes it a plugin. */
char *check_locate(const char *file)
{
    AUTO_FREE char *here = plugin_is_program(file) && !access(file, F_OK) ? strdup(file) : NULL;
    AUTO_FREE char *directory = here ? realpath(dirname(here), NULL) : NULL;
    const char *slash = strrchr(file, '/');
    return directory ? text_format("%s/%s", directory, slash ? slash + 1 : file) : realpath(file, NULL);
}

json_object *check_run(const char *file, const struct check_options *options, check_progress_fn *on_case,
                       memories_error **error)
{
    AUTO_FREE char *absolute = check_locate(file);
    struct run run = { .subject = { .file = absolute ? absolute : file, .options = options },
                       .options = options,
                       .error = error };
    AUTO_FREE char *address = NULL;
    if (options->address && !(run.subject.address = address = place_normal_address(options->address, error)))
        return NULL;
    int failed = check_options(file, options, error);
    if (!failed && !absolute) {
        failed = error_set_errno(error, errno, "can't check %s", file);
        if (!strchr(file, '/'))
            error_hint(error,
                       "the command `check` requires the path of a plugin file; `memories-plugin doctor %s` shows "
                       "the path",
                       file);
    }
    if (!failed)
        failed = FIRST_FAILURE(subject_read(&run.subject, options, error), make_directory(&run), begin_document(&run),
                               run_cases(&run, on_case), end_document(&run));
    for (size_t i = 0; i < run.count; i++)
        outcome_clear(&run.outcomes[i]);
    free(run.outcomes);
    if (run.subject.state_dir)
        failed |= clean_up(&run);
    free(run.directory);
    json_object_put(run.subject.config);
    json_object_put(run.subject.spec);
    if (failed)
        json_object_put(STEAL(run.document));
    return run.document;
}
