/*
 * inverted.c - the keys under which a note is found, see inverted.h
 *
 * A word's key is its stem; a tag's is its name, a NUL and its value; that of a note's days is their `day_range`.
 */
#include "server/index/text/inverted.h"

#include <ctype.h>
#include <errno.h>
#include <time.h>

#include "server/index/segment/bits.h"
#include "server/index/text/grades.h"

#define MINUTE_US ((int64_t)60 * 1000 * 1000)
#define DAY_US (24 * 60 * MINUTE_US)
#define FILTERED_TERMS_MAX 96 /* more would fill the Bloom filter */

/* One note on its way into a builder. */
struct addition {
    struct inverted_builder *builder;
    uint32_t slot;
    struct entry *entry;
    struct traits *traits;
};

void inverted_clear(struct inverted_builder *builder)
{
    postings_clear(&builder->words);
    postings_clear(&builder->tag_words);
    postings_clear(&builder->tags);
    postings_clear(&builder->days);
    *builder = (struct inverted_builder){ 0 };
}

static int32_t minute_of(const struct note *note)
{
    int64_t minute = note->period.begins_us / MINUTE_US;
    return note->time && minute > INT32_MIN && minute <= INT32_MAX ? (int32_t)minute : NO_TIME;
}

static int32_t day_of(int64_t time_us)
{
    time_t seconds = time_us / 1000000 - (time_us % 1000000 < 0);
    struct tm parts;
    return gmtime_r(&seconds, &parts) ? day_number(parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday) : 0;
}

/* A period with an open end is known by the other one. */
static struct day_range days_of(const struct note *note)
{
    struct period period = { .begins_us = note->created_us ?: INT64_MIN, .ends_us = INT64_MAX };
    if (note->time)
        period = period_as_written(&note->period);
    if (period.begins_us == INT64_MIN && period.ends_us == INT64_MAX)
        return (struct day_range){ INT32_MAX, 0 };
    return (struct day_range){ day_of(period.begins_us == INT64_MIN ? period.ends_us : period.begins_us),
                               day_of(period.ends_us == INT64_MAX ? period.begins_us : period.ends_us) };
}

static bool ends_in_question(const char *text)
{
    for (const char *at = text + strlen(text); at > text && at[-1] != '.' && at[-1] != '!';) {
        if (*--at == '?')
            return !isalnum((unsigned char)at[1]); /* as in a URL */
        if ((signed char)*at < 0 && (!strcmp(at, "？") || !strcmp(at, "\u061F")))
            return true;
    }
    return false;
}

static bool add_term(const struct term *term, void *context)
{
    const struct addition *addition = context;
    addition->entry->stop_words |= term->is_derived ? 0 : term->stop_bit;
    if (!term->is_derived && addition->entry->terms++ < FILTERED_TERMS_MAX && !term->stop_bit &&
        term->role != ROLE_FOREIGN_STOP_WORD)
        bits_add(addition->traits->keywords, key_fingerprint(term->stems[0]) / (UINT32_MAX / KEYWORD_BITS + 1));
    uint32_t posting = posting_of(addition->slot, (uint32_t)term->spelling.typed << SHAPE_BITS);
    for (size_t i = 0; i < term->stem_count; i++)
        if (!postings_add(&addition->builder->words, term->stems[i], posting))
            return false;
    return true;
}

static bool add_text(struct addition *addition, struct splitter *splitter, const char *text)
{
    struct postings_builder *words = &addition->builder->words;
    size_t first = words->count;
    if (!splitter_split(splitter, text, SPLIT_NOTE, add_term, addition))
        return false;
    addition->builder->terms += addition->entry->terms;
    unsigned shape = shape_of(addition->entry); /* only now is its length known */
    for (size_t i = first; i < words->count; i++)
        words->occurrences[i].posting |= shape;
    return true;
}

static bool add_tag_word(const struct term *term, void *context)
{
    const struct addition *addition = context;
    for (size_t i = 0; i < term->stem_count; i++)
        if (!postings_add(&addition->builder->tag_words, term->stems[i], posting_of(addition->slot, 0)))
            return false;
    return true;
}

/* Without bytes if memory runs out. */
static struct key key_of(const struct tag *tag, struct buffer *buffer)
{
    buffer_add_bytes(buffer, tag->name, strlen(tag->name) + 1);
    buffer_add(buffer, tag->value);
    return (struct key){ buffer->failed ? NULL : buffer->data, buffer->length };
}

static bool add_tag(struct addition *addition, struct splitter *splitter, const struct tag *tag)
{
    AUTO_BUFFER struct buffer buffer = { 0 };
    struct key key = key_of(tag, &buffer);
    if (!key.bytes || !postings_add(&addition->builder->tags, key, posting_of(addition->slot, 0)))
        return false;
    /* A small number in a question is a day or an amount, rather than a tag. */
    size_t digits = strspn(tag->value, "0123456789");
    return (digits <= 2 && !tag->value[digits]) ||
           splitter_split(splitter, tag->value, SPLIT_NAME, add_tag_word, addition);
}

bool inverted_add(struct inverted_builder *builder, struct splitter *splitter, const struct note *note,
                  struct entry *entry, struct traits *traits)
{
    *traits = (struct traits){ .days = days_of(note) };
    *entry = (struct entry){ .minute = minute_of(note), .is_question = ends_in_question(note->text) };
    entry->has_clock_time = entry->minute != NO_TIME && note->period.ends_us < note->period.begins_us + DAY_US - 1;
    struct addition addition = { builder, builder->count++, entry, traits };
    for (size_t i = 0; i < note->tag_count; i++)
        if (!add_tag(&addition, splitter, &note->tags[i]))
            return false;
    struct key days = { (const char *)&traits->days, sizeof traits->days };
    return postings_add(&builder->days, days, posting_of(addition.slot, 0)) &&
           add_text(&addition, splitter, note->text);
}

size_t inverted_bytes(const struct inverted_builder *builder)
{
    return postings_bytes(&builder->words) + postings_bytes(&builder->tag_words) + postings_bytes(&builder->tags) +
           postings_bytes(&builder->days);
}

static bool open_grader(struct grader *grader, uint32_t slots, uint64_t terms, struct sink *sink)
{
    if (grader_init(grader, slots, terms ? (float)terms / (float)slots : 1))
        return true;
    sink_fail(sink, ENOMEM);
    return false;
}

void inverted_write(const struct inverted_builder *builder, struct sink *sink)
{
    struct grader grader;
    if (!open_grader(&grader, builder->count, builder->terms, sink))
        return;
    postings_write(&builder->words, SECTION_WORDS, &grader, sink);
    postings_write(&builder->tag_words, SECTION_TAG_WORDS, &grader, sink);
    postings_write(&builder->tags, SECTION_TAGS, &grader, sink);
    postings_write(&builder->days, SECTION_DAYS, &grader, sink);
    grader_clear(&grader);
}

void inverted_merge(const struct source *sources, size_t count, const struct segment_summary *merged, struct sink *sink)
{
    struct grader grader;
    if (!open_grader(&grader, merged->count, merged->terms, sink))
        return;
    for (enum section_kind kind = SECTION_WORDS; kind <= SECTION_DAYS; kind++)
        postings_merge(sources, count, kind, &grader, sink);
    grader_clear(&grader);
}

struct day_range inverted_days(const struct segment *segment, size_t number)
{
    struct key key = postings_key(&segment->sections[SECTION_DAYS], number);
    struct day_range days = { 0 };
    if (key.length == sizeof days)
        memcpy(&days, key.bytes, sizeof days);
    return days;
}
