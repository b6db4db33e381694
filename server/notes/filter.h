/*
 * filter.h - which notes a client asks for: all of its conditions are true for them
 *
 * A test of a tag is unknown for a value that it can't be compared with. A note that lacks the tag, a time or a place
 * is no such case: the condition is false. The store and the index take each result from passing.c.
 */
#ifndef SERVER_NOTES_FILTER_H
#define SERVER_NOTES_FILTER_H

#include "common/service/http/request.h"
#include "server/notes/note.h"
#include "server/notes/place.h"

#define LIMIT_MAX 1000 /* of a page, and of all pages of one search together */
#define QUERY_LIMIT_DEFAULT 10

/* Kleene's logic: "and" is the least of its parts, "or" the greatest, and "not" reverses the order. */
enum truth { TRUTH_FALSE, TRUTH_UNKNOWN, TRUTH_TRUE };

/* The notes that a read has left out because the whole filter is unknown for them. */
struct unknowns {
    int64_t count;
    struct problem reason; /* of filter_explain, for one of them */
};

/* A value that may come from an unset variable. */
struct empty_value {
    const char *name; /* such as tags.user */
    enum empty_kind {
        EMPTY_IGNORED,  /* null, [] or {} in place of a condition */
        EMPTY_COMPARED, /* "" as a tag's value */
        EMPTY_ARGUMENT, /* null for a tool: models in strict mode have no other way to leave an argument out */
    } kind;
    const struct empty_value *next; /* the one before it in the request */
};

/* It owns nothing. Conditions that are NULL, or none, let all notes pass. */
struct filter {
    const char *space;
    const struct box *box;       /* the place meets it; a note without a place does not pass */
    const struct period *period; /* the time overlaps it; a note without a time does not pass */
    const struct tag *tags;      /* each is the value of the note's tag, or among its values */
    size_t tag_count;
    const struct period *created, *updated; /* that time of writing is known, and lies in it; days are those of UTC */
    const struct clause *clauses;
    size_t clause_count;
    /* Only of the outermost filter */
    const struct empty_value *empties;
    struct unknowns *unknowns; /* each read overwrites them; or NULL */
};

/* It holds if the note passes one of the filters, has one of the tags, or has a value in the range. A negated one holds
 * if all of that is false. */
struct clause {
    const struct filter *filters; /* each has a condition, and no space */
    const struct tag *tags;
    size_t filter_count, tag_count;
    const struct range *range; /* or NULL */
    bool is_negated;
};

static inline size_t filter_conditions(const struct filter *filter)
{
    return filter->tag_count + filter->clause_count + !!filter->box + !!filter->period + !!filter->created +
           !!filter->updated;
}

/* ---- passing.c ---- */

/* A tag's value or a bound, in each form in which it can be compared. "2026" is both a number and a time. */
struct comparand {
    const char *text;
    size_t length;
    bool is_number, is_time;
    long double number; /* exact for integers of 64 bits */
    struct period time;
};

struct comparand comparand_of(const char *text, size_t length);

/* Values of one tag. Without bounds it has them all. */
struct range {
    const char *name;
    struct range_bound {
        struct comparand value; /* its text is NULL at an open end */
        bool is_included;
    } lower, upper;
};

/* Unknown for a value of another kind than a bound: numbers, times, or other texts, which compare by their NFC. */
enum truth range_judge(const struct range *range, const char *value, size_t length);

/* mem0's way to ask for any value. Here it equals itself, and is unknown for others. Among alternatives it is none. */
static inline bool tag_is_wildcard(const struct tag *wanted)
{
    return wanted->value[0] == '*' && !wanted->value[1] && !wanted->is_alternative;
}

/* Whether a tag of the wanted name has the wanted value: an equivalent text, or the same number. */
enum truth value_judge(const struct tag *wanted, const char *value, size_t length);
/* Whether that is false for all values with other bytes. */
bool value_is_unique(const struct tag *wanted);
/* The length of a beginning of this value that makes it false for all values that begin so; or 0. */
size_t value_mismatch(const struct tag *wanted, const char *value);

/* Of the tags with this name: either `wanted` or `range`. */
struct tag_test {
    const char *name;
    const struct tag *wanted;
    const struct range *range;
};

static inline struct tag_test test_of_value(const struct tag *wanted)
{
    return (struct tag_test){ wanted->name, .wanted = wanted };
}

static inline struct tag_test test_of_range(const struct range *range)
{
    return (struct tag_test){ range->name, .range = range };
}

static inline enum truth test_judge(struct tag_test test, const char *value, size_t length)
{
    return test.range ? range_judge(test.range, value, length) : value_judge(test.wanted, value, length);
}

/* For a note of the filter's space. It passes only if this is true. */
enum truth filter_judge(const struct filter *filter, const struct note *note);
/* Why that is unknown, as the message of `reason`. */
void filter_explain(const struct filter *filter, const struct note *note, struct problem *reason);

/* ---- conditions.c ---- */

#define FILTER_MEMBERS "bbox, datetime, created, updated, tags, and, or, not"

/* Reads one JSON object of FILTER_MEMBERS. `others` names the members that the caller has taken out, for a message. It
 * is NULL unless this is a search, which may have no condition, and ignores a tag without a value. */
int filter_parse(struct json_span json, const char *others, struct arena *arena, struct filter *filter,
                 struct problem *problem);

