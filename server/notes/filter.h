/* filter.h - which notes a client asks for: all of its conditions hold for them */
#ifndef SERVER_NOTES_FILTER_H
#define SERVER_NOTES_FILTER_H

#include "server/notes/note.h"
#include "server/notes/place.h"

#define LIMIT_MAX 1000
#define QUERY_LIMIT_DEFAULT 10

/* It owns nothing. Conditions that are NULL, or none, let all notes pass. */
struct filter {
    const char *space;
    const struct box *box;       /* the place meets it; a note without a place does not pass */
    const struct period *period; /* the time overlaps it; a note without a time does not pass */
    const struct tag *tags;
    size_t tag_count;
};

/* A search: the best notes of those that pass the filter. */
struct query {
    struct filter filter;
    const char *text;    /* any text; or NULL */
    const float *vector; /* or NULL */
    size_t dimensions;
    const char *model; /* only vectors of this model and length count; "" is a model too */
    size_t limit;      /* 1 to LIMIT_MAX */
};

/* "west,south,east,north", or with heights, as OGC API Features writes it. */
int box_parse(const char *text, struct box *box, struct problem *problem);
/* The next value: such a text, or an array of the numbers. */
int box_read(struct json_reader *reader, struct arena *arena, struct box *box, struct problem *problem);
/* Also takes "longitude,latitude". */
int box_or_point_parse(const char *text, struct box *box, struct problem *problem);

/* An instant of RFC 3339, a day, or "begin/end" of these with ".." or nothing for an open end. */
int period_parse(const char *text, struct period *period, struct problem *problem);

#define INSTANT_BYTES sizeof "2026-05-03T14:00:00.000001Z"

/* RFC 3339, in UTC. False for an open end, and beyond the years of four digits. */
bool instant_write(int64_t instant_us, char text[INSTANT_BYTES]);

/* Reads one JSON object with query, vector, model, bbox, datetime, tags and limit. The space stays NULL. */
int query_parse(const char *json, size_t length, struct arena *arena, struct query *query, struct problem *problem);

#endif
