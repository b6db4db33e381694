/* findings.h - the scenes that answer a question, the newest first, whatever the catalogue makes of filters and order
 */
#ifndef SERVER_WORKER_STAC_FINDINGS_H
#define SERVER_WORKER_STAC_FINDINGS_H

#include "common/service/http/request.h"
#include "server/notes/filter.h"
#include "server/worker/stac/item.h"
#include "server/worker/stac/source.h"

/* ---- question.c: which scenes a client asks for, read from the parameters of its request ---- */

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

/* ---- findings.c ---- */

/* All zero is an empty one. */
struct findings {
    struct item *scenes;
    size_t count;         /* within the question's limit */
    bool has_more;        /* perhaps */
    struct bookmark next; /* only then */
    bool knows_matched;
    size_t matched; /* scenes on all pages together */

    size_t capacity;
    struct arena arena;
};

void findings_clear(struct findings *findings);
#define AUTO_FINDINGS __attribute__((cleanup(findings_clear)))

/* There may be fewer than the limit, even none, and still be more. 404 for an id that the collection has not. */
int findings_gather(struct stac_source *source, const struct question *question, struct findings *findings,
                    struct problem *problem);

/* How many scenes, from this one on, are tiles or versions of one overpass. At least 1. */
size_t findings_overpass(const struct findings *findings, size_t first);

/* About how much of the question's outline, or else of its box, the scene covers: from 0 to 1. */
double scene_coverage(const struct item *scene, const struct question *question);

/* Of these scenes, the one that covers most of the place; of such, the last that was processed. */
const struct item *overpass_choose(const struct item *scenes, size_t count, const struct question *question);

#endif
