/*
 * conditions.c - reads a filter from JSON, see filter.h
 *
 * Filters also delete. So an empty list or filter, which a client's bug easily makes, is refused and not ignored.
 * What released clients may still send is listed in the filter's `empties`.
 */
#include <ctype.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/service/json/json_value.h"
#include "server/notes/filter.h"
#include "server/notes/members.h"

#define DEPTH_MAX 8
#define PARTS_MAX 100   /* inner filters, and tests of tags: each may cost a pass over the space */
#define VALUES_MAX 1000 /* that tags are compared with */
#define EMPTIES_MAX 10  /* of each kind, that a warning names */
#define IS_EMPTY "this condition is empty; give the condition a value, or leave it out"

struct reading {
    struct json_reader reader;
    struct arena *arena;
    struct problem *problem;
    const char *others; /* as in filter_parse */
    size_t depth, parts, values;
    struct clause pending[PARTS_MAX]; /* a stack with the clauses of the filters that are being read */
    size_t pending_count;
    const struct empty_value *empties;
};

static int read_filter(struct reading *reading, struct filter *filter);

/* Only there may a condition be empty, as released clients expect. */
static bool is_top_of_search(const struct reading *reading)
{
    return reading->others && !reading->depth;
}

int empties_add(const struct empty_value **empties, enum empty_kind kind, const char *prefix, const char *name,
                struct arena *arena, struct problem *problem)
{
    struct problem whole = { 0 }; /* its `where` is cut to valid UTF-8 */
    size_t count = 0;
    problem_within(&whole, "%s%.60s", prefix, name);
    for (const struct empty_value *known = *empties; known; known = known->next)
        if (known->kind == kind && (++count == EMPTIES_MAX || !strcmp(known->name, whole.where)))
            return 0;

    struct empty_value *empty = arena_take(arena, 1, sizeof *empty);
    if (!empty || !arena_keep(arena, whole.where, &name))
        return problem_no_memory(problem);
    *empty = (struct empty_value){ name, kind, *empties };
    *empties = empty;
    return 0;
}

int empties_join(struct filter *filter, const struct empty_value *others, struct arena *arena, struct problem *problem)
{
    if (!others)
        return 0;
    return FIRST_FAILURE(empties_join(filter, others->next, arena, problem),
                         empties_add(&filter->empties, others->kind, "", others->name, arena, problem));
}

static int ignore(struct reading *reading, const char *prefix, const char *name)
{
    return name ? empties_add(&reading->empties, EMPTY_IGNORED, prefix, name, reading->arena, reading->problem)
                : problem_no_memory(reading->problem);
}

static int list_empty_texts(struct reading *reading, const struct tag *tags, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!*tags[i].value &&
            empties_add(&reading->empties, EMPTY_COMPARED, "tags.", tags[i].name, reading->arena, reading->problem))
            return reading->problem->status;
    return 0;
}

static int spend(struct reading *reading, size_t parts, size_t values)
{
    if ((reading->parts += parts) > PARTS_MAX || (reading->values += values) > VALUES_MAX || reading->depth > DEPTH_MAX)
        return problem_invalid(reading->problem, NULL,
                               "a filter is limited to %d levels, %d inner filters and operators, and %d values; "
                               "give the values of one tag as {\"in\": [...]}, or split the request",
                               DEPTH_MAX, PARTS_MAX, VALUES_MAX);
    return 0;
}

/* Enters an array and counts its items. Any other value stands for a list of one. */
static int begin_list(struct reading *reading, bool *is_array, size_t *count)
{
    struct json_reader *reader = &reading->reader;
    const struct json_span rest = { reader->at, (size_t)(reader->end - reader->at) };
    *is_array = json_reader_enter(reader, JSON_KIND_ARRAY);
    *count = *is_array ? json_value_count(rest) : 1;
    return *count ? 0 : problem_invalid(reading->problem, NULL, IS_EMPTY);
}

/* ---- Tags ---- */

enum { EQ, IN, NE, NIN, GT, GTE, LT, LTE, EXISTS, OPERATOR_COUNT };
static const char *const operators[OPERATOR_COUNT] = { "eq", "in", "ne", "nin", "gt", "gte", "lt", "lte", "exists" };

static int not_an_operator(struct problem *problem)
{
    return problem_invalid(problem, NULL, "an operator is expected: eq, ne, in, nin, gt, gte, lt, lte or exists");
}

static int compare_values(const void *one, const void *other)
{
    const struct tag *a = one, *b = other;
    return strcmp(a->value, b->value) ?: a->is_number - b->is_number;
}

