/*
 * postings.c - the format of an inverted index, see postings.h
 *
 * All is in units of 32 bits. A section without keys is empty; any other has
 *
 *     for each key a record: the key's length in bytes, the key with padding, its postings, and perhaps their grades
 *     for each key a heading: its fingerprint, where its record ends, and whether it has grades
 *     the number of keys; since format 2 with IS_GROUPED
 *
 * Keys are ordered by fingerprint, and only then by their bytes. So a binary search stays within the headings, and
 * keys that were made to collide cost it no further step. The upper half of a fingerprint is that of the key's first
 * bytes, so the keys with one prefix form a group. In format 1, all of it is that of the whole key.
 */
#include "server/index/text/postings.h"

#include <errno.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/segment/bits.h"

#define UNIT_BYTES sizeof(uint32_t)
#define IS_GROUPED 0x80000000u
#define GROUP_MASK 0xFFFF0000u /* of a fingerprint */
#define POSTINGS_AT_ONCE 1024
#define GRADED_SLOTS_MIN 2048
#define GRADED_ONE_IN 40         /* a key is frequent with one posting for so many slots */
#define BUILDER_BYTES_PER_KEY 96 /* in the dictionary, and for sorting */

struct heading {
    uint32_t fingerprint;
    uint32_t end : 31, has_grades : 1;
};

struct sort_key {
    struct key key;
    uint32_t fingerprint;
    uint32_t number; /* in its builder or section */
};

static uint32_t grouped_fingerprint(struct key key)
{
    return key_group(key) << 16 | key_fingerprint(key) >> 16;
}

static int compare_bytes(struct key a, struct key b)
{
    return a.length != b.length ? (a.length > b.length) - (a.length < b.length) : memcmp(a.bytes, b.bytes, a.length);
}

static int compare_keys(const void *left, const void *right)
{
    const struct sort_key *a = left, *b = right;
    if (a->fingerprint != b->fingerprint)
        return a->fingerprint < b->fingerprint ? -1 : 1;
    return compare_bytes(a->key, b->key);
}

/* ---- Reading ---- */

size_t postings_key_count(const struct section *section)
{
    if (!section->length)
        return 0;
    const uint32_t *count = section->length % UNIT_BYTES ? NULL : section_read_end(section, sizeof *count);
    if (count && (*count & ~IS_GROUPED) <= (section->length - sizeof *count) / sizeof(struct heading))
        return *count & ~IS_GROUPED;
    section_condemn(section);
    return 0;
}

static struct heading heading_of(const struct section *section, size_t key_count, size_t number)
{
    size_t offset = section->length - UNIT_BYTES - (key_count - number) * sizeof(struct heading);
    const struct heading *heading = section_read(section, offset, sizeof *heading);
    return heading ? *heading : (struct heading){ 0 };
}

static struct section record_of(const struct section *section, size_t number)
{
    size_t key_count = postings_key_count(section);
    size_t begin = number ? heading_of(section, key_count, number - 1).end : 0;
    size_t end = heading_of(section, key_count, number).end;
    return section_slice(section, begin * UNIT_BYTES, (end - begin) * UNIT_BYTES);
}

static struct key key_in(const struct section *record)
{
    const uint32_t *length = section_read(record, 0, sizeof *length);
    const char *bytes = length ? section_read(record, sizeof *length, *length) : NULL;
    return bytes ? (struct key){ bytes, *length } : (struct key){ "", 0 };
}

struct key postings_key(const struct section *section, size_t number)
{
    struct section record = record_of(section, number);
    return key_in(&record);
}

struct posting_list postings_list(const struct section *section, size_t number)
{
    struct section record = record_of(section, number);
    size_t offset = UNIT_BYTES + (key_in(&record).length + UNIT_BYTES - 1) / UNIT_BYTES * UNIT_BYTES;
    struct posting_list list = { .count = (record.length - offset) / UNIT_BYTES };
    if (heading_of(section, postings_key_count(section), number).has_grades) {
        list.grades = grades_read(&record);
        list.count = list.grades.summary.postings;
    }
    list.items = section_read(&record, offset, list.count * UNIT_BYTES);
    return list.items ? list : (struct posting_list){ 0 };
}

static bool is_grouped(const struct section *section)
{
    const uint32_t *count = postings_key_count(section) ? section_read_end(section, sizeof *count) : NULL;
    return count && *count & IS_GROUPED;
}

