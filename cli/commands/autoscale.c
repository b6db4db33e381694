/* autoscale.c - the command autoscale: the number of nodes follows the load, and each decision is printed */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/work.h"
#include "common/base/json.h"

struct listener {
    struct program *program;
    char *last;  /* the last decision in words, without its measurements; or NULL */
    bool acting; /* the last decision is being carried out */
};

/* "91.3 %", or "-" if it is not known. */
static const char *percent_text(char text[32], json_object *value)
{
    snprintf(text, 32, "%.4g %%", json_object_get_double(value));
    return value ? text : "-";
}

/* "2026-02-25T12:34:56Z  cpu 91.3 % (target 70 %)  worker 5 -> 7  up: the load is above the target" */
static void print_decision(json_object *decision, const char *action)
{
    const char *at = json_get_string(decision, "at"), *group = json_get_string(decision, "group");
    const char *reason = json_get_string(decision, "reason");
    int64_t count = json_get_int(decision, "count", 0), wanted = json_get_int(decision, "wanted", 0);
    char load[32], target[32], change[32] = "";
    if (wanted != count)
        snprintf(change, sizeof change, " -> %lld", (long long)wanted);
    text_format_line(stdout, "", "%s  cpu %s (target %s)  %s %lld%s  %s%s: %s", at ? at : "-",
                     percent_text(load, json_get(decision, "utilization")),
                     percent_text(target, json_get(decision, "target")), group ? group : "nodes", (long long)count,
                     change, action, json_get_bool(decision, "dry_run", false) ? " (dry run)" : "",
                     reason ? reason : "-");
}

/* Whether the decision differs from the last one: other numbers of nodes, or another reason. */
static bool is_new(struct listener *listener, json_object *decision, const char *action)
{
    char *now = text_format("%s %lld %lld %s", action, (long long)json_get_int(decision, "count", 0),
                            (long long)json_get_int(decision, "wanted", 0), json_get_string_or(decision, "reason", ""));
    bool is_same = now && listener->last && strcmp(now, listener->last) == 0;
    free(listener->last);
    listener->last = now;
    return !is_same;
}

/* Begins and ends the display of progress for the scaling that follows a decision. */
static void follow_action(struct listener *listener, bool acts)
{
    if (listener->acting)
        progress_end(&listener->program->progress, true, NULL);
    listener->acting = acts;
    if (acts)
        progress_begin(&listener->program->progress, "scale");
}

static int on_decision(const char *text, void *user_data)
{
    struct listener *listener = user_data;
    const struct program *program = listener->program;
    interrupt_repeat(); /* a Ctrl-C that came before this call of the library would be lost */
    AUTO_JSON json_object *decision = document_read(program, text);
    const char *action = json_get_string(decision, "action");
    if (!action)
        return -1;
    bool acts = strcmp(action, "none") != 0 && !json_get_bool(decision, "dry_run", false);
    if (program_has(program, OPTION_JSON))
        puts(text);
    else if (is_new(listener, decision, action) || acts || program_has(program, OPTION_VERBOSE))
        print_decision(decision, action);
    fflush(stdout);
    follow_action(listener, acts);
    return ferror(stdout) ? -1 : 0;
}

/* Whether the loop ended as planned: with Ctrl-C between two decisions. If it interrupted a scaling, there is something
 * left to do. */
static bool is_wanted_end(const memories_error *error)
{
    return memories_error_code(error) == MEMORIES_CANCELLED && interrupt_signal() &&
           !memories_error_deployment_id(error);
}

int run_autoscale(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    struct listener listener = { .program = program };
    struct memories_autoscale_options options = MEMORIES_AUTOSCALE_OPTIONS_INIT;
    options.flags = program_own_flags(program);
    options.interval_s = settings->interval_seconds;
    options.period_s = settings->period_seconds;
    options.on_decision = on_decision;
    options.user_data = &listener;
    progress_lines(&program->progress);
    work_catch_interrupts(program);
    int failed = memories_autoscale(program->context, settings->arguments[0], &options, &error);
    bool is_error = failed && !is_wanted_end(error);
    if (listener.acting)
        progress_end(&program->progress, !failed, is_error ? error : NULL);
    free(listener.last);
    if (is_error)
        return report_error(program, error);
    memories_error_free(error);
    return EXIT_OK;
}
