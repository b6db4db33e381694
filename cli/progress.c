/* progress.c - shows on standard error what the library is doing, see progress.h */
#include "cli/progress.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/progress_region.h"
#include "cli/terminal/screen.h"
#include "cli/work.h"
#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/product/wrap.h"

enum { FRAME_MS = 100, LINE_MS = 1000 };
/* After this time in one phase, a wait is unusual, and its cause is shown. */
enum { USUAL_WAIT_MS = 60000 };
/* If a phase goes on for this time after an operation has failed, the reason no longer waits for the end. */
enum { REASON_WAIT_MS = 5000 };

#define copy_text(to, from) text_copy_uncut(to, sizeof(to), from)

/* The message about the first Ctrl-C, once; otherwise NULL. */
static const char *interrupt_news(struct progress *progress)
{
    if (!interrupt_signal() || progress->told_interrupt)
        return NULL;
    progress->told_interrupt = true;
    return INTERRUPT_NOTICE;
}

/* ---- Plain lines ---- */

/* What an event says about something that is waited for, without the time. 0 for other events. */
static uint64_t gist_of(const struct memories_event *event)
{
    if (event->kind != MEMORIES_EVENT_PROGRESS || !event->text)
        return 0;
    return (uint64_t)fnv1a_32(event->key ? event->key : "") << 32 | fnv1a_32(event->text);
}

/* A program that keeps ending goes through the same few states for minutes. Each is told once in a phase. */
static bool was_told(const struct progress *progress, uint64_t gist)
{
    for (size_t i = 0; gist && i < progress->told_count && i < PROGRESS_TOLD_MAX; i++)
        if (progress->told[i] == gist)
            return true;
    return false;
}

static void put_line(struct progress *progress, const char *line, uint64_t gist, int64_t now)
{
    wrap_printf(stderr, "%s\n", line);
    if (gist)
        progress->told[progress->told_count++ % PROGRESS_TOLD_MAX] = gist;
    progress->last_line_ms = now;
    free(STEAL(progress->held));
}

/* ---- The causes of waits ---- */

static bool is_general_progress(const struct memories_event *event)
{
    return event->kind == MEMORIES_EVENT_PROGRESS && !event->key && event->text;
}

/* "waiting for node1: Connection refused" without its cause, as a new string; NULL for other events. */
static char *without_cause(const struct memories_event *event)
{
    if (!is_general_progress(event) || !text_begins_with(event->text, "waiting "))
        return NULL;
    const char *cause = strstr(event->text, ": ");
    return cause ? strndup(event->text, (size_t)(cause - event->text)) : NULL;
}

static bool is_unusually_long(const struct progress *progress)
{
    return clock_monotonic_ms() - progress->phase_began_ms >= USUAL_WAIT_MS;
}

/* Returns what is shown in place of the event's text, as a new string; NULL if that is shown whole. */
static char *withhold_cause(struct progress *progress, const struct memories_event *event)
{
    if (event->kind == MEMORIES_EVENT_PHASE)
        progress->phase_began_ms = clock_monotonic_ms();
    if (event->kind == MEMORIES_EVENT_PHASE || is_general_progress(event))
        free(STEAL(progress->withheld));
    if (!progress->has_thread || progress->verbose || is_unusually_long(progress))
        return NULL;

    /* A gateway's check fails until the program behind it has started. */
    bool is_check = progress->live && is_general_progress(event) && text_equals(event->operation, "balance");
    char *brief = is_check ? strdup("") : without_cause(event);
    if (brief)
        progress->withheld = strdup(event->text);
    return brief;
}

/* The library does not repeat a cause that stays the same. */
static void reveal_cause(struct progress *progress)
{
    AUTO_FREE char *text = STEAL(progress->withheld);
    if (progress->live)
        copy_text(progress->doing, text);
    else
        text_put_line(stderr, "", text);
}

/* ---- Reasons of failures ---- */

static bool keep_failure(struct progress *progress, const char *line, const char *text)
{
    if (!progress->failures)
        progress->failures = json_object_new_array();
    if (!progress->reveal_at_ms)
        progress->reveal_at_ms = clock_monotonic_ms() + REASON_WAIT_MS;
    return !json_add(progress->failures, json_build(JSON_TEXT("line", line), JSON_TEXT("text", text)));
}

static bool has_reason(const memories_error *error, const char *text)
{
    for (; error; error = memories_error_next(error)) {
        const char *cause = memories_error_cause(error);
        if (strstr(text, memories_error_message(error)) && (!cause || strstr(text, cause)))
            return true;
    }
    return false;
}

