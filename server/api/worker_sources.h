/* worker_sources.h - asks the worker about its sources, for routes that make answers of their own from that */
#ifndef SERVER_API_WORKER_SOURCES_H
#define SERVER_API_WORKER_SOURCES_H

#include "server/api/api.h"

/* Longer than the worker allows itself, so that the client learns its reason. */
#define SOURCE_PATIENCE_MS 45000

/* An entry of /v1/sources. */
struct worker_source {
    const char *name;
    const char *title, *description; /* or NULL */
    bool is_vector;
    struct json_span fields, box, measures; /* JSON arrays; empty if it has none */
};

/* They lie in the request's arena. Without a worker there are none. */
int worker_sources_list(struct request *request, struct worker_source **sources, size_t *count);

/* A request below /v1/sources/NAME. */
struct source_question {
    const char *source;
    const char *route; /* "items", "items/" or "value" */
    const char *id;    /* after the route; or NULL */
    const struct parameter *parameters;
    size_t parameter_count;
    const struct buffer *place; /* of the note that the parameter `memory` names; or NULL */
    int64_t timeout_ms;
};

/* It changes nothing in the request, so several threads may ask for the same one. */
int worker_sources_ask(const struct request *request, const struct source_question *question, struct buffer *answer,
                       struct problem *problem);

/* Adds the place of a note of the request's space, for the worker, which has no notes. */
int worker_sources_find_place(struct request *request, const char *id, struct buffer *place);

/* For an answer of the worker that is not as this server knows it: 502. */
int worker_sources_misread(struct problem *problem);

#endif
