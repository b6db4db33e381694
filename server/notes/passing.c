/* passing.c - whether one note passes a filter, and one value lies in a range, see filter.h */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "server/notes/filter.h"

#define COMPARAND_BYTES_MAX 100 /* a longer one is only a text */

struct comparand comparand_of(const char *text, size_t length)
{
    struct comparand value = { .text = text, .length = length };
    char copy[COMPARAND_BYTES_MAX + sizeof "Z"] = "", *end = copy;
    if (!length || length > COMPARAND_BYTES_MAX)
        return value;
    memcpy(copy, text, length);
    if (strspn(copy, "+-.0123456789eE") == length) /* strtold takes "nan" and "0x1" too */
        value.number = strtold(copy, &end);
    value.is_number = end == copy + length;
    if (strspn(copy, "0123456789") == strlen("2026")) /* a time of day without a zone counts as UTC */
        value.is_time = period_is_valid(copy, &value.time) || period_is_valid(strcat(copy, "Z"), &value.time);
    return value;
}

static int compare_times(const struct period *a, const struct period *b)
{
    const struct period from_b = { b->begins_us, INT64_MAX, { .begin = b->zones.begin } };
    return period_meets(a, b) ? 0 : period_meets(a, &from_b) ? 1 : -1;
}

static bool is_within(const struct comparand *value, const struct range_bound *bound, bool is_lower)
{
    const struct comparand *end = &bound->value;
    int order;
    if (!end->text)
        return true;
    if (value->is_number && end->is_number)
        order = (value->number > end->number) - (value->number < end->number);
    else if (value->is_time && end->is_time)
        order = compare_times(&value->time, &end->time);
    else if (end->is_number || end->is_time || value->is_number || value->is_time)
        return false;
    else if (!(order = memcmp(value->text, end->text, MIN(value->length, end->length))))
        order = (value->length > end->length) - (value->length < end->length);
    return order ? (order > 0) == is_lower : bound->is_included;
}

bool range_has(const struct range *range, const char *text, size_t length)
{
    struct comparand value = comparand_of(text, length);
    return is_within(&value, &range->lower, true) && is_within(&value, &range->upper, false);
}

static bool meets_any(const struct clause *clause, const struct note *note)
{
    bool meets = false;
    for (size_t i = 0; !meets && i < clause->filter_count; i++)
        meets = filter_passes(&clause->filters[i], note);
    for (size_t i = 0; !meets && i < clause->tag_count; i++)
        meets = note_has_tag(note, &clause->tags[i]);
    for (size_t i = 0; !meets && clause->range && i < note->tag_count; i++)
        meets = !strcmp(note->tags[i].name, clause->range->name) &&
                range_has(clause->range, note->tags[i].value, strlen(note->tags[i].value));
    return meets;
}

bool filter_passes(const struct filter *filter, const struct note *note)
{
    for (size_t i = 0; i < filter->tag_count; i++)
        if (!note_has_tag(note, &filter->tags[i]))
            return false;
    if ((filter->period && (!note->time || !period_meets(&note->period, filter->period))) ||
        (filter->created && !period_has_writing(filter->created, note->created_us)) ||
        (filter->updated && !period_has_writing(filter->updated, note->updated_us)))
        return false;
    for (size_t i = 0; i < filter->clause_count; i++)
        if (meets_any(&filter->clauses[i], note) == filter->clauses[i].is_negated)
            return false;
    return !filter->box || (note->place && place_meets(note->place, filter->box));
}