static void print_failures(struct progress *progress, const memories_error *error)
{
    json_each(progress->failures, failure)
        if (failure && !has_reason(error, json_get_string(failure, "text")))
            wrap_printf(stderr, "%s\n", json_get_string(failure, "line"));
    json_replace(&progress->failures, NULL);
    progress->reveal_at_ms = 0;
}

/* The operations that have begun are finished first, which takes minutes if machines boot. */
static void reveal_failures(struct progress *progress)
{
    if (!progress->live) {
        print_failures(progress, NULL);
        return;
    }

    json_each(progress->failures, failure)
        region_paint(progress, json_get_string(failure, "line"), true);
    json_replace(&progress->failures, NULL);
    progress->reveal_at_ms = 0;
}

static bool is_in_error(const char *text, const memories_error *error)
{
    const char *cause = memories_error_cause(error);
    return strstr(memories_error_message(error), text) || (cause && strstr(cause, text));
}

static void print_last_wait(struct progress *progress, const memories_error *error)
{
    AUTO_FREE char *text = STEAL(progress->withheld);
    if (text && error && !progress->json && !is_in_error(text, error))
        text_put_line(stderr, "last status: ", text);
}

/* ---- The thread ---- */

/* On a terminal it draws the region. Otherwise it prints a line that had to wait, if no other one has come. */
static void *thread_main(void *user_data)
{
    struct progress *progress = user_data;
    LOCK_SCOPE(&progress->lock);
    for (; !progress->stop; progress->spin++) {
        if (progress->withheld && is_unusually_long(progress))
            reveal_cause(progress);
        if (progress->reveal_at_ms && clock_monotonic_ms() >= progress->reveal_at_ms)
            reveal_failures(progress);
        if (progress->live)
            region_paint(progress, interrupt_news(progress), true);
        else if (progress->held && clock_monotonic_ms() - progress->last_line_ms >= LINE_MS)
            put_line(progress, progress->held, progress->held_gist, clock_monotonic_ms());
        condition_wait(&progress->wake, &progress->lock, FRAME_MS);
    }
    if (progress->live)
        region_paint(progress, interrupt_news(progress), false);
    return NULL;
}

/* ---- Beginning and end ---- */

void progress_setup(struct progress *progress, struct progress_wishes wishes)
{
    *progress = (struct progress){ 0 };
    progress->verbose = wishes.verbose;
    progress->quiet = wishes.quiet;
    progress->json_events = wishes.events;
    progress->json = wishes.json;
    bool shown = !wishes.quiet && !wishes.events;
    progress->live = shown && screen_is_terminal(stderr);
    progress->plain = shown && !wishes.json && !progress->live;
    condition_init(&progress->wake);
    pthread_mutex_init(&progress->lock, NULL);
}

void progress_free(struct progress *progress)
{
    print_failures(progress, NULL);
    free(progress->held);
    pthread_cond_destroy(&progress->wake);
    pthread_mutex_destroy(&progress->lock);
}

void progress_lines(struct progress *progress)
{
    progress->plain |= progress->live && !progress->json;
    progress->live = false;
}

/* Signals go to the thread that does the work. */
static bool start_thread(struct progress *progress)
{
    sigset_t all, before;
    sigfillset(&all);
    progress->stop = false;
    pthread_sigmask(SIG_SETMASK, &all, &before);
    bool started = pthread_create(&progress->thread, NULL, thread_main, progress) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return started;
}

void progress_begin(struct progress *progress, const char *title)
{
    progress->running = true;
    progress->done = progress->total = 0;
    progress->told_count = 0;
    progress->title = title;
    /* Work that ends before the first line is due needs none. */
    progress->began_ms = progress->last_line_ms = clock_monotonic_ms();
    progress->phase_began_ms = progress->began_ms;
    progress->steps = (struct steps){ .began_ms = progress->began_ms };
    progress->has_thread = (progress->live || progress->plain) && start_thread(progress);
    if (!progress->has_thread)
        progress_lines(progress);
}

/* The call fails although its rollback works. A rollback that fails adds an error, or leaves work to be resumed. */
static bool has_undone(const struct progress *progress, const memories_error *error)
{
    if (progress->steps.kind != STEP_UNDO || !error)
        return false;
    return !memories_error_next(error) && !memories_error_deployment_id(error);
}

