/* catalogue.h - asks a STAC API for items, page by page. Threads may share a catalogue. */
#ifndef SERVER_WORKER_STAC_CATALOGUE_H
#define SERVER_WORKER_STAC_CATALOGUE_H

#include <stdatomic.h>
#include <stdint.h>

#include "common/base/buffer.h"
#include "server/notes/filter.h"
#include "server/worker/fetch/reach.h"
#include "server/worker/stac/spans.h"

/* ---- cache.c: keeps bytes under keys within a budget, and drops the least recently used first. Threads may share
 * one. ---- */

#define CACHE_FOREVER INT64_MAX

/* NULL if memory runs out. The budget includes what the cache needs for itself; with 0 it keeps nothing. */
struct cache *cache_create(size_t budget_bytes);
void cache_destroy(struct cache *cache);

/* Adds what is kept under this key to `content`, which is empty. A key that has failed finds nothing. */
bool cache_find(struct cache *cache, const struct buffer *key, struct buffer *content);

/* Keeps a copy until this time of the monotonic clock at most, if there is memory for it. */
void cache_keep(struct cache *cache, const struct buffer *key, const void *bytes, size_t count, int64_t until_ms);

/* ---- page.c: one page of a catalogue's items, and the request for the next one (STAC API 1.0: Item Search,
 * Pagination) ---- */

/* The spans lie in the text that was read. */
struct item_page {
    struct json_span items; /* an array */
    struct json_span next;  /* the link, if it has one */
};

/* 502 unless it is a FeatureCollection. The URL is for the message. */
int item_page_read(const struct buffer *text, const char *url, struct item_page *page, struct problem *problem);

/* Turns the request for this page into that for the next one. The body is empty for GET, as `first_body`, that of the
 * first page, may be. The URL is not checked: fetching does that. */
int item_page_follow(const struct item_page *page, const struct buffer *first_body, struct buffer *url,
                     struct buffer *body, struct problem *problem);

/* ---- query.c: writes a search as a request of the STAC API, in each of the forms that catalogues take ---- */

/* In the order in which they are tried. Sorting and the filter of clouds are extensions, which some refuse. */
enum query_form {
    FORM_POST_WITH_EXTENSIONS,
    FORM_POST,
    FORM_GET_WITH_EXTENSIONS,
    FORM_GET,
    FORM_COLLECTION_ITEMS, /* for a catalogue without /search */
    FORM_COUNT
};

/* The request may ask for a little more: times are rounded outwards, and a box gets an area. */
struct item_query {
    const char *collection;
    const struct box *box; /* or NULL */
    struct period period;
    const char *id;         /* or NULL */
    double cloud_cover_max; /* or NAN */
    size_t page_items;
};

/* Adds to `url`, which holds the catalogue's. The body stays empty for GET. */
void query_write(const struct item_query *query, enum query_form form, struct buffer *url, struct buffer *body);

/* ---- catalogue.c ---- */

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
