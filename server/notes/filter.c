/* filter.c - reads boxes and searches, see filter.h */
#include "server/notes/filter.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "common/service/json/json_value.h"
#include "server/notes/members.h"

#define BOX_NUMBERS 4
#define BOX_NUMBERS_WITH_HEIGHTS 6

/* ---- Boxes ---- */

static int not_a_box(struct problem *problem)
{
    return problem_invalid(problem, NULL,
                           "a bounding box is 4 numbers: west,south,east,north; or 6: "
                           "west,south,lowest,east,north,highest");
}

static int box_of_numbers(const double *numbers, size_t count, struct box *box, struct problem *problem)
{
    if (count != BOX_NUMBERS && count != BOX_NUMBERS_WITH_HEIGHTS)
        return not_a_box(problem);
    *box = (struct box){ numbers[0], numbers[1], numbers[count / 2], numbers[count / 2 + 1] };
    if (!geometry_fit_degrees(&box->west, 180) || !geometry_fit_degrees(&box->east, 180))
        return problem_invalid(problem, NULL,
                               "west (%g) and east (%g) must be from -180 to 180; for a box that crosses 180°, west "
                               "is greater than east",
                               box->west, box->east);
    if (!geometry_fit_degrees(&box->south, 90) || !geometry_fit_degrees(&box->north, 90) || box->south > box->north)
        return problem_invalid(problem, NULL,
                               "south (%g) and north (%g) must be from -90 to 90, and south must not exceed north; "
                               "the order is west,south,east,north",
                               box->south, box->north);
    return 0;
}

int box_parse(const char *text, struct box *box, struct problem *problem)
{
    double numbers[BOX_NUMBERS_WITH_HEIGHTS];
    for (size_t count = 0; count < BOX_NUMBERS_WITH_HEIGHTS; text++) {
        char *end;
        numbers[count++] = strtod(text, &end);
        if (end == text || end > text + strspn(text, " +-.0123456789eE")) /* strtod takes "nan" and "0x1" too */
            break;
        text = end + strspn(end, " ");
        if (!*text)
            return box_of_numbers(numbers, count, box, problem);
        if (*text != ',')
            break;
    }
    return not_a_box(problem);
}

int box_or_point_parse(const char *text, struct box *box, struct problem *problem)
{
    AUTO_BUFFER struct buffer twice = { 0 };
    const char *comma = strchr(text, ',');
    if (comma && !strchr(comma + 1, ','))
        buffer_printf(&twice, "%s,%s", text, text);
    return twice.failed ? problem_no_memory(problem) : box_parse(twice.data ? twice.data : text, box, problem);
}

int box_read(struct json_reader *reader, struct arena *arena, struct box *box, struct problem *problem)
{
    if (json_reader_peek(reader) == JSON_KIND_STRING) {
        const char *text;
        int status = member_read_text(reader, arena, &text, problem);
        return status ? status : box_parse(text, box, problem);
    }
    double numbers[BOX_NUMBERS_WITH_HEIGHTS];
    size_t count = 0;
    if (!json_reader_enter(reader, JSON_KIND_ARRAY))
        return not_a_box(problem);
    while (json_reader_item(reader))
        if (count == BOX_NUMBERS_WITH_HEIGHTS || !json_reader_double(reader, &numbers[count++]))
            return not_a_box(problem);
    return box_of_numbers(numbers, count, box, problem);
}

/* ---- Searches ---- */

enum { QUERY, VECTOR, MODEL, LIMIT, OFFSET, EXACT, FUZZY, REQUIRE_PHRASES, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = { "query",  "vector", "model", "limit",
                                                        "offset", "exact",  "fuzzy", "require_phrases" };

static int read_any_text(struct json_reader *reader, struct arena *arena, const char **text, struct problem *problem)
{
    struct json_span string;
    if (!json_reader_string(reader, &string))
        return member_mismatch(reader, "a string", problem);
    return (*text = json_span_text(string, arena, NULL)) ? 0 : problem_no_memory(problem);
}

static int read_count(struct json_reader *reader, int least, size_t *count, struct problem *problem)
{
    double value;
    if (!json_reader_double(reader, &value) || value < least || value != floor(value))
        return problem_invalid(problem, NULL, "a whole number of at least %d is expected", least);
    *count = (size_t)fmin(value, INT32_MAX);
    return 0;
}

static int read_switch(struct json_reader *reader, bool *is_on, struct problem *problem)
{
    return json_reader_boolean(reader, is_on) ? 0 : member_mismatch(reader, "true or false", problem);
}

static int read_exact(struct json_reader *reader, struct query *query, struct problem *problem)
{
    bool is_exact;
    if (read_switch(reader, &is_exact, problem))
        return problem->status;
    query->may_approximate = !is_exact;
    query->has_exactness = true;
    return 0;
}

static int read_member(size_t member, struct json_reader *reader, struct arena *arena, struct query *query,
                       struct problem *problem)
{
    if (json_reader_null(reader))
        return 0;
    switch (member) {
    case QUERY:
        return read_any_text(reader, arena, &query->text, problem);
    case VECTOR:
        return vector_read(reader, arena, &query->vector, &query->dimensions, problem);
    case MODEL:
        return member_read_model(reader, arena, &query->model, problem);
    case LIMIT:
        return read_count(reader, 1, &query->limit, problem);
    case OFFSET:
        return read_count(reader, 0, &query->offset, problem);
    case FUZZY:
        return read_switch(reader, &query->is_fuzzy, problem);
    case REQUIRE_PHRASES:
        return read_switch(reader, &query->requires_phrases, problem);
    default:
        return read_exact(reader, query, problem);
    }
}

/* `filter` gets the object of all other members. */
static int read_query(struct json_reader *reader, struct arena *arena, struct query *query, struct buffer *filter,
                      struct problem *problem)
{
    uint32_t seen = 0;
    size_t member;
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return member_mismatch(reader, "an object such as {\"query\": \"hail\"}", problem);
    buffer_add(filter, "{");
    for (struct json_span name, value; json_reader_member(reader, &name);) {
        if (member_find(name, member_names, MEMBER_COUNT, &seen, &member, problem) ||
            (member < MEMBER_COUNT && read_member(member, reader, arena, query, problem)))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
        if (member == MEMBER_COUNT && json_reader_skip(reader, &value))
            buffer_printf(filter, "\"%.*s\":%.*s,", SPAN_WHOLE(name), SPAN_WHOLE(value));
    }
    json_members_end(filter);
    return filter->failed ? problem_no_memory(problem) : 0;
}

int query_parse(const char *json, size_t length, struct arena *arena, struct query *query, struct problem *problem)
{
    struct json_reader reader = json_reader_of(json, length);
    AUTO_BUFFER struct buffer filter = { 0 };
    *query = (struct query){ .model = "", .limit = QUERY_LIMIT_DEFAULT, .is_fuzzy = true };
    if (json_reader_finish(&reader, read_query(&reader, arena, query, &filter, problem), problem))
        return problem->status;
    query->is_limit_cut = query->offset + query->limit > LIMIT_MAX;
    query->limit = query->limit < LIMIT_MAX ? query->limit : LIMIT_MAX;
    return filter_parse(json_value_in(&filter), "query, vector, model, limit, offset, exact, fuzzy, require_phrases, ",
                        arena, &query->filter, problem);
}
