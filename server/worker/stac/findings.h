/* findings.h - the scenes that answer a question, the newest first, whatever the catalogue makes of filters and order
 */
#ifndef SERVER_WORKER_STAC_FINDINGS_H
#define SERVER_WORKER_STAC_FINDINGS_H

#include "server/worker/stac/item.h"
#include "server/worker/stac/question.h"
#include "server/worker/stac/source.h"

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
