/* case_process.c - the child process of a case, see run.h */
#include "sdk/check/run.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/http/http.h"
#include "core/loader/name.h"
#include "core/loader/slot.h"
#include "sdk/check/driver/driver.h"
#include "sdk/check/live/live.h"
#include "sdk/check/watch/guard.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

static int on_stream(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct check *check = user_data;
    bool is_header = count > 4 && !memcmp(bytes, "==> ", 4);
    check->streamed_headers += is_header;
    for (size_t i = 0; !is_header && i < count; i++)
        check->streamed_lines += bytes[i] == '\n';
    if (check->stream_nodes && !check->streamed_node && !json_get(check->stream_nodes, node ? node : ""))
        check->streamed_node = strdup(node ? node : "");
    return check->stream_end && ++check->streamed >= check->stream_end;
}

static void on_progress(size_t index, const char *text, void *user_data)
{
    struct check *check = user_data;
    if (check->driver_depth != DRIVER_LOGINS)
        return;

    free(STEAL(check->progress));
    text_keep(&check->progress, text);
}

/* A slot broke a rule after it had answered all operations. The core uses the answers, and only logs the rest. */
static void on_late_failure(const memories_error *failure, void *user_data)
{
    if (check_is_defect(failure))
        check_fail_error(user_data, NULL, error_copy(failure));
}

/* Called in the child, where nothing is loaded yet. NULL after a failure, which is reported. */
static const struct plugin *load(struct check *check)
{
    memories_error *error = NULL;
    const struct plugin *plugin =
        probe_install(check->subject->file, &error) ? NULL : loader_open_file(check->subject->file, NULL, &error);
    if (!plugin)
        check_fail_error(check, NULL, error);
    return plugin;
}

bool case_process_begin(struct check *check, const struct check_subject *subject, int report)
{
    *check = (struct check){ .subject = subject, .report = report };
    guard_catch_crashes(report);
    setenv("MEMORIES_PLUGIN_CHECK", "1", 1); /* see memories_plugin.py */
    watch_begin(check);
    check->plugin = load(check);
    if (check->plugin)
        sample_watch_credentials(check);
    check->http = check->plugin ? http_client_new(NULL) : NULL;
    check->environment = (struct call_environment){
        .cancel = &check->cancel,
        .http = check->http,
        .on_progress = on_progress,
        .on_stream = on_stream,
        .on_late_failure = on_late_failure,
        .user_data = check,
    };
    return check->plugin;
}

/* A case that is named after a slot does not apply to a plugin without that slot. */
static void run_case(struct check *check, const struct check_case *check_case)
{
    const struct slot *slot = check->plugin ? slot_find(check->plugin->kind, check_case->name) : NULL;
    const char *reason = SHORT_TEXT(64, "the plugin has no slot %s", check_case->name);
    const struct check_options *options = check->subject->options;
    const char *exemption = driver_is(check->plugin) ? driver_exemption(check_case->name, options) : NULL;
    if (driver_is(check->plugin))
        check->driver_depth = driver_depth_of(check_case->name, options);

    if (exemption)
        check_not_applicable(check, exemption);
    else if (slot && !slot_is_filled(check->plugin, slot))
        check_not_applicable(check, reason);
    else if (check_case->needs_library && plugin_is_program(check->subject->file))
        check_not_applicable(check, "the plugin is an executable, not a shared library");
    else if (check_case->live)
        live_run(check, check_case);
    else
        check_case->run(check);
}

/* Runs the case once more with the keys that the configuration lacks. No service gets invented credentials. */
static void run_with_sample(struct check *check, const struct check_case *check_case)
{
    static struct check_subject fuller;
    bool was_applicable = !check->inapplicable;
    bool is_topology = check->plugin->kind == MEMORIES_PLUGIN_TOPOLOGY;
    if (check->failed || check->skipped || (!is_topology && !watch_is_self_contained()))
        return;
    fuller = *check->subject;
    if (!(fuller.config = sample_config(check, false)))
        return;
    AUTO_JSON json_object *added = json_copy(fuller.config);
    json_each_member(added ? check->subject->config : NULL, key, value) {
        json_object_object_del(added, key);
    }
    check_report(check->report, "{\"sample\":%s}", json_object_to_json_string(added));
    check->subject = &fuller;
    check_not_applicable(check, NULL);
    run_case(check, check_case);
    if (was_applicable)
        check_not_applicable(check, NULL);
}

static void report_end(const struct check *check)
{
    check_report(check->report, "{\"end\":true,\"complete\":%s}", check->failed ? "false" : "true");
}

int case_process_run(int report, void *data)
{
    const struct case_work *work = data;
    static struct check check;
    check = (struct check){ .subject = work->subject, .report = report };
    if (work->check_case->setup)
        work->check_case->setup();
    if (work->obstacle && work->check_case->live)
        check_skip(&check, "the earlier test case %s left no working deployment", work->obstacle);
    else if (work->obstacle)
        check_skip(&check,
                   "the test case %s did not pass, so the check creates no more machines: it might be unable to "
                   "delete them",
                   work->obstacle);
    else if (work->check_case->before_load || case_process_begin(&check, work->subject, report))
        run_case(&check, work->check_case);
    if (check.plugin && !work->check_case->live)
        run_with_sample(&check, work->check_case);
    AUTO_JSON json_object *reason = check.inapplicable ? json_object_new_string(check.inapplicable) : NULL;
    if (reason)
        check_report(report, "{\"inapplicable\":%s}", json_object_to_json_string(reason));
    report_end(&check);
    return 0;
}

static json_object *describe_plugin(const struct plugin *plugin)
{
    const char *abi = SHORT_TEXT(32, "%u.%u", plugin->abi_major, plugin->abi_minor);
    const char *needs = SHORT_TEXT(32, "%u.%u", plugin->abi_major, plugin->abi_minor_needed);
    return json_build(
        JSON_TEXT("kind", plugin_kind_name(plugin->kind)), JSON_TEXT("name", plugin->name),
        JSON_TEXT("version", plugin->version), JSON_TEXT("abi", abi), JSON_TEXT("needs", needs),
        JSON_TEXT("threads", plugin->thread_model == MEMORIES_THREADS_CONCURRENT ? "concurrent" : "serialised"),
        JSON_BOOL("is_driver", driver_is(plugin)), JSON_NEW("slots", check_slots(plugin)));
}

int case_process_load(int report, void *data)
{
    static struct check check;
    if (case_process_begin(&check, data, report)) {
        AUTO_JSON json_object *line = json_object_new_object();
        AUTO_FREE char *text = json_set(line, "plugin", describe_plugin(check.plugin)) ? NULL : json_text(line);
        check_report(report, "%s", text ? text : "");
    }
    report_end(&check);
    return 0;
}
