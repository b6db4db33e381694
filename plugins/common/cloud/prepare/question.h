/*
 * question.h - how the preflight asks a cloud, of providers that ask for one object or list at a time
 *
 * Each step asks its questions when it needs the answers. But several questions that are sent at the same time take no
 * longer than one. So all questions that need no other answer are sent before the first of these steps, which then
 * finds its answers ready.
 */
#ifndef PLUGINS_COMMON_CLOUD_QUESTION_H
#define PLUGINS_COMMON_CLOUD_QUESTION_H

#include "plugins/common/cloud/prepare/preparation.h"

struct question {
    const char *action;  /* "regions.get", for the estimate */
    const char *path;    /* with its query, at the service 0 (rest.h); NULL: no memory was left for it */
    const char *member;  /* of the reply that holds a list; NULL: the answer is one object */
    json_object *answer; /* out: the list, or the object, which the preparation keeps; NULL after an error */
    unsigned reason;
    struct memories_error_detail error;
};

/* The questions of one step that need no other answer: fills in at most QUESTIONS_AHEAD_MAX, and returns how many. */
#define QUESTIONS_AHEAD_MAX 6
typedef size_t questions_of_step(struct preparation *preparation, struct question *questions);

/* Sends the questions of these steps, all at the same time, and keeps the answers for preparation_ask. */
int32_t preparation_ask_ahead(struct preparation *preparation, questions_of_step *const *steps, size_t count);

/* Answers the questions: those that were not asked ahead are sent at the same time, by the cloud's client. A
 * code is returned, and the reason reported, when nothing could be asked; the error of a single question is left to the
 * caller. */
int32_t preparation_ask(struct preparation *preparation, struct question *questions, size_t count);
/* The same, but the first error is reported, unless it says that there is no such object: then there is no answer. */
int32_t preparation_find(struct preparation *preparation, struct question *questions, size_t count);

/* Reports the first error among them. */
int32_t answers_check(const struct preparation *preparation, const struct question *questions, size_t count);

#endif
