/* page.h - one page of a catalogue's items, and the request for the next one (STAC API 1.0: Item Search, Pagination) */
#ifndef SERVER_WORKER_STAC_PAGE_H
#define SERVER_WORKER_STAC_PAGE_H

#include "server/worker/stac/spans.h"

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

#endif
