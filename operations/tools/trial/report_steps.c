/* report_steps.c - the steps of a trial that ask for status, logs and metrics, see trial_steps.h */
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/tools/trial/trial_steps.h"

/* A balancer's word on a node that has just come back may be this old. */
#define STATUS_MS 60000
/* A cloud's agent has to be installed first, and sends in batches. */
#define LOGS_MS 900000
#define LOG_LINES 20
/* The other lines of a console may identify the account. */
#define CONSOLE_PREFIX "memories: "
#define CONSOLE_LINES_MAX 300

json_object *trial_ask_status(struct trial *trial, memories_error **error)
{
    memories_cluster_status *status = memories_status(trial->context, trial->id, error);
    json_object *document = status ? json_parse(memories_cluster_status_json(status), "a status", error) : NULL;
    memories_cluster_status_free(status);
    return document;
}

int trial_status(struct trial *trial, char **text, memories_error **error)
{
    for (int64_t deadline_ms = clock_monotonic_ms() + STATUS_MS;;) {
        AUTO_JSON json_object *status = trial_ask_status(trial, error);
        if (!status)
            return MEMORIES_FAILED;
        if (json_says(status, "status", "running"))
            return trial_saw(text, error, "the deployment is running");
        const char *message = json_get_string(status, "message");
        if (!trial_pause(trial, deadline_ms))
            return error_set(error, MEMORIES_FAILED, "the deployment is %s: %s", json_get_string(status, "status"),
                             message ? message : "no reason is given");
    }
}

struct search {
    const char *part;
    bool is_found;
};

static int on_line(const struct memories_log_line *line, void *user_data)
{
    struct search *search = user_data;
    search->is_found = search->is_found || memmem(line->text, line->length, search->part, strlen(search->part));
    return 0;
}

static int await_line(struct trial *trial, const char *part, memories_error **error)
{
    const struct memories_log_options options = { .size = sizeof options, .lines = LOG_LINES };
    struct search search = { .part = part };
    int64_t deadline_ms = clock_monotonic_ms() + LOGS_MS;
    do {
        int failed = memories_log_lines(trial->context, trial->id, &options, on_line, &search, error);
        if (failed || search.is_found)
            return failed;
    } while (trial_pause(trial, deadline_ms));
    return error_set(error, MEMORIES_FAILED, "the output of the node's program has not arrived in the logs");
}

int trial_logs(struct trial *trial, char **text, memories_error **error)
{
    return FIRST_FAILURE(await_line(trial, "", error), trial_saw(text, error, "the node's log lines have arrived"));
}

int trial_way_out(struct trial *trial, char **text, memories_error **error)
{
    int failed = await_line(trial, TRIAL_WAY_OUT_LINE, error);
    return failed ? failed : trial_saw(text, error, "the node has installed a package, and its log lines have arrived");
}

static int on_console_line(const struct memories_log_line *line, void *user_data)
{
    json_object *lines = user_data;
    const char *own = memmem(line->text, line->length, CONSOLE_PREFIX, strlen(CONSOLE_PREFIX));
    if (!own)
        return 0;
    if (json_count(lines) == CONSOLE_LINES_MAX)
        json_object_array_del_idx(lines, 0, 1);
    return json_add_object(lines, JSON_TEXT("node", line->node),
                           JSON_NEW("line", json_object_new_string_len(own, (int)(line->text + line->length - own))));
}

json_object *trial_console(struct trial *trial, memories_error **error)
{
    const struct memories_log_options options = { .size = sizeof options, .flags = MEMORIES_LOG_CONSOLE };
    AUTO_JSON json_object *lines = json_object_new_array();
    if (!lines)
        return error_null(error);
    return memories_log_lines(trial->context, trial->id, &options, on_console_line, lines, error) ? NULL : STEAL(lines);
}

/* A node of this age need not have any points yet. */
int trial_metrics(struct trial *trial, char **text, memories_error **error)
{
    memories_metrics *metrics = memories_metrics_get(trial->context, trial->id, NULL, NULL, NULL, 0, error);
    if (!metrics)
        return MEMORIES_FAILED;
    size_t count = memories_metrics_count(metrics), measured = 0;
    for (size_t i = 0; i < count; i++)
        measured += memories_metrics_point_count(metrics, i) != 0;
    memories_metrics_free(metrics);
    return trial_saw(text, error, "%zu of %zu metrics have values so far", measured, count);
}
