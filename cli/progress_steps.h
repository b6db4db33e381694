/*
 * progress_steps.h - divides the events of a call into named steps, for a terminal
 *
 * A step is a phase of the library, or a run of operations on resources. When it ends, it leaves a line with its time.
 */
#ifndef CLI_PROGRESS_STEPS_H
#define CLI_PROGRESS_STEPS_H

#include <stdint.h>

#include <memories/memories.h>

enum { STEP_NAME_BYTES = 160, ELAPSED_BYTES = 32 };

enum step_kind {
    STEP_NONE,
    STEP_PREPARATION, /* it changes nothing */
    STEP_ON_NODES,    /* operations on resources are not part of it */
    STEP_OTHER,
    STEP_UNDO, /* it follows a failure, and contains all later phases */
};

struct steps {
    enum step_kind kind;
    char name[STEP_NAME_BYTES];
    char failed_part[STEP_NAME_BYTES]; /* replaces the name if the step fails; or empty */
    int64_t began_ms;
    int64_t build_began_ms, build_ms; /* of a build within this step */
    bool has_changed;                 /* a step that was not a preparation has begun */
    bool has_lines;
};

/* Both return the line of the step that has ended, as a new string; or NULL. */
char *steps_follow(struct steps *steps, const struct memories_event *event, int64_t now_ms);
char *steps_end(struct steps *steps, bool success, int64_t now_ms);

/* Whether the event says what an update is going to change. It has the kind of a phase, but is not one. */
bool event_tells_of_change(const struct memories_event *event);
/* Whether the event names the command on a node that has failed. */
bool event_names_failed_step(const struct memories_event *event);

/* "2.5 s" */
const char *elapsed_text(char text[ELAPSED_BYTES], int64_t ms);
#define ELAPSED(ms) elapsed_text((char[ELAPSED_BYTES]){ 0 }, ms)

#endif
