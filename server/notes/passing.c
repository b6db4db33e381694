/* passing.c - what a condition says of one value, and a filter of one note, see filter.h */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "server/notes/filter.h"
#include "server/notes/nfc.h"
#include "server/notes/numeral.h"

static enum truth truth_of(bool is_true)
{
    return is_true ? TRUTH_TRUE : TRUTH_FALSE;
}

/* MIN and MAX would evaluate their arguments twice. */
static enum truth both(enum truth one, enum truth other)
{
    return MIN(one, other);
}

static enum truth either(enum truth one, enum truth other)
{
    return MAX(one, other);
}

/* ---- Equality ---- */

static enum truth name_judge(const char *wanted, const char *name)
{
    bool has_failed = false, is_equal = nfc_equals(wanted, name, &has_failed);
    return has_failed ? TRUTH_UNKNOWN : truth_of(is_equal);
}

/* Such as the room 2E1, or the hash 0e12. */
static bool may_be_code(const struct numeral *numeral)
{
    return strpbrk(numeral->plain, "eE") && !strpbrk(numeral->plain, ".+-");
}

/* As texts, 1.10 and 1.1 may be two versions or one price. 1,234 may be either of two numbers. */
static enum truth judge_numbers(const struct numeral *wanted, bool is_number, const struct numeral *found)
{
    if (!numeral_equals(wanted, found))
        return TRUTH_FALSE;
    if (!wanted->is_plain || !found->is_plain)
        return TRUTH_UNKNOWN;

    bool may_be_text = wanted->exponent < 0 || may_be_code(wanted) || may_be_code(found);
    return may_be_text && !is_number ? TRUTH_UNKNOWN : TRUTH_TRUE;
}

enum truth value_judge(const struct tag *wanted, const char *value, size_t length)
{
    size_t wanted_length = strlen(wanted->value);
    if (wanted_length == length && !memcmp(wanted->value, value, length))
        return TRUTH_TRUE;
    if (tag_is_wildcard(wanted))
        return TRUTH_UNKNOWN;

    struct numeral asked[2], found[2];
    size_t asked_count = numeral_readings(wanted->value, wanted_length, asked);
    if (!asked_count) {
        bool has_failed = false;
        int order = nfc_compare(wanted->value, wanted_length, value, length, &has_failed);
        return has_failed ? TRUTH_UNKNOWN : truth_of(!order);
    }

    enum truth truth = TRUTH_FALSE;
    for (size_t i = numeral_readings(value, length, found); i--;)
        for (size_t j = 0; j < asked_count; j++)
            truth = either(truth, judge_numbers(&asked[j], wanted->is_number, &found[i]));
    return truth;
}

bool value_is_unique(const struct tag *wanted)
{
    struct numeral readings[2];
    return nfc_is_unique(wanted->value) && !tag_is_wildcard(wanted) &&
           !numeral_readings(wanted->value, strlen(wanted->value), readings);
}

size_t value_mismatch(const struct tag *wanted, const char *value)
{
    struct numeral readings[2];
    if (numeral_readings(wanted->value, strlen(wanted->value), readings))
        return numeral_mismatch(readings, value);
    return tag_is_wildcard(wanted) ? 0 : nfc_mismatch(wanted->value, value);
}

/* ---- Ranges ---- */