static void print_last_step(struct progress *progress, bool success, const memories_error *error)
{
    int64_t now = clock_monotonic_ms();
    AUTO_FREE char *line = steps_end(&progress->steps, success || has_undone(progress, error), now);
    if (line)
        fprintf(stderr, "%s\n", line);
    if (!progress->steps.has_lines)
        return;
    if (success)
        fprintf(stderr, "Finished in %s\n", ELAPSED(now - progress->began_ms));
    fputc('\n', stderr);
}

static void print_count(const struct progress *progress)
{
    fprintf(stderr, "%u operation%s in %s\n", progress->done, progress->done == 1 ? "" : "s",
            ELAPSED(clock_monotonic_ms() - progress->began_ms));
}

void progress_end(struct progress *progress, bool success, const memories_error *error)
{
    if (progress->has_thread) {
        pthread_mutex_lock(&progress->lock);
        progress->stop = true;
        pthread_cond_signal(&progress->wake);
        pthread_mutex_unlock(&progress->lock);
        pthread_join(progress->thread, NULL);
        progress->has_thread = progress->stop = false;
    }
    free(STEAL(progress->held)); /* the result of the work is printed instead */
    progress->running = false;
    if (progress->live && !progress->json)
        print_last_step(progress, success, error);
    print_failures(progress, error);
    print_last_wait(progress, error);
    if (success && progress->total && progress->plain)
        print_count(progress);
}

/* ---- Events ---- */

/* The slot of this operation, or else a free one, or NULL. */
static struct progress_slot *slot_of(struct progress *progress, const char *key)
{
    struct progress_slot *unused = NULL;
    array_each(progress->slots, PROGRESS_SLOTS, slot) {
        if (slot->used && strncmp(slot->key, key, PROGRESS_TEXT_MAX - 1) == 0)
            return slot;
        if (!slot->used && !unused)
            unused = slot;
    }
    return unused;
}

/* Shows this operation if there is a free slot. The others only appear in the count. */
static void follow(struct progress *progress, const struct memories_event *event)
{
    struct progress_slot *slot = slot_of(progress, event->key);
    if (!slot)
        return;
    slot->used = event->kind != MEMORIES_EVENT_DONE && event->kind != MEMORIES_EVENT_FAILED;
    copy_text(slot->key, event->key);
    copy_text(slot->text, event->text);
}

static bool tells_of_loss(const struct memories_event *event)
{
    return event->kind == MEMORIES_EVENT_WARNING && event->operation && !strcmp(event->operation, "loss");
}

static void note(struct progress *progress, const struct memories_event *event)
{
    if (event->total) {
        progress->done = event->done;
        progress->total = event->total;
    }
    progress->bytes_done = event->bytes_done;
    progress->bytes_total = event->bytes_total;
    progress->fraction = event->progress;
    if (text_equals(event->operation, "build")) {
        progress->is_building = true;
        if (event->kind == MEMORIES_EVENT_LOG)
            copy_text(progress->doing, event->text);
        return;
    }
    if (event_tells_of_change(event))
        return;
    if (event->kind == MEMORIES_EVENT_PHASE) {
        progress->is_building = false;
        progress->reveal_at_ms = 0;
        progress->told_count = 0;
        copy_text(progress->doing, text_equals(event->text, progress->steps.name) ? "" : event->text);
        return;
    }
    if (event->kind == MEMORIES_EVENT_WARNING || event->kind == MEMORIES_EVENT_LOG)
        return;
    if (event->key)
        follow(progress, event);
    else
        copy_text(progress->doing, event->text);
}

/* A rollback after a failure would only list the same changes backwards. */
static bool tells_of_wanted_change(const struct progress *progress, const struct memories_event *event)
{
    return event_tells_of_change(event) && progress->steps.kind != STEP_UNDO;
}

/* Whether the event gets a line of its own. */
static bool worth_line(const struct progress *progress, const struct memories_event *event)
{
    if (event->kind == MEMORIES_EVENT_PROGRESS && text_equals(event->operation, "build"))
        return false; /* it only moves the bar */
    if (event_names_failed_step(event))
        return false; /* the error tells more */
    switch (event->kind) {
    case MEMORIES_EVENT_WARNING:
        return true;
    case MEMORIES_EVENT_LOG:
        return progress->verbose;
    case MEMORIES_EVENT_FAILED:
        return progress->live || progress->plain;
    case MEMORIES_EVENT_PHASE:
        return progress->plain || (progress->live && (progress->verbose || tells_of_wanted_change(progress, event)));
    case MEMORIES_EVENT_STARTED:
        return (progress->live || progress->plain) && progress->verbose;
    default:
        return progress->plain || (progress->live && progress->verbose);
    }
}

