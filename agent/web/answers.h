/* answers.h - keeps providers' answers for a while, so that many pages cost a cloud no more than one */
#ifndef AGENT_WEB_ANSWERS_H
#define AGENT_WEB_ANSWERS_H

#include <stdint.h>

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

/* The one that would expire first makes room for a further one. */
#define ANSWERS_MAX 32

/* Adds an answer to the buffer, or returns a status, which is not kept. */
typedef int answer_fn(void *question, struct buffer *answer, struct problem *problem);

/* Fills the empty buffer with the answer that is kept under this key. If there is none it calls `ask`, and keeps the
 * answer for `keep_ms` of real time. Meanwhile others with the same key wait for it. */
int answers_get(const char *key, int64_t keep_ms, answer_fn *ask, void *question, struct buffer *answer,
                struct problem *problem);

/* Frees those whose time is over; or all, when nobody asks any more. */
void answers_expire(void);
void answers_clear(void);

#endif