struct comparand comparand_of(const char *text, size_t length)
{
    struct comparand value = { .text = text, .length = length };
    char copy[NUMERAL_BYTES_MAX + sizeof "Z"] = "", *end = copy;
    if (!length || length > NUMERAL_BYTES_MAX)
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

static enum truth judge_bound(const struct comparand *value, const struct range_bound *bound, bool is_lower)
{
    const struct comparand *end = &bound->value;
    bool has_failed = false;
    int order;
    if (!end->text)
        return TRUTH_TRUE;
    if (value->is_number && end->is_number)
        order = (value->number > end->number) - (value->number < end->number);
    else if (value->is_time && end->is_time)
        order = compare_times(&value->time, &end->time);
    else if (end->is_number || end->is_time || value->is_number || value->is_time)
        return TRUTH_UNKNOWN;
    else
        order = nfc_compare(value->text, value->length, end->text, end->length, &has_failed);
    return has_failed ? TRUTH_UNKNOWN : truth_of(order ? (order > 0) == is_lower : bound->is_included);
}

enum truth range_judge(const struct range *range, const char *text, size_t length)
{
    if (!range->lower.value.text && !range->upper.value.text)
        return TRUTH_TRUE;
    struct comparand value = comparand_of(text, length);
    return both(judge_bound(&value, &range->lower, true), judge_bound(&value, &range->upper, false));
}

/* ---- Notes ---- */

struct verdict {
    enum truth truth;
    struct tag_test cause;   /* of an unknown result, */
    const struct tag *found; /* and the note's tag */
};

/* Of two equal results. A wildcard comes first, since the note may be somebody else's: see filter_explain. */
static struct verdict break_tie(struct verdict one, struct verdict other)
{
    return other.cause.wanted && tag_is_wildcard(other.cause.wanted) ? other : one;
}

static struct verdict least(struct verdict one, struct verdict other)
{
    if (one.truth == other.truth)
        return break_tie(one, other);
    return other.truth < one.truth ? other : one;
}

static struct verdict greatest(struct verdict one, struct verdict other)
{
    if (one.truth == other.truth)
        return break_tie(one, other);
    return other.truth > one.truth ? other : one;
}

static struct verdict judge_tag(struct tag_test test, const struct note *note)
{
    struct verdict verdict = { .truth = TRUTH_FALSE };
    for (size_t i = 0; verdict.truth != TRUTH_TRUE && i < note->tag_count; i++) {
        const struct tag *tag = &note->tags[i];
        enum truth is_named = name_judge(test.name, tag->name);
        if (is_named == TRUTH_FALSE)
            continue;
        enum truth truth = test_judge(test, tag->value, strlen(tag->value));
        verdict = greatest(verdict, (struct verdict){ both(is_named, truth), test, tag });
    }
    return verdict;
}

static struct verdict judge_filter(const struct filter *filter, const struct note *note);

static struct verdict judge_clause(const struct clause *clause, const struct note *note)
{
    struct verdict verdict = { .truth = TRUTH_FALSE };
    if (clause->range)
        verdict = judge_tag(test_of_range(clause->range), note);
    for (size_t i = 0; verdict.truth != TRUTH_TRUE && i < clause->filter_count; i++)
        verdict = greatest(verdict, judge_filter(&clause->filters[i], note));
    for (size_t i = 0; verdict.truth != TRUTH_TRUE && i < clause->tag_count; i++)
        verdict = greatest(verdict, judge_tag(test_of_value(&clause->tags[i]), note));

    if (clause->is_negated)
        verdict.truth = TRUTH_TRUE - verdict.truth;
    return verdict;
}

static struct verdict judge_filter(const struct filter *filter, const struct note *note)
{
    bool is_in_time = (!filter->period || (note->time && period_meets(&note->period, filter->period))) &&
                      (!filter->created || period_has_writing(filter->created, note->created_us)) &&
                      (!filter->updated || period_has_writing(filter->updated, note->updated_us));
    struct verdict verdict = { .truth = truth_of(is_in_time) };
    for (size_t i = 0; verdict.truth != TRUTH_FALSE && i < filter->tag_count; i++)
        verdict = least(verdict, judge_tag(test_of_value(&filter->tags[i]), note));
    for (size_t i = 0; verdict.truth != TRUTH_FALSE && i < filter->clause_count; i++)
        verdict = least(verdict, judge_clause(&filter->clauses[i], note));

    if (verdict.truth != TRUTH_FALSE && filter->box && !(note->place && place_meets(note->place, filter->box)))
        verdict.truth = TRUTH_FALSE;
    return verdict;
}

enum truth filter_judge(const struct filter *filter, const struct note *note)
{
    return judge_filter(filter, note).truth;
}

/* Of a range that is unknown for this value. */
static const char *unfit_bound(const struct range *range, const char *text)
{
    struct comparand value = comparand_of(text, strlen(text));
    bool is_lower = judge_bound(&value, &range->lower, true) == TRUTH_UNKNOWN;
    return (is_lower ? range->lower.value.text : range->upper.value.text) ?: "";
}

/* A wildcard gets no example: among literal values it stands for shared notes, and the others are somebody else's. */
void filter_explain(const struct filter *filter, const struct note *note, struct problem *reason)
{
    struct verdict verdict = judge_filter(filter, note);
    const struct tag *wanted = verdict.cause.wanted, *found = verdict.found;
    const struct range *range = verdict.cause.range;
    if (verdict.truth != TRUTH_UNKNOWN)
        problem_no_memory(reason);
    else if (range)
        problem_invalid(reason, NULL,
                        "the tag \"%.60s\" of the memory \"%.60s\" is \"%.60s\", which can't be compared with the "
                        "bound \"%.40s\"; numbers such as 1200.5, times such as 2026-05-03 and other texts compare "
                        "only with values of the same kind",
                        found->name, note->id, found->value, unfit_bound(range, found->value));
    else if (tag_is_wildcard(wanted))
        problem_invalid(reason, NULL,
                        "\"*\" is not a wildcard, and the tag \"%.60s\" has other values; for any value, write "
                        "{\"exists\": true}",
                        found->name);
    else
        problem_invalid(reason, NULL,
                        "the tag \"%.60s\" of the memory \"%.60s\" is \"%.60s\", which may or may not mean "
                        "\"%.40s\"; add the value to the filter as it is spelled in the tag, or write numbers in "
                        "notes and filters like 1200.5, without quotes",
                        found->name, note->id, found->value, wanted->value);
}
