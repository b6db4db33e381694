/* survey.h - what is wrong with the hosts, by one login to each that only reads */
#ifndef MEMORIES_SSH_SURVEY_H
#define MEMORIES_SSH_SURVEY_H

#include "facts.h"

enum severity {
    FINDING_WARNING,
    FINDING_UNFIT,   /* the host gets no new node; one that it has can still be worked on */
    FINDING_CLASH,   /* nor is an update of that one accepted */
    FINDING_MISTAKE, /* in the configuration: it is refused also for a spare */
};

struct finding {
    enum severity severity;
    const char *text, *remedy;
    struct finding *next;
};

struct survey {
    struct memories_call *call;
    struct provider *provider;
    struct hosts *hosts;
    json_object *request; /* of prepare; NULL: no deployment is meant */
    const char *layout;   /* with `request` */
};

/* Visits the hosts, and gives each the findings that don't depend on where the nodes go. */
int32_t survey_hosts(const struct survey *survey);

/* Fails with all findings of the chosen hosts if one of them is in the way. Otherwise they become the result's notes.
 */
int32_t survey_conclude(const struct survey *survey, json_object *result);

void survey_find(const struct survey *survey, struct host *host, enum severity severity, const char *remedy,
                 const char *format, ...) MEMORIES_PRINTF(5, 6);
/* Adds a note to the result of prepare; 0 or non-zero. */
int survey_note(json_object *result, const char *where, const char *text, bool is_warning);

/* The deployment's node on the host, or NULL. */
const struct linux_report *survey_own_node(const struct survey *survey, const struct host *host);
/* Whether the text begins with one of the deployment's units. */
bool survey_is_own_unit(const struct survey *survey, const char *unit);

#endif
