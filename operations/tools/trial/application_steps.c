/*
 * application_steps.c - the steps of a trial that work with examples/django, see trial_steps.h
 *
 * Each visit adds a row to the application's table, and the page says how many there are. So a visit shows both that
 * the database takes writes and that it has all earlier ones.
 */
#include <inttypes.h>
#include <stdlib.h>

#include <memories/run.h>

#include "common/base/child.h"
#include "core/base/error.h"
#include "operations/config/config.h"
#include "operations/tools/trial/trial_steps.h"

#define VISIT_PATH "/visit"
#define VISIT_GREETING "Hello, visitor "
#define RUN_MS 120000
#define RUN_OUTPUT_BYTES 4096

int trial_visit(struct trial *trial, char **text, memories_error **error)
{
    AUTO_FREE char *page = client_read_page(trial, VISIT_PATH, error);
    if (!page)
        return MEMORIES_FAILED;
    const char *number = text_after(page, VISIT_GREETING);
    if (!number)
        return error_set(error, MEMORIES_FAILED, "the page " VISIT_PATH " shows no visitor count: %.100s", page);
    int64_t expected = trial->rows + 1;
    trial->rows = strtoll(number, NULL, 10);
    trial->has_data = true;
    if (trial->rows != expected)
        return error_set(error, MEMORIES_FAILED, "the number of rows in the database is %" PRId64 ", not %" PRId64,
                         trial->rows, expected);
    return trial_saw(text, error, "an HTTPS request to the application has written row %" PRId64 "%s", expected,
                     expected > 1 ? ", and the application's response counts the earlier rows too" : "");
}

/* As `memories run`, for a line of sh that prints a number. */
static int run_for_number(struct trial *trial, const char *line, int64_t *number, memories_error **error)
{
    const char *const words[] = { "sh", "-c", line, NULL };
    const struct memories_exec_options options = { .size = sizeof options, .command = words };
    AUTO_JSON json_object *way =
        trial_document(memories_run_command(trial->context, trial->id, &options, error), error);
    AUTO_FREE const char **arguments = way ? child_arguments(json_get_array(way, "command")) : NULL;
    if (!arguments)
        return way ? error_no_memory(error) : MEMORIES_FAILED;
    AUTO_BUFFER struct buffer output = { 0 };
    const struct child child = { .arguments = arguments,
                                 .output = &output,
                                 .output_bytes_max = RUN_OUTPUT_BYTES,
                                 .cancel = &trial->context->cancel,
                                 .timeout_ms = RUN_MS,
                                 .is_unattended = true };
    struct child_result result;
    int start_error = child_run(&child, &result);
    if (start_error)
        return error_set_errno(error, start_error, "cannot run %s", arguments[0]);
    if (trial_is_cancelled(trial))
        return error_set(error, MEMORIES_CANCELLED, "stopped on request");
    if (result.end != CHILD_WELL || !buffer_text(&output)) {
        error_set(error, MEMORIES_FAILED, "a command on the node failed (%s): %s", result.how, line);
        error_cause(error, "%s", result.words);
        return MEMORIES_FAILED;
    }
    *number = strtoll(buffer_text(&output), NULL, 10);
    return 0;
}

int trial_run(struct trial *trial, char **text, memories_error **error)
{
    int64_t rows = 0;
    static const char count[] = "python -c 'import shop.wsgi, shop.models; print(shop.models.Visit.objects.count())'";
    if (run_for_number(trial, count, &rows, error))
        return MEMORIES_FAILED;
    if (rows != trial->rows)
        return error_set(error, MEMORIES_FAILED, "a command on the node counts %" PRId64 " rows, not %" PRId64, rows,
                         trial->rows);
    return trial_saw(text, error, "a command on the node reads the same database as the application");
}

/* The database's socket lies beside its files. */
static int measure_file_system(struct trial *trial, int64_t *megabytes, memories_error **error)
{
    return run_for_number(trial, "df -BMB --output=size \"$PGHOST\" | tail -n 1", megabytes, error);
}

int trial_grow(struct trial *trial, char **text, memories_error **error)
{
    int64_t before_mb = 0, after_mb = 0;
    AUTO_FREE char *changed = NULL;
    if (measure_file_system(trial, &before_mb, error))
        return MEMORIES_FAILED;
    int failed = trial_reconfigure(trial, &changed, error);
    /* An update that would lose data is refused as unsupported, which must not pass for a skipped step. */
    if (failed && error && memories_error_code(*error) == MEMORIES_UNSUPPORTED &&
        !json_equal(trial->config->config, trial->changed->config))
        (*error)->code = MEMORIES_FAILED;
    if (failed || measure_file_system(trial, &after_mb, error))
        return MEMORIES_FAILED;
    if (after_mb <= before_mb)
        return error_set(error, MEMORIES_FAILED,
                         "the disk is larger, but the database's file system has %" PRId64 " MB, and had %" PRId64,
                         after_mb, before_mb);
    return trial_saw(text, error, "the database's file system has grown from %" PRId64 " to %" PRId64 " MB", before_mb,
                     after_mb);
}

int trial_restore(struct trial *trial, char **text, memories_error **error)
{
    if (!trial->backup.rows) /* the step "backup" has told why */
        return error_set(error, MEMORIES_UNSUPPORTED, "there is no backup for the trial to restore");
    if (trial_outcome(memories_restore(trial->context, trial->id, trial->backup.file, NULL, error)))
        return MEMORIES_FAILED;
    trial->rows = trial->backup.rows;
    AUTO_FREE char *visited = NULL;
    int failed = trial_visit(trial, &visited, error);
    return failed ? failed
                  : trial_saw(text, error,
                              "the restored database has the rows of the backup, and none that were written after the "
                              "backup");
}
