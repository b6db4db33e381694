/* query.h - writes a search as a request of the STAC API, in each of the forms that catalogues take */
#ifndef SERVER_WORKER_STAC_QUERY_H
#define SERVER_WORKER_STAC_QUERY_H

#include "common/base/buffer.h"
#include "server/notes/filter.h"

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

#endif
