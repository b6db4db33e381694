/* catalogue.h - asks a STAC API for items, page by page. Threads may share a catalogue. */
#ifndef SERVER_WORKER_STAC_CATALOGUE_H
#define SERVER_WORKER_STAC_CATALOGUE_H

#include <stdatomic.h>

#include "server/worker/fetch/reach.h"
#include "server/worker/stac/cache.h"
#include "server/worker/stac/page.h"
#include "server/worker/stac/query.h"

#define PAGES_MAX 100

/* It owns nothing. At first the rest is zero. */
struct catalogue {
    const char *url;
    const struct reach *reach;
    struct cache *pages;

    _Atomic enum query_form form; /* the first that it has taken */
    _Atomic int64_t form_until_ms;
    atomic_bool has_collection;
};

/* At first all zero, but for the first three. */
struct paging {
    struct catalogue *catalogue;
    int64_t deadline_ms;
    const int *watched_fd; /* as in a fetch */

    struct item_page page; /* lasts until the next call */
    struct buffer url;     /* of the page */
    bool is_last;          /* it has no link onwards, or the links only go round */
    size_t page_count, bytes;

    struct buffer body, first_body, reply;
    uint64_t seen[PAGES_MAX]; /* a hash of each page's items */
    unsigned empty_count;     /* of pages in a row */
};

void paging_clear(struct paging *paging);
#define AUTO_PAGING __attribute__((cleanup(paging_clear)))

/* Each gets one page. The second is for a page that is not the last one, nor the PAGES_MAX-th. */
int paging_begin(struct paging *paging, const struct item_query *query, struct problem *problem);
int paging_continue(struct paging *paging, struct problem *problem);

/* After a search has found nothing: 502 `unknown_collection` if that is why. */
int catalogue_check_collection(struct catalogue *catalogue, const char *collection, int64_t deadline_ms,
                               struct problem *problem);

#endif
