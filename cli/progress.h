/*
 * progress.h - shows on standard error what the library is doing
 *
 * There are four ways, chosen at the start: a region at the bottom of a terminal that is drawn ten times a second;
 * plain lines, at most one a second and none twice; lines of JSON; or nothing. Notes are printed in each of them.
 *
 * On a terminal each finished step leaves a line with its time (progress_steps.h). A node that is starting refuses
 * connections, so the cause of a wait is shown only if the wait is unusually long, or if the call fails.
 *
 * A failed operation is named at once. Its reason is printed at the end, unless the command's error has it too.
 * If other operations keep the command waiting, the reason is printed after a few seconds.
 *
 * The region consists of whole lines, with the visible cursor below it. So the terminal stays in order whatever else is
 * printed, after Ctrl-Z, and if a signal kills the process.
 */
#ifndef CLI_PROGRESS_H
#define CLI_PROGRESS_H

#include <pthread.h>
#include <stdint.h>

#include <memories/memories.h>

#include "cli/progress_steps.h"

enum { PROGRESS_SLOTS = 4, PROGRESS_TEXT_MAX = 160, PROGRESS_TOLD_MAX = 64 };

/* An operation that is being done, which is shown on a line of its own. */
struct progress_slot {
    bool used;
    char key[PROGRESS_TEXT_MAX];
    char text[PROGRESS_TEXT_MAX];
};

struct progress {
    bool live, plain, quiet, verbose, json, json_events;
    bool running; /* true between progress_begin and progress_end */
    int64_t began_ms, last_line_ms;
    uint32_t done, total;
    uint64_t bytes_done, bytes_total; /* of a transfer that is going on, which the bar shows instead */
    double fraction;                  /* of the whole call */
    bool is_building;
    const char *title; /* shown before the first step: the command's name */
    struct steps steps;
    int64_t phase_began_ms;
    char *withheld;                /* the last event's text, if its cause is not shown yet; owned */
    char doing[PROGRESS_TEXT_MAX]; /* what is being done, if it belongs to no operation */
    struct progress_slot slots[PROGRESS_SLOTS];

    char *held; /* a line that has to wait, because the last one was printed a moment ago; owned */
    uint64_t held_gist, told[PROGRESS_TOLD_MAX]; /* hashes: of that line, and of the last ones that were printed */
    size_t told_count;
    /* Reasons of failed operations, kept until the work ends: [{"line", "text": without colours and counts}] */
    struct json_object *failures;
    int64_t reveal_at_ms; /* when they are printed if the phase is still going on; 0: not before the end */

    /* The thread that draws, or prints the lines that had to wait. While it runs, `lock` protects everything above. */
    pthread_mutex_t lock;
    pthread_cond_t wake;
    pthread_t thread;
    bool has_thread, stop, told_interrupt;
    unsigned spin;
    unsigned drawn_columns[PROGRESS_SLOTS + 1]; /* the length of each line of the region on the screen */
    unsigned drawn;
};

struct progress_wishes {
    bool quiet, verbose, json, events;
};

void progress_setup(struct progress *progress, struct progress_wishes wishes);
void progress_free(struct progress *progress);

/* Selects plain lines, for a command that prints results while it works. To be called before progress_begin. */
void progress_lines(struct progress *progress);

/* To be called before and after a long call of the library. title: a constant, which is shown until the library names a
 * phase. error: what the caller is going to print, or NULL. */
void progress_begin(struct progress *progress, const char *title);
void progress_end(struct progress *progress, bool success, const memories_error *error);

/* A memories_event_fn. user_data: the struct progress. */
void progress_event(const struct memories_event *event, void *user_data);

#endif
