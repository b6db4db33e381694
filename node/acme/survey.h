/* survey.h - sends one GET by plain HTTP to several addresses at once */
#ifndef NODE_ACME_SURVEY_H
#define NODE_ACME_SURVEY_H

#include <stdatomic.h>

#include "common/service/http/reply.h"

#define SURVEY_TARGETS_MAX 64

struct survey {
    const char *host, *path;
    size_t body_bytes_max;
    const atomic_int *cancel;
    size_t count;
    struct survey_target {
        const char *address;
        unsigned port;
        bool is_connected, is_answered; /* these and the reply are results, and at first all zero */
        struct reply reply;
    } targets[SURVEY_TARGETS_MAX];
};

/* Takes a few seconds at most. */
void survey_run(struct survey *survey);

void survey_clear(struct survey *survey);
#define AUTO_SURVEY __attribute__((cleanup(survey_clear)))

#endif