/* Whether the section has the key. *number is its own then, or else that of the next one. */
static bool seek_key(const struct section *section, uint32_t wanted, struct key key, size_t *number)
{
    size_t key_count = postings_key_count(section), begin = 0;
    for (size_t end = key_count; begin < end;) {
        size_t middle = *number = begin + (end - begin) / 2;
        uint32_t found = heading_of(section, key_count, middle).fingerprint;
        int order = found == wanted ? compare_bytes(postings_key(section, middle), key) : found < wanted ? -1 : 1;
        if (!order)
            return true;
        if (order < 0)
            begin = middle + 1;
        else
            end = middle;
    }
    *number = begin;
    return false;
}

struct posting_list postings_find(const struct section *section, struct key key)
{
    size_t number;
    uint32_t fingerprint = is_grouped(section) ? grouped_fingerprint(key) : key_fingerprint(key);
    return seek_key(section, fingerprint, key, &number) ? postings_list(section, number) : (struct posting_list){ 0 };
}

size_t postings_common_bytes(const struct section *section, struct key word)
{
    uint32_t group = grouped_fingerprint(word) & GROUP_MASK;
    size_t key_count = postings_key_count(section), most = 0, number;
    seek_key(section, group, (struct key){ "", 0 }, &number);
    for (; number < key_count && (heading_of(section, key_count, number).fingerprint & GROUP_MASK) == group; number++) {
        struct key key = postings_key(section, number);
        size_t common = 0;
        while (common < MIN(key.length, word.length) && key.bytes[common] == word.bytes[common])
            common++;
        most = MAX(most, common);
    }
    return most;
}

bool postings_mark_groups(const struct section *section, uint64_t groups[KEY_GROUPS / 64])
{
    size_t key_count = postings_key_count(section);
    if (!key_count)
        return true;
    const struct heading *headings = section_read_end(section, key_count * sizeof *headings + UNIT_BYTES);
    if (!headings || !is_grouped(section))
        return false;

    array_each(headings, key_count, heading)
        bits_add(groups, heading->fingerprint >> 16);
    return true;
}

bool postings_mark_prefix(const struct section *section, struct key prefix, struct key except, uint32_t slot_count,
                          uint64_t *slots)
{
    uint32_t mask = is_grouped(section) ? GROUP_MASK : 0, group = grouped_fingerprint(prefix) & mask;
    size_t key_count = postings_key_count(section), number;
    bool any = false;
    seek_key(section, group, (struct key){ "", 0 }, &number);
    for (; number < key_count && (heading_of(section, key_count, number).fingerprint & mask) == group; number++) {
        struct key key = postings_key(section, number);
        if (key.length < prefix.length || memcmp(key.bytes, prefix.bytes, prefix.length) || key_equals(key, except))
            continue;
        struct posting_list list = postings_list(section, number);
        posting_list_mark(&list, slot_count, slots);
        any = true;
    }
    return any;
}

void posting_list_mark(const struct posting_list *list, uint32_t slot_count, uint64_t *slots)
{
    if (posting_list_is_graded(list, slot_count)) {
        for (size_t i = 0, words = bits_words(slot_count); i < words; i++)
            slots[i] |= list->grades.planes[PLANE_LOW * words + i] | list->grades.planes[PLANE_HIGH * words + i];
        return;
    }
    const uint32_t *items = list->items;
    for (size_t i = 0, count = list->count; i < count && posting_slot(items[i]) < slot_count; i++)
        bits_add(slots, posting_slot(items[i]));
}

size_t posting_list_seek(const struct posting_list *list, uint32_t slot)
{
    size_t at = posting_list_start(list, slot), step = 1;
    for (; at + step <= list->count && posting_slot(list->items[at + step - 1]) < slot; step *= 2)
        at += step;
    while (step /= 2)
        if (at + step <= list->count)
            at += step * (posting_slot(list->items[at + step - 1]) < slot);
    return at;
}

/* ---- Writing records ---- */

struct output {
    struct sink *sink;
    struct heading *headings;
    size_t count, capacity;
    struct grader *grader;
    bool is_in_record, is_grading;
};

