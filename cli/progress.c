/* progress.c - shows on standard error what the library is doing, see progress.h */
#include "cli/progress.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "cli/work.h"
#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/product/wrap.h"

enum { FRAME_MS = 100, LINE_MS = 1000, INDENT = 2, ELAPSED_BYTES = 32 };

/* Copies a text that may be too long, without cutting a character. */
static void copy_text(char *to, const char *from)
{
    size_t count = strlen(from ? from : "");
    if (count >= PROGRESS_TEXT_MAX)
        count = utf8_uncut_bytes(from, PROGRESS_TEXT_MAX - 1);
    if (count)
        memcpy(to, from, count);
    to[count] = '\0';
}

static const char *elapsed_text(char text[ELAPSED_BYTES], int64_t ms)
{
    if (ms < 100)
        return text_write(text, ELAPSED_BYTES, "%d ms", (int)ms);
    if (ms < 60000)
        return text_write(text, ELAPSED_BYTES, "%.1f s", (double)ms / 1000.0);
    return text_write(text, ELAPSED_BYTES, "%d min %02d s", (int)(ms / 60000), (int)(ms / 1000 % 60));
}
#define ELAPSED(ms) elapsed_text((char[ELAPSED_BYTES]){ 0 }, ms)

/* ---- The region ---- */

/* The cells of a bar that are filled. */
struct stretch {
    unsigned from, to;
};

/* When all that can be counted is done and the work goes on, nobody knows for how long: a piece moves to and fro. */
static struct stretch find_stretch(const struct progress *progress, unsigned width)
{
    if (progress->bytes_done < progress->bytes_total)
        return (struct stretch){ 0, (unsigned)(width * progress->bytes_done / progress->bytes_total) };
    if (progress->done < progress->total || progress->is_building)
        return (struct stretch){ 0, (unsigned)(width * progress->fraction) };
    unsigned length = width / 5, way = width - length, step = progress->spin % (2 * way);
    unsigned from = step < way ? step : 2 * way - step;
    return (struct stretch){ from, from + length };
}

static void print_cells(FILE *stream, unsigned count, enum colour colour, const char *cell)
{
    fputs(screen_colour(stderr, colour), stream);
    for (unsigned i = 0; i < count; i++)
        fputs(cell, stream);
    fputs(screen_colour(stderr, COLOUR_NONE), stream);
}

static void print_bar(FILE *stream, unsigned width, struct stretch filled)
{
    const char *empty = screen_unicode() ? "─" : " ";
    fputs(screen_unicode() ? "" : "[", stream);
    print_cells(stream, filled.from, COLOUR_DIM, empty);
    print_cells(stream, filled.to - filled.from, COLOUR_GREEN, screen_unicode() ? "━" : "=");
    print_cells(stream, width - filled.to, COLOUR_DIM, empty);
    fputs(screen_unicode() ? "" : "]", stream);
}

/* Draws spinner, phase, bar, count and time. On a narrow terminal the phase is cut. */
static unsigned draw_head(struct progress *progress, FILE *stream, unsigned columns)
{
    static const char *const braille[] = { "⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏" };
    static const char *const ascii[] = { "|", "/", "-", "\\" };
    bool has_count = progress->done < progress->total && !progress->bytes_total;
    const char *count = has_count ? SHORT_TEXT(32, "  %u of %u", progress->done, progress->total) : "";
    const char *tail = SHORT_TEXT(80, "%s  %s", count, ELAPSED(clock_monotonic_ms() - progress->began_ms));

    unsigned bar = !(progress->total || progress->bytes_total || progress->is_building) || columns < 50 ? 0
                   : columns < 70                                                                       ? 10
                                                                                                        : 20;
    unsigned bar_columns = bar ? bar + (screen_unicode() ? 2 : 4) : 0;
    unsigned fixed = INDENT + bar_columns + text_columns(tail);
    unsigned used = INDENT;
    fputs(screen_colour(stderr, COLOUR_CYAN), stream);
    fputs(screen_unicode() ? braille[progress->spin % 10] : ascii[progress->spin % 4], stream);
    fputs(screen_colour(stderr, COLOUR_NONE), stream);
    fputc(' ', stream);
    used += text_fit(stream, progress->phase, columns > fixed ? columns - fixed : 0);
    if (bar) {
        fputs("  ", stream);
        print_bar(stream, bar, find_stretch(progress, bar));
        used += bar_columns;
    }
    return used + text_fit(stream, tail, columns > used ? columns - used : 0);
}

/* Whether the resource's key has to be printed before the text. */
static bool needs_key(const char *key, const char *text)
{
    return key && *key && !strstr(text ? text : "", key);
}

static unsigned draw_indented(FILE *stream, const char *key, const char *text, unsigned columns)
{
    if (columns <= INDENT)
        return 0;
    text_pad(stream, INDENT);
    unsigned used = INDENT;
    if (needs_key(key, text)) {
        used += text_fit(stream, key, columns - used);
        used += text_fit(stream, ": ", columns - used);
    }
    return used + text_fit(stream, text, columns - used);
}

/* Moves the cursor to the beginning of the region and clears it. If the terminal has become narrower, its lines are
 * wrapped. */
static void draw_erase(struct progress *progress, FILE *stream)
{
    unsigned columns = screen_columns(stderr), rows = 0;
    for (unsigned i = 0; i < progress->drawn; i++)
        rows += progress->drawn_columns[i] ? (progress->drawn_columns[i] + columns - 1) / columns : 1;
    if (rows)
        fprintf(stream, "\r\033[%uA\033[J", rows);
    progress->drawn = 0;
}