/* Whether the line has to wait because the last one was printed a moment ago. If no other line comes, it is printed
 * later. */
static bool can_wait(const struct progress *progress, const struct memories_event *event, int64_t now)
{
    bool is_news = event->kind == MEMORIES_EVENT_WARNING || event->kind == MEMORIES_EVENT_LOG ||
                   event->kind == MEMORIES_EVENT_FAILED || event->kind == MEMORIES_EVENT_PHASE ||
                   event->kind == MEMORIES_EVENT_STARTED;
    return !is_news && !progress->verbose && now - progress->last_line_ms < LINE_MS;
}

static char *line_of(const struct progress *progress, const struct memories_event *event, int64_t now)
{
    char *line = NULL;
    size_t count;
    FILE *stream = open_memstream(&line, &count);
    if (!stream)
        return NULL;
    if (tells_of_loss(event))
        fprintf(stream, "memories: %scan't be undone:%s ", screen_colour(stderr, COLOUR_RED),
                screen_colour(stderr, COLOUR_NONE));
    else if (event->kind == MEMORIES_EVENT_WARNING)
        fprintf(stream, "memories: %s%s:%s ", screen_colour(stderr, COLOUR_YELLOW),
                event->operation && !strcmp(event->operation, "warning") ? "warning" : "note",
                screen_colour(stderr, COLOUR_NONE));
    if (event->kind == MEMORIES_EVENT_FAILED)
        fprintf(stream, "%sfailed:%s ", screen_colour(stderr, COLOUR_RED), screen_colour(stderr, COLOUR_NONE));
    if (needs_key(event->key, event->text)) {
        text_put(stream, event->key);
        fputs(": ", stream);
    }
    text_put(stream, event->text ? event->text : "");
    if (event->total && event->kind != MEMORIES_EVENT_WARNING && event->kind != MEMORIES_EVENT_LOG)
        fprintf(stream, " (%u of %u, %s)", event->done, event->total,
                ELAPSED(progress->running ? now - progress->began_ms : 0));
    fclose(stream);
    return line;
}

/* Whether the event's reason is kept for the end, where it is known if the command's error repeats it. */
static bool reason_waits(const struct progress *progress, const struct memories_event *event)
{
    return event->kind == MEMORIES_EVENT_FAILED && event->key && event->text && progress->running && !progress->verbose;
}

static void show(struct progress *progress, const struct memories_event *event)
{
    bool warning = event->kind == MEMORIES_EVENT_WARNING;
    /* with --quiet these notes are left out, because they are in the result too */
    if (progress->quiet && warning && event->operation && !strcmp(event->operation, "note"))
        return;
    if (progress->json_events || (progress->json && warning)) {
        if (progress->live && progress->has_thread)
            region_paint(progress, event->json, true);
        else
            fprintf(stderr, "%s\n", event->json);
        return;
    }
    int64_t now = clock_monotonic_ms();
    uint64_t gist = progress->verbose ? 0 : gist_of(event);
    if (progress->json || !worth_line(progress, event) || was_told(progress, gist))
        return;
    AUTO_FREE char *line = line_of(progress, event, now);
    if (line && reason_waits(progress, event) && keep_failure(progress, line, event->text)) {
        struct memories_event brief = *event;
        brief.text = event->key;
        free(line);
        line = line_of(progress, &brief, now);
    }
    if (!line)
        return;
    if (can_wait(progress, event, now)) {
        free(progress->held);
        progress->held = STEAL(line);
        progress->held_gist = gist;
    } else if (progress->live && progress->has_thread) {
        region_paint(progress, line, true);
    } else {
        put_line(progress, line, gist, now);
    }
}

static void follow_steps(struct progress *progress, const struct memories_event *event)
{
    int64_t began_ms = progress->steps.began_ms;
    AUTO_FREE char *line = steps_follow(&progress->steps, event, clock_monotonic_ms());
    if (progress->steps.began_ms != began_ms)
        progress->doing[0] = '\0';
    if (line && !progress->json)
        region_paint(progress, line, true);
}

void progress_event(const struct memories_event *event, void *user_data)
{
    struct progress *progress = user_data;
    interrupt_repeat();
    LOCK_SCOPE(&progress->lock);
    if (progress->live && progress->has_thread)
        follow_steps(progress, event);

    AUTO_FREE char *brief = withhold_cause(progress, event);
    struct memories_event shown = *event;
    shown.text = brief ? brief : event->text;
    note(progress, &shown);
    show(progress, &shown);
}
