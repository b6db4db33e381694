/* question.h - which scenes a client asks for, read from the parameters of its request */
#ifndef SERVER_WORKER_STAC_QUESTION_H
#define SERVER_WORKER_STAC_QUESTION_H

#include "common/service/http/request.h"
#include "server/notes/filter.h"

/* A place in the order of scenes, which is by time and then by id, both falling. */
struct bookmark {
    int64_t time_us;
    const char *id; /* the last one given; NULL: none of this time has been given yet */
};

struct question {
    bool has_box;
    struct box box;
    const struct outline *outline; /* that the box lies around; or NULL */
    struct period period;
    const char *id; /* this scene, wherever and whenever it is; or NULL */
    struct bookmark after;
    size_t limit;
    bool counts_overpasses; /* the limit is of these, and not of scenes */
    int client_fd;          /* the work ends when its peer has gone */
    int64_t deadline_ms;
    int64_t late_ms; /* from then on, nothing is begun that a next page can do as well */
};

/* Reads bbox, datetime, item, limit and after, and refuses parameters that are not among `known`. */
int question_read(struct request *request, const char *const *known, int64_t timeout_ms, struct question *question);

/* Adds the members `links` and, if `next` is not NULL, `after`; each after a comma. */
void question_add_links(struct request *request, const struct bookmark *next);

#endif
