/* answers.h - the answers that the gateway makes itself. Each tells its cause: as text, and by Proxy-Status (RFC 9209)
 */
#ifndef NODE_INGRESS_ANSWERS_H
#define NODE_INGRESS_ANSWERS_H

#include <stdbool.h>

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

#define ANSWER_SENDER "memories-gateway" /* Proxy-Status begins with it */

/* The beginning of a rule that gives an answer of answers.c. A condition may follow. */
#define ANSWER(status, name) "    http-request return status " #status " errorfile " name ".http"

/* Writes a file for each answer into HAProxy's directory. */
int answers_write_files(const char *directory, struct problem *problem);

/* The lines of `defaults` by which HAProxy gives these answers in place of its own. */
void answers_write_defaults(struct buffer *text);

/* Why the gateway has answered with this status, by a rule or after a failure. NULL if it has no such answer. */
const char *answers_find_cause(unsigned status, bool is_by_rule);

#endif
