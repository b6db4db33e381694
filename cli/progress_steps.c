/* progress_steps.c - divides the events of a call into named steps, see progress_steps.h */
#include "cli/progress_steps.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "cli/terminal/screen.h"
#include "common/base/array.h"
#include "common/base/cleanup.h"

/* A shorter step leaves no line, unless it has failed. */
#define SHOWN_FROM_MS 100
/* On a wide terminal the times stay near the names. */
#define LINE_COLUMNS 72u
#define MARK_COLUMNS 2u

const char *elapsed_text(char text[ELAPSED_BYTES], int64_t ms)
{
    if (ms < 100)
        return text_write(text, ELAPSED_BYTES, "%d ms", (int)ms);
    if (ms < 60000)
        return text_write(text, ELAPSED_BYTES, "%.1f s", (double)ms / 1000.0);
    return text_write(text, ELAPSED_BYTES, "%d min %02d s", (int)(ms / 60000), (int)(ms / 1000 % 60));
}

bool event_tells_of_change(const struct memories_event *event)
{
    return event->kind == MEMORIES_EVENT_PHASE && text_equals(event->operation, "change");
}

bool event_names_failed_step(const struct memories_event *event)
{
    return event->kind == MEMORIES_EVENT_PROGRESS && text_equals(event->operation, "failed step") && event->text;
}

/* ---- The line of a step ---- */

static void print_mark(FILE *stream, bool success)
{
    static const char *const unicode[] = { "✗", "✓" }, *const ascii[] = { "!", "*" };
    fputs(screen_colour(stderr, success ? COLOUR_GREEN : COLOUR_RED), stream);
    fputs(screen_unicode() ? unicode[success] : ascii[success], stream);
    fputs(screen_colour(stderr, COLOUR_NONE), stream);
    fputc(' ', stream);
}

static void print_step(FILE *stream, const struct steps *steps, bool success, int64_t ms)
{
    bool names_part = !success && *steps->failed_part;
    const char *name = names_part ? steps->failed_part : steps->name;
    const char *build = steps->build_ms && !names_part ? SHORT_TEXT(64, " (build: %s)", ELAPSED(steps->build_ms)) : "";
    const char *tail = SHORT_TEXT(64, "  %s%s", success ? "" : "failed after ", ELAPSED(ms));
    unsigned width = MIN(screen_columns(stderr) - 1, LINE_COLUMNS);
    unsigned columns = width > MARK_COLUMNS ? width - MARK_COLUMNS : 0;
    unsigned tail_columns = MIN(text_columns(tail), columns);
    unsigned name_columns = columns - tail_columns;

    print_mark(stream, success);
    unsigned used = text_fit(stream, SHORT_TEXT(STEP_NAME_BYTES + 64, "%s%s", name, build), name_columns);
    text_pad(stream, name_columns - used);
    text_fit(stream, tail, tail_columns);
}

static bool deserves_line(const struct steps *steps, bool success, int64_t ms)
{
    if (steps->kind == STEP_NONE)
        return false;
    if (!success)
        return steps->has_changed;
    return ms >= SHOWN_FROM_MS || steps->kind == STEP_UNDO;
}

char *steps_end(struct steps *steps, bool success, int64_t now_ms)
{
    int64_t ms = now_ms - steps->began_ms;
    char *line = NULL;
    size_t count;
    FILE *stream = deserves_line(steps, success, ms) ? open_memstream(&line, &count) : NULL;
    if (stream) {
        print_step(stream, steps, success, ms);
        fclose(stream);
        steps->has_lines = true;
    }
    *steps = (struct steps){ .began_ms = now_ms, .has_changed = steps->has_changed, .has_lines = steps->has_lines };
    return line;
}

/* ---- Which step an event begins ---- */

struct step {
    const char *operation;
    enum step_kind kind;
    const char *name; /* NULL: the text of the event */
};

/* Other phases are STEP_OTHER. Those with a name here do more than their first event says. */
static const struct step phases[] = {
    { "pack", STEP_PREPARATION, "packing files and checking the configuration" },
    { "state", STEP_PREPARATION, NULL },
    { "admit", STEP_PREPARATION, NULL },
    { "ship", STEP_ON_NODES, "uploading files and starting services" },
    { "converge", STEP_ON_NODES, NULL },
    { "balance", STEP_ON_NODES, NULL },
    { "connect", STEP_ON_NODES, NULL },
    { "release", STEP_ON_NODES, NULL },
    { "archive", STEP_ON_NODES, NULL },
};

static const struct step operations[] = {
    { "create", STEP_OTHER, "creating resources" },
    { "delete", STEP_OTHER, "deleting resources" },
    { "start", STEP_OTHER, "starting nodes" },
    { "stop", STEP_OTHER, "stopping nodes" },
};

/* A rollback that the user has asked for comes before any change. */
static bool follows_failure(const struct steps *steps, const struct memories_event *event)
{
    return steps->has_changed && (text_equals(event->operation, "roll back") || text_equals(event->operation, "undo"));
}

static struct step step_of_phase(const struct steps *steps, const struct memories_event *event)
{
    const char *text = event->text ? event->text : "";
    if (follows_failure(steps, event))
        return (struct step){ .kind = STEP_UNDO, .name = text };

    array_each(phases, ARRAY_COUNT(phases), phase)
        if (text_equals(phase->operation, event->operation))
            return (struct step){ .kind = phase->kind, .name = phase->name ? phase->name : text };
    return (struct step){ .kind = STEP_OTHER, .name = text };
}

static struct step step_of_operation(const struct memories_event *event)
{
    array_each(operations, ARRAY_COUNT(operations), operation)
        if (text_equals(operation->operation, event->operation))
            return *operation;
    return (struct step){ .kind = STEP_OTHER, .name = "updating resources" };
}

/* STEP_NONE if the event belongs to the present step. */
static struct step step_of(const struct steps *steps, const struct memories_event *event)
{
    static const struct step none = { .kind = STEP_NONE };
    if (steps->kind == STEP_UNDO || event_tells_of_change(event))
        return none;
    if (event->kind == MEMORIES_EVENT_PHASE)
        return step_of_phase(steps, event);
    if (event->kind == MEMORIES_EVENT_STARTED && steps->kind != STEP_OTHER)
        return step_of_operation(event);
    return none;
}

static void time_build(struct steps *steps, int64_t now_ms)
{
    if (!steps->build_began_ms)
        steps->build_began_ms = now_ms;
    steps->build_ms = now_ms - steps->build_began_ms;
}

char *steps_follow(struct steps *steps, const struct memories_event *event, int64_t now_ms)
{
    if (text_equals(event->operation, "build"))
        time_build(steps, now_ms);
    if (event_names_failed_step(event) && steps->kind != STEP_UNDO)
        text_copy_uncut(steps->failed_part, sizeof steps->failed_part, event->text);

    struct step next = step_of(steps, event);
    if (next.kind == STEP_NONE || text_equals(next.name, steps->name))
        return NULL;

    char *line = steps_end(steps, next.kind != STEP_UNDO, now_ms);
    steps->kind = next.kind;
    steps->has_changed |= next.kind != STEP_PREPARATION;
    text_copy_uncut(steps->name, sizeof steps->name, next.name);
    return line;
}
