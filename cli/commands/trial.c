/* trial.c - the command doctor --trial: tries a provider with a deployment of its own */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/command.h"
#include "cli/confirm.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/work.h"
#include "common/base/json.h"
#include "common/product/wrap.h"

/* ---- What it is about to do ---- */

static void print_cost(FILE *stream, json_object *offer)
{
    json_object *cost = json_get(offer, "cost");
    double per_hour = json_get_double(cost, "per_hour");
    long minutes = (long)(json_object_get_int64(json_get(offer, "limit_s")) + 59) / 60;
    if (!cost)
        fputs("The cost is unknown: check the provider's prices first.\n", stream);
    else if (per_hour > 0)
        fprintf(stream, "The trial costs at most %.2f %s per hour.\n", per_hour, json_get_string(cost, "currency"));
    else
        fputs("The trial costs nothing.\n", stream);
    double total = json_get_double(cost, "total");
    if (total > 0)
        fprintf(stream, "If each stage is billed for a full hour, the total is %.2f %s.\n", total,
                json_get_string(cost, "currency"));
    fprintf(stream, "The deployment is deleted after at most %ld minute%s.\n", minutes, minutes == 1 ? "" : "s");
}

static void print_resources(FILE *stream, json_object *offer)
{
    json_object *resources = json_get_array(offer, "resources");
    for (size_t i = 0; i < json_count(resources); i++) {
        text_put_after(stream, i ? ", " : "", json_get_string(json_at(resources, i), "title"));
        fprintf(stream, " (%lld)", (long long)json_get_int(json_at(resources, i), "count", 0));
    }
}

static void print_advice(FILE *stream, json_object *error)
{
    const char *const parts[] = { json_get_string(error, "cause"), json_get_string(error, "hint") };
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        if (parts[i])
            text_put_line(stream, "  ", parts[i]);
}

static void print_planned_stage(FILE *stream, json_object *stage)
{
    const char *refusal = json_get_string(json_get(stage, "error"), "message");
    fprintf(stream, "%s: %s. ", json_get_string(stage, "stage"), json_get_string(stage, "summary"));
    if (refusal) {
        text_put_after(stream, "This stage of the trial will be skipped: ", refusal);
    } else {
        text_put(stream, json_get_string(stage, "name"));
        const char *app = json_get_string(stage, "app_name");
        text_put_after(stream, " and ", app);
        fputs(app ? " have: " : " has: ", stream);
        print_resources(stream, stage);
    }
    fputs(".\n", stream);
    print_advice(stream, json_get(stage, "error"));
    const char *reason = json_get_string(stage, "fallback_reason");
    if (reason)
        text_put_line(stream, "  This stage of the trial uses the provider's defaults instead: ", reason);
}

static bool has_work(json_object *offer)
{
    json_object *stages = json_get_array(offer, "stages");
    return !stages || json_find(stages, "status", "planned");
}

static void print_offer(json_object *offer)
{
    struct wrap wrap;
    FILE *stream = wrap_begin(&wrap, stderr, WRAP_MESSAGE);
    json_object *stages = json_get_array(offer, "stages");
    long long minutes = json_get_int(offer, "minutes", 0);
    if (stages) {
        if (has_work(offer))
            fputs("Each stage of the trial creates a deployment, and deletes it before the next stage begins.\n",
                  stream);
        json_each(stages, stage)
            print_planned_stage(stream, stage);
    } else {
        text_put_after(stream, "The trial creates the deployment ", json_get_string(offer, "name"));
        fputs(", one node with: ", stream);
        print_resources(stream, offer);
        fputs(".\nThe trial then stops, starts and updates the deployment, and finally deletes it.\n", stream);
    }
    if (minutes)
        fprintf(stream, "The trial takes about %lld minute%s.\n", minutes, minutes == 1 ? "" : "s");
    if (has_work(offer))
        print_cost(stream, offer);
    wrap_end(&wrap);
}

/* Nothing is created without a yes, from a person or on the command line. */
static int confirm(struct program *program, json_object *offer)
{
    bool is_agreed = program_has(program, OPTION_YES);
    if (!program_has(program, OPTION_JSON) && !(is_agreed && program_has(program, OPTION_QUIET)))
        print_offer(offer);
    if (is_agreed)
        return EXIT_OK;
    if (!has_work(offer))
        return report_problem(program, EXIT_FAILED,
                              "add --yes to write a report of the trial that explains why each stage is skipped",
                              "no stage of the trial can run");
    if (confirm_can_ask(program) && confirm_ask("continue?"))
        return EXIT_OK;
    return report_problem(program, EXIT_FAILED, "add --yes to start the trial without a confirmation",
                          "nothing was created");
}

/* ---- What it found ---- */