static bool is_frequent(const struct output *output, size_t postings)
{
    uint32_t slots = output->grader->summary.slots;
    return slots >= GRADED_SLOTS_MIN && postings >= slots / GRADED_ONE_IN;
}

/* The next record has at most so many postings. */
static void output_expect(struct output *output, size_t postings)
{
    output->is_grading = is_frequent(output, postings);
    if (output->is_grading)
        grader_begin(output->grader);
}

/* The record begins with its first posting, so that the words of dropped notes leave no trace. */
static void output_postings(struct output *output, struct key key, const uint32_t *postings, size_t count)
{
    if (!count)
        return;
    if (!output->is_in_record) {
        sink_write(output->sink, &(uint32_t){ (uint32_t)key.length }, UNIT_BYTES);
        sink_write(output->sink, key.bytes, key.length);
        sink_align(output->sink, UNIT_BYTES);
        output->is_in_record = true;
    }
    sink_write(output->sink, postings, count * sizeof *postings);
    if (output->is_grading)
        grader_add(output->grader, postings, count);
}

static void output_end_record(struct output *output, uint32_t fingerprint)
{
    if (!output->is_in_record)
        return;
    output->is_in_record = false;
    bool has_grades = output->is_grading && is_frequent(output, output->grader->summary.postings);
    if (has_grades)
        grader_write(output->grader, output->sink);
    size_t end = sink_offset(output->sink) / UNIT_BYTES;
    if (end > INT32_MAX)
        sink_fail(output->sink, EFBIG);
    else if (!ARRAY_RESERVE(output->headings, output->capacity, output->count + 1))
        sink_fail(output->sink, ENOMEM);
    else
        output->headings[output->count++] = (struct heading){ fingerprint, (uint32_t)end, has_grades };
}

static void output_finish(struct output *output)
{
    if (output->count) {
        sink_write(output->sink, output->headings, output->count * sizeof *output->headings);
        sink_write(output->sink, &(uint32_t){ (uint32_t)output->count | IS_GROUPED }, UNIT_BYTES);
    }
    free(output->headings);
}

/* ---- Building ---- */

void postings_clear(struct postings_builder *builder)
{
    dictionary_clear(&builder->keys);
    free(builder->occurrences);
    *builder = (struct postings_builder){ 0 };
}

bool postings_add(struct postings_builder *builder, struct key key, uint32_t posting)
{
    uint32_t number = dictionary_add(&builder->keys, key);
    if (number == NO_KEY || !ARRAY_RESERVE(builder->occurrences, builder->capacity, builder->count + 1))
        return false;
    builder->occurrences[builder->count++] = (struct occurrence){ number, posting };
    return true;
}

size_t postings_bytes(const struct postings_builder *builder)
{
    return builder->count * (sizeof(struct occurrence) + UNIT_BYTES) + builder->keys.bytes_capacity +
           builder->keys.count * BUILDER_BYTES_PER_KEY;
}

/* A counting sort: the postings of key k go from starts[k] up to starts[k + 1]. `starts` is all zero before. */
static void group_by_key(const struct postings_builder *builder, size_t *starts, uint32_t *postings)
{
    for (size_t i = 0; i < builder->count; i++)
        starts[builder->occurrences[i].key]++;
    for (size_t key = 0; key < builder->keys.count; key++)
        starts[key + 1] += starts[key];
    for (size_t i = builder->count; i--;)
        postings[--starts[builder->occurrences[i].key]] = builder->occurrences[i].posting;
}

/* A bucket sort, since groups are spread evenly. False if memory runs out. */
static bool sort_keys(const struct dictionary *dictionary, struct sort_key *keys)
{
    uint64_t buckets = 2 * dictionary->count;
    AUTO_FREE uint32_t *starts = calloc(buckets + 1, sizeof *starts);
    if (!starts)
        return false;
    for (uint32_t number = 0; number < dictionary->count; number++)
        starts[grouped_fingerprint(dictionary_key(dictionary, number)) * buckets >> 32]++;
    for (size_t i = 0; i < buckets; i++)
        starts[i + 1] += starts[i];
    for (uint32_t number = 0; number < dictionary->count; number++) {
        struct key key = dictionary_key(dictionary, number);
        uint32_t fingerprint = grouped_fingerprint(key);
        keys[--starts[fingerprint * buckets >> 32]] = (struct sort_key){ key, fingerprint, number };
    }
    for (size_t i = 0; i < buckets; i++)
        array_sort(keys + starts[i], starts[i + 1] - starts[i], sizeof *keys, compare_keys);
    return true;
}

