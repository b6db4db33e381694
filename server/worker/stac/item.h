/* item.h - what counts of an item of STAC 0.7 to 1.1: when and where it is, and how it was processed */
#ifndef SERVER_WORKER_STAC_ITEM_H
#define SERVER_WORKER_STAC_ITEM_H

#include "server/notes/filter.h"
#include "server/worker/fetch/reach.h"
#include "server/worker/stac/spans.h"

#define ITEM_ID_BYTES_MAX 255

enum offset_flag { OFFSET_UNSAID, OFFSET_APPLIED, OFFSET_NOT_APPLIED };

/* Numbers that the item lacks are NAN. */
struct item {
    const char *id;       /* NULL: the item has no id or no time, so it is of no use */
    const char *datetime; /* RFC 3339: the item's `datetime`, or else its `start_datetime` */
    int64_t time_us;      /* the same */
    struct period period;
    const char *collection; /* or NULL */
    const char *platform;   /* or NULL */
    const char *footprint;  /* a place; or NULL */
    bool has_box;
    struct box box;
    double cloud_cover; /* percent */

    double baseline;                  /* the version of Sentinel-2's processor: 5.09 */
    enum offset_flag offset_flag;     /* whether Earth Search has subtracted the offset from the pixels */
    int64_t processed_us, updated_us; /* 0 if unknown */

    const struct asset *assets; /* from assets_find */
    size_t bytes;               /* about what it takes in its arena */
};

/* The parts of an item that assets_find needs. */
struct item_parts {
    struct json_span assets, links, properties;
};

/* Text of one line, and not too long. */
bool item_id_is_usable(const char *id);

/* Fails only if memory runs out. */
int item_read(struct json_span item, struct arena *arena, struct item *scene, struct item_parts *parts,
              struct problem *problem);

/* By its footprint; without one, by its box. A scene that has neither may be anywhere. */
bool item_meets(const struct item *scene, const struct box *box);

/* About how much of the box it covers, from 0 to 1. */
double item_coverage(const struct item *scene, const struct box *box);

/* ---- links.c: the URLs in a catalogue's answers, and those of requests to it ---- */

bool link_is_http(const char *url);

/* The URL that a reference means in a document at `base` (RFC 3986, section 5). NULL if memory runs out. One that
 * can't be resolved stays as it is, for the guard to refuse. */
const char *link_resolve(const char *base, const char *reference, struct arena *arena);

/* Percent-encodes all but the unreserved characters. */
void link_add_escaped(struct buffer *url, const char *text);

/* As a JSON string, without what may be secret: user, password and query. */
void link_add_shown(struct buffer *json, const char *url);

/* The first of these links with this relation. */
struct json_span links_find(struct json_span links, const char *relation);

#endif