static void print_steps(json_object *found)
{
    json_each(json_get_array(found, "steps"), step) {
        print_check(step, SHORT_TEXT(40, " (%.1f s)", (double)json_get_int(step, "ms", 0) / 1000));
        print_advice(stdout, json_get(step, "error"));
    }
}

static void print_stage(json_object *stage)
{
    json_object *error = json_get(stage, "error");
    printf("Stage %s: %s\n", json_get_string(stage, "stage"), json_get_string(stage, "status"));
    if (error)
        text_put_line(stdout, "  ", json_get_string(error, "message"));
    print_advice(stdout, error);
    print_steps(stage);
}

static void print_found(json_object *found)
{
    json_object *stages = json_get_array(found, "stages");
    const char *removes = json_get_string(found, "remove_with");
    print_steps(found);
    for (size_t i = 0; i < json_count(stages); i++) {
        if (i)
            putchar('\n');
        print_stage(json_at(stages, i));
    }
    if (removes)
        text_put_line(stdout, "Some resources remain. Delete them with: ", removes);
}

/* Creates the file for the report before the trial begins, so that an error shows at once. */
static int open_report(const struct program *program, const char *provider, char **path)
{
    const char *asked = program_value(program, OPTION_REPORT);
    *path = asked ? strdup(asked) : text_format("memories-trial-%s.json", provider);
    if (!*path) {
        report_no_memory(program);
        return -1;
    }
    int fd = open(*path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    if (fd < 0)
        report_problem(program, EXIT_FAILED, "name another file with --report", "%s: cannot write the report: %s",
                       *path, strerror(errno));
    return fd;
}

/* Takes the descriptor over. */
static int write_report(const struct program *program, int fd, const char *path, json_object *found)
{
    const char *text = json_object_to_json_string_ext(found, JSON_C_TO_STRING_PRETTY | JSON_C_TO_STRING_NOSLASHESCAPE);
    bool failed = !text || ftruncate(fd, 0) || dprintf(fd, "%s\n", text) < 0;
    if (close(fd) || failed)
        return report_problem(program, EXIT_FAILED, NULL, "%s: cannot write the report: %s", path, strerror(errno));
    report_advice(program,
                  "The report is in %s. It contains neither account names nor secrets, so you can attach it "
                  "to a bug report.",
                  path);
    return EXIT_OK;
}

/* ---- The run ---- */

static int ask(struct program *program, const memories_config *config, uint32_t flags, json_object **answer)
{
    memories_error *error = NULL;
    struct memories_trial_options options = MEMORIES_TRIAL_OPTIONS_INIT;
    options.flags = flags;
    options.stages = program_values(program, OPTION_STAGE);
    char *text = memories_trial(program->context, config, &options, &error);
    if (!(flags & MEMORIES_TRIAL_DRY_RUN))
        progress_end(&program->progress, text != NULL, error);
    return answer_read(program, text, error, answer);
}

static int try_provider(struct program *program, const memories_config *config, int fd, const char *path)
{
    static const char first[] = "stopping and deleting the trial's resources (press Ctrl-C again to exit "
                                "immediately)\n";
    static const char second[] =
        "\nmemories: stopped immediately; \"memories list\" shows what remains, and \"memories delete ID\" deletes "
        "it\n";
    progress_begin(&program->progress, "trial");
    interrupt_catch(program->context, program->progress.live ? NULL : first, second);
    AUTO_JSON json_object *found = NULL;
    int code = ask(program, config, 0, &found);
    if (code != EXIT_OK) {
        cleanup_fd(&fd);
        return code;
    }
    if (program_has(program, OPTION_JSON))
        code = print_json_object(program, found);
    else
        print_found(found);
    if (fd >= 0 && write_report(program, fd, path, found) != EXIT_OK)
        code = EXIT_FAILED;
    if (code == EXIT_OK && !json_object_get_boolean(json_get(found, "well")))
        code = interrupt_signal() ? 128 + interrupt_signal() : EXIT_FAILED;
    return code;
}

int run_trial(struct program *program, const memories_config *config)
{
    AUTO_FREE char *path = NULL;
    AUTO_JSON json_object *offer = NULL;
    int fd = -1, code = ask(program, config, MEMORIES_TRIAL_DRY_RUN, &offer);
    if (code == EXIT_OK)
        code = confirm(program, offer);
    bool wants_file = !program_has(program, OPTION_JSON) || program_has(program, OPTION_REPORT);
    if (code == EXIT_OK && wants_file) {
        fd = open_report(program, json_get_string(offer, "provider"), &path);
        code = fd < 0 ? EXIT_FAILED : EXIT_OK;
    }
    return code == EXIT_OK ? try_provider(program, config, fd, path) : code;
}
