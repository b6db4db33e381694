/* search.h - the best notes for a text, a vector, or both */
#ifndef SERVER_SEARCH_SEARCH_H
#define SERVER_SEARCH_SEARCH_H

#include "server/index/figures.h"
#include "server/index/settings.h"
#include "server/store/store.h"

struct search;

/* The search follows the store's changes until it is closed, which has to be before the store. Nobody changes the store
 * while it is opened. */
int search_open(struct store *store, struct search **search, struct problem *problem);
int search_open_with(struct store *store, const struct index_settings *settings, struct search **search,
                     struct problem *problem);
void search_close(struct search *search);

/* How many spaces are not yet searched, or started, as fast as they will be. */
size_t search_pending(struct search *search);
struct index_figures search_figures(struct search *search);
/* Whether a search in this space is likely to wait for its index. */
bool search_is_behind(struct search *search, const char *space);

struct hit {
    struct note note; /* without its vector */
    double score;     /* higher is better */
    bool by_text, by_vector;
    size_t rank; /* among all hits; the best has 0 */
};

typedef int hit_taker(const struct hit *hit, void *context, struct problem *problem);

struct search_outcome {
    int64_t revision;             /* that was searched */
    bool is_approximate;          /* the query allowed it, and not every vector was compared */
    size_t next_offset;           /* of the next page, which may turn out empty; 0: there is none */
    struct problem unused_vector; /* why a search with both went by its text alone; otherwise the status is 0 */
    bool is_at_limit;             /* there is no next page, but there may be more hits than LIMIT_MAX */
    size_t used_text_bytes;       /* the whole text would have needed too much memory; 0: it was used */
    /* Only of search_page */
    bool is_page_cut;            /* it has ended before its limit, since its notes are large */
    const struct cursor *cursor; /* with the hits of this page; or NULL */
};

/* Gives the hits, the best first. Without text and vector they are the notes that were written last. Many threads may
 * search at once. */
int search_run(struct search *search, const struct query *query, hit_taker *take, void *context,
               struct search_outcome *outcome, struct problem *problem);

/* Of the duplicates of this note in its space, the one that was written first; its id is NULL if there is none. It lies
 * in the arena. */
int search_duplicate(struct search *search, const struct note *note, struct arena *arena, struct note *first,
                     struct problem *problem);

#endif