void postings_write(const struct postings_builder *builder, enum section_kind kind, struct grader *grader,
                    struct sink *sink)
{
    sink_begin(sink, kind);
    if (!builder->count)
        return;
    AUTO_FREE struct sort_key *keys = reallocarray(NULL, builder->keys.count, sizeof *keys);
    AUTO_FREE size_t *starts = calloc(builder->keys.count + 1, sizeof *starts);
    AUTO_FREE uint32_t *postings = reallocarray(NULL, builder->count, sizeof *postings);
    if (!keys || !starts || !postings || !sort_keys(&builder->keys, keys)) {
        sink_fail(sink, ENOMEM);
        return;
    }
    group_by_key(builder, starts, postings);
    struct output output = { .sink = sink, .grader = grader };
    for (size_t i = 0; i < builder->keys.count; i++) {
        const size_t *start = &starts[keys[i].number];
        output_expect(&output, start[1] - start[0]);
        output_postings(&output, keys[i].key, postings + start[0], start[1] - start[0]);
        output_end_record(&output, keys[i].fingerprint);
    }
    output_finish(&output);
}

/* ---- Merging ---- */

struct input {
    const struct source *source;
    const struct section *section;
    struct sort_key next;     /* without bytes at the end */
    struct posting_list list; /* of the key that is being merged */
};

static void input_move_to(struct input *input, uint32_t number)
{
    struct key key = { 0 };
    if (number < postings_key_count(input->section))
        key = postings_key(input->section, number);
    input->next = (struct sort_key){ key, grouped_fingerprint(key), number };
}

static bool find_least_key(const struct input *inputs, size_t count, struct sort_key *least)
{
    *least = (struct sort_key){ 0 };
    for (size_t i = 0; i < count; i++)
        if (inputs[i].next.key.bytes && (!least->key.bytes || compare_keys(&inputs[i].next, least) < 0))
            *least = inputs[i].next;
    return least->key.bytes;
}

static void copy_list(const struct input *input, struct key key, struct output *output)
{
    struct posting_list list = input->list;
    const uint32_t *new_slots = input->source->new_slots;
    uint32_t slot_count = input->source->segment->summary.count, kept[POSTINGS_AT_ONCE];
    size_t count = 0;
    for (size_t i = 0; i < list.count; i++) {
        uint32_t slot = posting_slot(list.items[i]);
        if (slot >= slot_count)
            section_condemn(input->section);
        else if (new_slots[slot] != NO_SLOT)
            kept[count++] = posting_of(new_slots[slot], list.items[i] & PAYLOAD_MASK);
        if (count == POSTINGS_AT_ONCE || i + 1 == list.count) {
            output_postings(output, key, kept, count);
            count = 0;
        }
    }
}

static void merge_key(struct input *inputs, size_t count, const struct sort_key *key, struct output *output)
{
    size_t postings = 0;
    for (struct input *input = inputs; input < inputs + count; input++) {
        input->list.count = 0;
        if (!input->next.key.bytes || compare_keys(&input->next, key))
            continue;
        input->list = postings_list(input->section, input->next.number);
        postings += input->list.count;
        input_move_to(input, input->next.number + 1);
    }
    output_expect(output, postings);
    for (size_t i = 0; i < count; i++)
        copy_list(&inputs[i], key->key, output);
    output_end_record(output, key->fingerprint);
}

void postings_merge(const struct source *sources, size_t count, enum section_kind kind, struct grader *grader,
                    struct sink *sink)
{
    sink_begin(sink, kind);
    AUTO_FREE struct input *inputs = calloc(count, sizeof *inputs);
    if (!inputs) {
        sink_fail(sink, ENOMEM);
        return;
    }
    for (size_t i = 0; i < count; i++) {
        inputs[i] = (struct input){ .source = &sources[i], .section = &sources[i].segment->sections[kind] };
        input_move_to(&inputs[i], 0);
    }
    struct output output = { .sink = sink, .grader = grader };
    for (struct sort_key least; sink_is_sound(sink) && find_least_key(inputs, count, &least);)
        merge_key(inputs, count, &least, &output);
    output_finish(&output);
}
