/* routes.h - the tables of routes, each in the file of its name. Only /metrics is meant for other programs. */
#ifndef AGENT_WEB_ROUTES_H
#define AGENT_WEB_ROUTES_H

#include <json-c/json.h>
#include <pthread.h>
#include <stdint.h>

#include <memories/memories.h>

#include "agent/base/settings.h"
#include "common/base/buffer.h"
#include "common/service/http/request.h"
#include "common/service/support/problem.h"

extern const struct route page_routes[], overview_routes[], details_routes[], logs_routes[], metrics_routes[];

/* ---- overview.c: the board's entries as they are shown; none of this calls the library ---- */

/* Makes "status" of an entry of board_read the one to show, and removes a "seen" and an "error" that say nothing of the
 * deployment as it is meant to be. With members it adds "member_count" and "healthy_count". Not 0: no memory. */
int overview_judge(json_object *entry);

/* As board_read, with each entry judged. NULL with a problem. */
json_object *overview_read(const char *id, struct problem *problem);

/* The entry of the deployment that the route's "*" names, for the page's token. New reference; NULL with a problem. */
json_object *overview_find(struct request *request);

/* ---- metrics.c: what the agent has last seen, in the text format of Prometheus ---- */

/* entries: of overview_read. incidents: of incidents_list. */
void metrics_write(struct buffer *text, json_object *entries, json_object *incidents);

/* ---- answers.c: keeps providers' answers for a while, so that many pages cost a cloud no more than one ---- */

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

/* ---- contexts.c: lends a bounded number of contexts to the threads of requests ---- */

/* Each has a limit of its own, so that a slow cloud or many open tabs keep nobody from the store. */
enum context_use {
    CONTEXT_FOR_STORE,
    CONTEXT_FOR_PROVIDER,
    CONTEXT_FOR_LOGS,
    CONTEXT_USE_COUNT,
};

void contexts_open(const struct settings *settings);
/* When all have come back. */
void contexts_close(void);

/* NULL with a problem, which is 503 if too many are lent for this use. */
memories_context *contexts_borrow(enum context_use use, struct problem *problem);
void contexts_give_back(memories_context *context);
size_t contexts_count_lent(enum context_use use);

/* Cancels the calls of a context that is lent, or with NULL of all, until the thread has ended; and joins it. */
void contexts_cancel_until(memories_context *context, pthread_t thread);

/* Frees those that nobody has borrowed lately. */
void contexts_expire(void);

/* ---- log_lines.c: writes logs to a socket as the page reads them: a JSON object on each line ----
 *
 * That is {"node", "log", "text"}, with "time_ms" if it is known and "is_cut" if the text was longer; or at the end
 * {"error"}. The functions that take a writer are the library's callbacks, and return non-zero when nobody reads. */

#define LOG_TEXT_BYTES_MAX 4000

/* All zero but for the socket at first. */
struct log_writer {
    int fd;
    /* Of plain text: whose it is, and the line that has not ended yet. */
    char node[256], log[256];
    struct buffer line;
};

memories_log_line_fn log_write_line;
/* For memories_logs. */
memories_log_fn log_write_text;

/* error: NULL if the logs have just ended. Frees what the writer holds, but does not close its socket. */
void log_writer_finish(struct log_writer *writer, const memories_error *error);

#endif