static int read_values(struct reading *reading, const char *name, struct clause *clause)
{
    bool is_array;
    if (begin_list(reading, &is_array, &clause->tag_count) || spend(reading, 0, clause->tag_count))
        return reading->problem->status;
    struct tag *tags = arena_take(reading->arena, clause->tag_count, sizeof *tags);
    int status = (clause->tags = tags) ? 0 : problem_no_memory(reading->problem);
    for (size_t i = 0; !status && (!is_array || json_reader_item(&reading->reader)) && i < clause->tag_count; i++) {
        tags[i] = (struct tag){ .name = name };
        status = member_read_tag_value(&reading->reader, reading->arena, &tags[i], reading->problem);
    }
    if (status)
        return status;

    clause->tag_count = array_sort_unique(tags, clause->tag_count, sizeof *tags, compare_values);
    for (size_t i = 0; i < clause->tag_count; i++)
        tags[i].is_alternative = clause->tag_count > 1;
    return list_empty_texts(reading, tags, clause->tag_count);
}

static int read_bound(struct reading *reading, bool is_included, struct range_bound *bound)
{
    const char *text;
    if (member_read_scalar(&reading->reader, reading->arena, &text, reading->problem))
        return reading->problem->status;
    if (bound->value.text || !*text)
        return problem_invalid(
            reading->problem, NULL,
            "a range accepts at most one lower bound and one upper bound, and a bound must not be empty");
    *bound = (struct range_bound){ comparand_of(text, strlen(text)), is_included };
    bound->value.is_time |= !strcmp(text, "now") && period_is_valid(text, &bound->value.time);
    if (!bound->value.is_number && !bound->value.is_time && isdigit((unsigned char)text[strspn(text, " +-.,<=>$€£")]))
        return problem_invalid(
            reading->problem, NULL,
            "\"%.60s\" is neither a number nor a time; write it as 1200.5, 2026-05-03 or 2026-05-03T14:00Z", text);
    return 0;
}

/* Both bounds go into `bounded`, so that one value of a list has to lie between them. */
static int read_operator(struct reading *reading, size_t which, struct range *bounded, const struct range *unbounded)
{
    if (which == OPERATOR_COUNT)
        return not_an_operator(reading->problem);
    if (which >= GT && which <= LTE)
        return read_bound(reading, which == GTE || which == LTE, which < LT ? &bounded->lower : &bounded->upper);
    struct clause *clause = &reading->pending[reading->pending_count++];
    *clause = (struct clause){ .is_negated = which == NE || which == NIN };
    bool takes_list = which == IN || which == NIN, exists;
    if (which != EXISTS && takes_list != (json_reader_peek(&reading->reader) == JSON_KIND_ARRAY))
        return member_mismatch(&reading->reader, takes_list ? "an array such as [\"ann\", \"bob\"]" : "one value",
                               reading->problem);
    if (which != EXISTS)
        return read_values(reading, bounded->name, clause);
    if (!json_reader_boolean(&reading->reader, &exists))
        return member_mismatch(&reading->reader, "true or false", reading->problem);
    *clause = (struct clause){ .range = unbounded, .is_negated = !exists };
    return 0;
}

static int read_operators(struct reading *reading, struct json_span tag)
{
    struct problem *problem = reading->problem;
    struct range *ranges = arena_take(reading->arena, 2, sizeof *ranges);
    const char *tag_name = json_span_text(tag, reading->arena, NULL);
    if (!ranges || !tag_name)
        return problem_no_memory(problem);
    ranges[0] = ranges[1] = (struct range){ .name = tag_name };
    uint32_t seen = 0;
    size_t which;
    for (struct json_span name; json_reader_member(&reading->reader, &name);)
        if (member_find(name, operators, OPERATOR_COUNT, &seen, &which, problem) || spend(reading, 1, 0) ||
            read_operator(reading, which, &ranges[0], &ranges[1]))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    if (ranges[0].lower.value.text || ranges[0].upper.value.text)
        reading->pending[reading->pending_count++] = (struct clause){ .range = &ranges[0] };
    return seen ? name_check(tag_name, "a tag's name", NOTE_NAME_BYTES_MAX, problem) : not_an_operator(problem);
}

static int read_tag(struct reading *reading, struct json_span name, struct tag_list *list)
{
    size_t before = list->count;
    if (json_reader_enter(&reading->reader, JSON_KIND_OBJECT))
        return read_operators(reading, name);
    if (tag_list_read_one(list, name, &reading->reader, reading->arena, reading->problem))
        return reading->problem->status;
    if (list->count > before)
        return spend(reading, 0, list->count - before);
    return is_top_of_search(reading) ? ignore(reading, "tags.", json_span_text(name, reading->arena, NULL))
                                     : problem_invalid(reading->problem, NULL, "each tag needs a value");
}

static int read_tags(struct reading *reading, struct filter *filter)
{
    struct tag_list list = { 0 };
    if (!json_reader_enter(&reading->reader, JSON_KIND_OBJECT))
        return member_mismatch(&reading->reader, "an object such as {\"parcel\": \"17\"}", reading->problem);
    bool is_empty = true;
    for (struct json_span name; json_reader_member(&reading->reader, &name); is_empty = false)
        if (read_tag(reading, name, &list))
            return problem_within(reading->problem, "%.*s", SPAN_SHOWN(name));
    if (is_empty)
        return is_top_of_search(reading) ? ignore(reading, "", "tags")
                                         : problem_invalid(reading->problem, NULL, IS_EMPTY);
    return FIRST_FAILURE(list_empty_texts(reading, list.tags, list.count),
                         tag_list_keep(&list, reading->arena, &filter->tags, &filter->tag_count, reading->problem));
}