bool filter_has_member(const char *name);

/* Adds `prefix` and `name` to the list, unless that has them, or enough of this kind. */
int empties_add(const struct empty_value **empties, enum empty_kind kind, const char *prefix, const char *name,
                struct arena *arena, struct problem *problem);
/* Adds the others to the filter's empties. */
int empties_join(struct filter *filter, const struct empty_value *others, struct arena *arena, struct problem *problem);

/* ---- filter.c and period.c ---- */

/* A search: the best notes of those that pass the filter. */
struct query {
    struct filter filter;
    const char *text;    /* any text; or NULL */
    const float *vector; /* or NULL */
    size_t dimensions;
    const char *model;     /* only vectors of this model and length count; "" is a model too */
    size_t limit;          /* 1 to LIMIT_MAX */
    bool may_approximate;  /* a few of the nearest vectors may be missed, where that saves time */
    bool has_exactness;    /* the client has chosen that, so the server's default does not apply */
    size_t offset;         /* so many of the best are left out */
    bool is_limit_cut;     /* the client has asked for hits beyond the first LIMIT_MAX */
    bool is_fuzzy;         /* words also find longer ones, and those with a typo */
    bool requires_phrases; /* a hit has all that the text has in quotes, or else the whole text */
    const char *cursor;    /* or NULL: see server/search/paging.h, */
    uint64_t fingerprint;  /* and this stands for all that decides the hits then */
};

/* "west,south,east,north", or with heights, as OGC API Features writes it. */
int box_parse(const char *text, struct box *box, struct problem *problem);
/* The next value: such a text, or an array of the numbers. */
int box_read(struct json_reader *reader, struct arena *arena, struct box *box, struct problem *problem);
/* Also takes "longitude,latitude". */
int box_or_point_parse(const char *text, struct box *box, struct problem *problem);

/* An instant of RFC 3339, whose seconds may be left out, "now", a day, a month or a year; or "begin/end" of these with
 * ".." or nothing for an open end. */
int period_parse(const char *text, struct period *period, struct problem *problem);
/* The same without the cost of a message. */
bool period_is_valid(const char *text, struct period *period);
/* The same for the time of a note. *time, in the arena, has only whole instants and days: it does not change its
 * meaning as "now" does, and every release reads it. */
int time_parse(const char *text, struct arena *arena, const char **time, struct period *period,
               struct problem *problem);
/* A time of writing, which is an instant. */
int writing_time_parse(const char *text, int64_t *instant_us, struct problem *problem);

/* What the clocks and calendars of its writer showed, as if that were UTC. */
struct period period_as_written(const struct period *period);
/* Whether they overlap. Two instants compare as points in time; a day compares with the date that was written. */
bool period_meets(const struct period *a, const struct period *b);

#define OFFSET_MINUTES_MAX (24 * 60 - 1)

/* For indexes that know no zones. Of the periods whose offsets are at most `offset_minutes` from UTC, those that meet
 * `period` overlap `outer`, and those that overlap `inner` meet it. The latter may begin behind its end. */
struct period_bounds {
    struct period outer, inner;
};

struct period_bounds period_bounds(const struct period *period, int offset_minutes);

/* Without regard to zones. */
static inline bool period_overlaps(const struct period *period, int64_t begins_us, int64_t ends_us)
{
    return (begins_us <= period->ends_us) & (ends_us >= period->begins_us);
}

static inline bool period_has_writing(const struct period *period, int64_t instant_us)
{
    return (instant_us != 0) & period_overlaps(period, instant_us, instant_us);
}

int64_t instant_now_us(void);

#define INSTANT_BYTES sizeof "2026-05-03T14:00:00.000001Z"

/* RFC 3339, in UTC. False for an open end, and beyond the years of four digits. */
bool instant_write(int64_t instant_us, char text[INSTANT_BYTES]);

/* Reads one JSON object with query, vector, model, limit, offset, exact and FILTER_MEMBERS. The space stays NULL. */
int query_parse(const char *json, size_t length, struct arena *arena, struct query *query, struct problem *problem);

/* ---- parameters.c: the parameters of a query that several routes of the API have, and links that repeat them ---- */

/* Refuses parameters that come twice, or are not among `known`, whose last one is NULL. NULL: there are none. */
int api_check_parameters(struct request *request, const char *const *known);

/* A parameter that is a whole number; one that is too large is INT64_MAX. Without it the number stays as it is. */
int api_read_number(struct request *request, const char *name, int64_t least, int64_t *number);

/* A parameter that is true or false. Without it the flag stays as it is. */
int api_read_flag(struct request *request, const char *name, bool *flag);

/* Reads bbox, datetime, created, updated, tag.NAME and filter of the query, and the request's space. Refuses parameters
 * that are neither these, nor `revision`, nor among `others`, whose last one is NULL. */
int api_read_filter(struct request *request, const char *const *others, struct filter *filter);

/* The parameter `limit`; one that is too large is cut to LIMIT_MAX. */
int api_read_limit(struct request *request, size_t otherwise, size_t *limit);

/* Adds the absolute URL of this request as a JSON string, with this value for the parameter `name` (NULL: as it is). */
void api_add_link(struct buffer *buffer, const struct request *request, const char *name, const char *value);

/* Adds the request's path and query, escaped, without `space`. */
void api_add_target(struct buffer *target, const struct request *request);

#endif