static void draw_region(struct progress *progress, FILE *stream)
{
    /* one column less than the terminal has, because some terminals wrap a line that is full */
    unsigned columns = screen_columns(stderr) - 1, rows = screen_rows(stderr);
    progress->drawn_columns[progress->drawn++] = draw_head(progress, stream, columns);
    fputc('\n', stream);
    if (*progress->doing && progress->drawn + 1 < rows) {
        progress->drawn_columns[progress->drawn++] = draw_indented(stream, "", progress->doing, columns);
        fputc('\n', stream);
    }
    for (size_t i = 0; i < PROGRESS_SLOTS && progress->drawn + 1 < rows && progress->drawn <= PROGRESS_SLOTS; i++) {
        const struct progress_slot *slot = &progress->slots[i];
        if (!slot->used)
            continue;
        progress->drawn_columns[progress->drawn++] = draw_indented(stream, slot->key, slot->text, columns);
        fputc('\n', stream);
    }
}

/* Writes all changes of the screen at once, so that it does not flicker. line: printed above the region; may be NULL.
 */
static void paint(struct progress *progress, const char *line, bool region)
{
    AUTO_FREE char *bytes = NULL;
    size_t count = 0;
    FILE *stream = open_memstream(&bytes, &count);
    if (!stream)
        return; /* without memory nothing is drawn, and the work goes on */
    draw_erase(progress, stream);
    if (line) {
        /* lines of JSON stay whole */
        wrap_text(stream, line, progress->json ? 0 : wrap_columns(stderr), WRAP_MESSAGE);
        fputc('\n', stream);
    }
    if (region)
        draw_region(progress, stream);
    fclose(stream);
    if (bytes)
        fwrite(bytes, 1, count, stderr);
}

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

/* ---- The thread ---- */

/* On a terminal it draws the region. Otherwise it prints a line that had to wait, if no other one has come. */
static void *thread_main(void *user_data)
{
    struct progress *progress = user_data;
    LOCK_SCOPE(&progress->lock);
    for (; !progress->stop; progress->spin++) {
        if (progress->live)
            paint(progress, interrupt_news(progress), true);
        else if (progress->held && clock_monotonic_ms() - progress->last_line_ms >= LINE_MS)
            put_line(progress, progress->held, progress->held_gist, clock_monotonic_ms());
        condition_wait(&progress->wake, &progress->lock, FRAME_MS);
    }
    if (progress->live)
        paint(progress, interrupt_news(progress), false);
    return NULL;
}

/* ---- Reasons of failures ---- */

static bool keep_failure(struct progress *progress, const char *line, const char *text)
{
    if (!progress->failures)
        progress->failures = json_object_new_array();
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
    copy_text(progress->phase, title);
    /* Work that ends before the first line is due needs none. */
    progress->began_ms = progress->last_line_ms = clock_monotonic_ms();
    progress->has_thread = (progress->live || progress->plain) && start_thread(progress);
    if (!progress->has_thread)
        progress_lines(progress);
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
    print_failures(progress, error);
    if (!success || !progress->total || progress->json || (!progress->live && !progress->plain))
        return;
    fprintf(stderr, "%u operation%s in %s\n", progress->done, progress->done == 1 ? "" : "s",
            ELAPSED(clock_monotonic_ms() - progress->began_ms));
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

/* Whether the event says what an update is going to change. Such lines stay on the screen. */
static bool tells_of_change(const struct memories_event *event)
{
    return event->kind == MEMORIES_EVENT_PHASE && event->operation && !strcmp(event->operation, "change");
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
    if (tells_of_change(event))
        return;
    if (event->kind == MEMORIES_EVENT_PHASE) {
        progress->is_building = false;
        progress->told_count = 0;
        copy_text(progress->phase, event->text);
        progress->doing[0] = '\0';
        progress->gathering = event->operation && strcmp(event->operation, "converge") == 0;
        return;
    }
    if (event->kind == MEMORIES_EVENT_STARTED && progress->gathering) {
        copy_text(progress->phase, progress->title);
        progress->doing[0] = '\0';
        progress->gathering = false;
    }
    if (event->kind == MEMORIES_EVENT_WARNING || event->kind == MEMORIES_EVENT_LOG)
        return;
    if (event->key)
        follow(progress, event);
    else
        copy_text(progress->doing, event->text);
}

/* Whether the event gets a line of its own. */
static bool worth_line(const struct progress *progress, const struct memories_event *event)
{
    if (event->kind == MEMORIES_EVENT_PROGRESS && text_equals(event->operation, "build"))
        return false; /* it only moves the bar */
    switch (event->kind) {
    case MEMORIES_EVENT_WARNING:
        return true;
    case MEMORIES_EVENT_LOG:
        return progress->verbose;
    case MEMORIES_EVENT_FAILED:
        return progress->live || progress->plain;
    case MEMORIES_EVENT_PHASE:
        return progress->plain || (progress->live && (progress->verbose || tells_of_change(event)));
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
            paint(progress, event->json, true);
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
        paint(progress, line, true);
    } else {
        put_line(progress, line, gist, now);
    }
}

void progress_event(const struct memories_event *event, void *user_data)
{
    struct progress *progress = user_data;
    interrupt_repeat();
    LOCK_SCOPE(&progress->lock);
    note(progress, event);
    show(progress, event);
}