/* ---- Filters ---- */

enum { BBOX, DATETIME, CREATED, UPDATED, TAGS, AND, OR, NOT, MEMBER_COUNT };
static const char *const members[MEMBER_COUNT] = {
    "bbox", "datetime", "created", "updated", "tags", "and", "or", "not"
};

bool filter_has_member(const char *name)
{
    for (size_t member = 0; member < MEMBER_COUNT; member++)
        if (!strcmp(name, members[member]))
            return true;
    return false;
}

static int read_inner_filters(struct reading *reading, size_t member)
{
    bool is_array;
    size_t count;
    reading->depth++;
    if (begin_list(reading, &is_array, &count) || spend(reading, count, 0))
        return reading->problem->status;
    if (!is_array && member == OR) /* the members of one object would all have to hold */
        return member_mismatch(&reading->reader, "an array of filters", reading->problem);
    struct filter *filters = arena_take(reading->arena, count, sizeof *filters);
    if (!filters)
        return problem_no_memory(reading->problem);
    for (size_t i = 0; (!is_array || json_reader_item(&reading->reader)) && i < count; i++)
        if (read_filter(reading, &filters[i]))
            return is_array ? problem_within(reading->problem, "[%zu]", i) : reading->problem->status;
    for (size_t i = 0, per_clause = member == AND ? 1 : count; i < count; i += per_clause)
        reading->pending[reading->pending_count++] =
            (struct clause){ &filters[i], .filter_count = per_clause, .is_negated = member == NOT };
    reading->depth--;
    return 0;
}

static int read_member(struct reading *reading, size_t member, struct filter *filter)
{
    struct problem *problem = reading->problem;
    if (member == MEMBER_COUNT)
        return problem_invalid(problem, NULL, "a %s has no such field; it accepts %s" FILTER_MEMBERS,
                               is_top_of_search(reading) ? "search" : "filter",
                               is_top_of_search(reading) ? reading->others : "");
    if (json_reader_null(&reading->reader))
        return reading->others ? ignore(reading, "", members[member]) : problem_invalid(problem, NULL, IS_EMPTY);
    if (member >= TAGS)
        return member == TAGS ? read_tags(reading, filter) : read_inner_filters(reading, member);
    if (member == BBOX) {
        struct box *box = arena_take(reading->arena, 1, sizeof *box);
        filter->box = box;
        return box ? box_read(&reading->reader, reading->arena, box, problem) : problem_no_memory(problem);
    }
    if (json_reader_peek(&reading->reader) == JSON_KIND_OBJECT)
        return member_mismatch(&reading->reader,
                               "a time period as a string, such as \"../2026-04-30\" or \"2026-05/..\" (both ends are "
                               "inclusive),",
                               problem);
    struct period *period = arena_take(reading->arena, 1, sizeof *period);
    const char *text;
    *(member == CREATED ? &filter->created : member == UPDATED ? &filter->updated : &filter->period) = period;
    return period ? member_read_time(&reading->reader, reading->arena, &text, period, problem)
                  : problem_no_memory(problem);
}

static int read_filter(struct reading *reading, struct filter *filter)
{
    struct problem *problem = reading->problem;
    size_t first = reading->pending_count, member;
    uint32_t seen = 0;
    *filter = (struct filter){ 0 };
    if (!json_reader_enter(&reading->reader, JSON_KIND_OBJECT))
        return member_mismatch(&reading->reader, "a filter such as {\"tags\": {\"user\": \"ann\"}}", problem);
    for (struct json_span name; json_reader_member(&reading->reader, &name);)
        if (member_find(name, members, MEMBER_COUNT, &seen, &member, problem) || read_member(reading, member, filter))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    filter->clause_count = reading->pending_count - first;
    reading->pending_count = first;
    if (!is_top_of_search(reading) && !filter_conditions(filter))
        return problem_invalid(problem, NULL, "this filter is empty; give it any of " FILTER_MEMBERS);
    filter->clauses =
        (void *)arena_copy(reading->arena, &reading->pending[first], filter->clause_count * sizeof *filter->clauses);
    return filter->clauses ? 0 : problem_no_memory(problem);
}

int filter_parse(struct json_span json, const char *others, struct arena *arena, struct filter *filter,
                 struct problem *problem)
{
    struct reading reading = {
        .reader = json_value_reader(json), .arena = arena, .problem = problem, .others = others
    };
    struct json_reader syntax = reading.reader; /* is checked first, so that lists can be counted */
    json_reader_skip(&syntax, NULL);
    if (json_reader_finish(&syntax, 0, problem) || read_filter(&reading, filter))
        return problem->status;
    filter->empties = reading.empties;
    return 0;
}
