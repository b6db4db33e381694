/*
 * vectors.c - the codes of a segment's vectors, see vectors.h
 *
 *     for each set:  codes by row | codings by row | slots by row | the model's name, with a NUL
 *     a `struct set_header` for each set | how many they are, in 64 bits
 *
 * Without a set, the section is empty.
 */
#include "server/index/vectors/vectors.h"

#include <errno.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "server/index/segment/bits.h"
#include "server/notes/note.h"

#define RUN_ROWS_MAX 1024 /* that a merge copies at once */

struct set_header {
    uint64_t offset, model_bytes;
    uint32_t dimensions, count;
};

const struct coded_vector no_vector = { (const int8_t[NOTE_DIMENSIONS_MAX]){ 0 }, &(const struct coding){ 0 } };

static int compare_sets(size_t dimensions, const char *model, size_t other_dimensions, const char *other_model)
{
    if (dimensions != other_dimensions)
        return dimensions < other_dimensions ? -1 : 1;
    return strcmp(model, other_model);
}

/* ---- Reading ---- */

uint32_t vectors_count_sets(const struct segment *segment)
{
    const struct section *section = &segment->sections[SECTION_VECTORS];
    const uint64_t *count = section->length ? section_read_end(section, sizeof *count) : NULL;
    return count ? (uint32_t)*count : 0;
}

bool vectors_open(const struct segment *segment, uint32_t number, struct vector_set *set)
{
    const struct section *section = &segment->sections[SECTION_VECTORS];
    uint32_t count = vectors_count_sets(segment);
    if (number >= count)
        return false;
    size_t from_end = sizeof(uint64_t) + (count - number) * sizeof(struct set_header);
    const struct set_header *header = section_read(section, section->length - from_end, sizeof *header);
    if (!header)
        return false;

    size_t codings = header->offset + header->count * codes_bytes(header->dimensions);
    size_t slots = codings + header->count * sizeof(struct coding);
    size_t model = slots + header->count * sizeof(uint32_t);
    *set = (struct vector_set){
        .model = section_read(section, model, header->model_bytes),
        .dimensions = header->dimensions,
        .number = number,
        .count = header->count,
        .slot_count = segment->summary.count,
        .codes = section_slice(section, header->offset, codings - header->offset),
        .codings = section_slice(section, codings, slots - codings),
        .slots = section_slice(section, slots, model - slots),
    };
    bool is_sound = set->model && memchr(set->model, 0, header->model_bytes) && set->count &&
                    set->count <= set->slot_count && set->dimensions && set->dimensions <= NOTE_DIMENSIONS_MAX &&
                    header->offset % CODE_STEP_BYTES == 0;
    if (!is_sound)
        section_condemn(section);
    return is_sound;
}

bool vectors_find(const struct segment *segment, const char *model, size_t dimensions, struct vector_set *set)
{
    for (uint32_t begin = 0, end = vectors_count_sets(segment); begin < end;) {
        uint32_t middle = begin + (end - begin) / 2;
        if (!vectors_open(segment, middle, set))
            return false;
        int order = compare_sets(set->dimensions, set->model, dimensions, model);
        if (!order)
            return true;
        if (order < 0)
            begin = middle + 1;
        else
            end = middle;
    }
    return false;
}

/* The first row from `begin` up to `end` whose slot is not below this one; or `end`. */
static uint32_t seek(const struct vector_set *set, uint32_t begin, uint32_t end, uint32_t slot)
{
    while (begin < end) {
        uint32_t middle = begin + (end - begin) / 2;
        if (vector_slot(set, middle) < slot)
            begin = middle + 1;
        else
            end = middle;
    }
    return end;
}

uint32_t vector_row(const struct vector_set *set, uint32_t slot)
{
    uint32_t absent = set->slot_count - set->count;
    uint32_t row = seek(set, slot > absent ? slot - absent : 0, slot, slot);
    return vector_slot(set, row) == slot ? row : NO_ROW;
}

void vectors_at(const struct vector_set *set, const uint32_t *rows, size_t count, struct coded_vector *vectors)
{
    const int8_t *codes = (const void *)set->codes.bytes;
    const struct coding *codings = (const void *)set->codings.bytes;
    size_t row_bytes = codes_bytes(set->dimensions);
    uint32_t sound_rows = codes && codings && section_is_verified(&set->codes) ? set->count : 0;
    for (size_t i = 0; i < count; i++)
        vectors[i] = rows[i] < sound_rows ? (struct coded_vector){ codes + rows[i] * row_bytes, codings + rows[i] }
                                          : vector_at(set, rows[i]);
}

/* Lists the slots of whole words of a bitmap, as long as there is room for all of one. A narrow filter leaves few in
 * each, in a number that can't be predicted. So the first few are written in any case. */
ALSO_WITH_AVX2 static size_t list_words(const uint64_t *slots, uint32_t end, uint32_t *next, uint32_t *rows,
                                        size_t capacity)
{
    size_t count = 0;
    uint32_t first = *next;
    for (; first < end && count + 64 <= capacity; first += 64) {
        uint64_t rest = slots[first / 64];
        uint32_t *row = rows + count;
        count += (size_t)count_bits(rest);
        for (int i = 0; i < 3; i++, rest &= rest - 1)
            *row++ = first + (uint32_t)__builtin_ctzll(rest | (uint64_t)1 << 63);
        for (; rest; rest &= rest - 1)
            *row++ = first + (uint32_t)__builtin_ctzll(rest);
    }
    *next = first;
    return count;
}

/* As vector_rows_within, where rows are slots. */
static size_t list_slots(const uint64_t *slots, uint32_t end, uint32_t *next, uint32_t *rows, size_t capacity)
{
    if (slots && *next % 64 == 0 && capacity >= 64)
        return list_words(slots, end, next, rows, capacity);

    size_t count = 0;
    uint32_t slot = *next;
    while (!slots && count < capacity && slot < end)
        rows[count++] = slot++;
    while (count < capacity && slot < end) {
        uint64_t rest = slots[slot / 64] >> slot % 64;
        for (; rest && count < capacity; rest &= rest - 1)
            rows[count++] = slot + (uint32_t)__builtin_ctzll(rest);
        slot = rest ? rows[count - 1] + 1 : (slot | 63) + 1;
    }
    *next = slot;
    return count;
}

size_t vector_rows_within(const struct vector_set *set, const uint64_t *slots, uint32_t *next, uint32_t *rows,
                          size_t capacity)
{
    if (vector_set_is_full(set))
        return list_slots(slots, set->count, next, rows, capacity);
    size_t count = 0;
    uint32_t row = *next;
    for (uint32_t slot; count < capacity && (slot = vector_slot(set, row)) != NO_SLOT;) {
        uint32_t wanted = bits_next(slots, slot, set->slot_count);
        if (wanted == slot)
            rows[count++] = row++;
        else
            row = seek(set, row + 1, row + (wanted - slot), wanted);
    }
    *next = row;
    return count;
}

bool vector_set_meets(const struct vector_set *set, const uint64_t *slots)
{
    uint32_t next = 0, row;
    return vector_rows_within(set, slots, &next, &row, 1);
}

/* ---- Writing ---- */

/* Codes go to the sink at once; the rest follows them. */
struct output {
    struct sink *sink;
    struct buffer headers;
    struct buffer codings, slots; /* of the present set */
};

static void put_rows(struct output *output, struct coded_vector first, size_t count, size_t dimensions)
{
    if (!output->codings.length)
        sink_align(output->sink, CODE_STEP_BYTES);
    sink_write(output->sink, first.codes, count * codes_bytes(dimensions));
    buffer_add_bytes(&output->codings, first.coding, count * sizeof *first.coding);
}

static void put_slot(struct output *output, uint32_t slot)
{
    buffer_add_bytes(&output->slots, &slot, sizeof slot);
}

static void drain(struct buffer *buffer, struct sink *sink)
{
    if (buffer->failed)
        sink_fail(sink, ENOMEM);
    else if (buffer->length)
        sink_write(sink, buffer->data, buffer->length);
    buffer_clear(buffer);
}

static void end_set(struct output *output, const char *model, size_t dimensions)
{
    size_t count = output->slots.length / sizeof(uint32_t);
    struct set_header header = {
        .offset = sink_offset(output->sink) - count * codes_bytes(dimensions),
        .model_bytes = strlen(model) + 1,
        .dimensions = (uint32_t)dimensions,
        .count = (uint32_t)count,
    };
    drain(&output->codings, output->sink);
    drain(&output->slots, output->sink);
    if (!count)
        return;
    sink_write(output->sink, model, header.model_bytes);
    buffer_add_bytes(&output->headers, &header, sizeof header);
}

static void end_section(struct output *output)
{
    uint64_t count = output->headers.length / sizeof(struct set_header);
    if (count)
        buffer_add_bytes(&output->headers, &count, sizeof count);
    sink_align(output->sink, sizeof count);
    drain(&output->headers, output->sink);
}

struct added_vector {
    const char *model;
    int8_t *codes;
    struct coding coding;
    uint32_t dimensions, slot;
};

void vectors_builder_clear(struct vectors_builder *builder)
{
    free(builder->vectors);
    arena_clear(&builder->arena);
    *builder = (struct vectors_builder){ 0 };
}

bool vectors_add(struct vectors_builder *builder, const char *model, const float *vector, size_t dimensions,
                 uint32_t slot)
{
    struct added_vector added = {
        .model = arena_copy(&builder->arena, model, strlen(model)),
        .codes = arena_take(&builder->arena, 1, codes_bytes(dimensions)),
        .dimensions = (uint32_t)dimensions,
        .slot = slot,
    };
    if (!added.model || !added.codes || !ARRAY_RESERVE(builder->vectors, builder->capacity, builder->count + 1))
        return false;
    added.coding = codes_make(vector, dimensions, added.codes);
    builder->vectors[builder->count++] = added;
    return true;
}

static int compare_added(const void *left, const void *right)
{
    const struct added_vector *a = left, *b = right;
    return compare_sets(a->dimensions, a->model, b->dimensions, b->model) ?: (a->slot > b->slot) - (a->slot < b->slot);
}

void vectors_write(struct vectors_builder *builder, struct sink *sink)
{
    if (!builder->count)
        return;
    qsort(builder->vectors, builder->count, sizeof *builder->vectors, compare_added);
    struct output output = { .sink = sink };
    for (size_t i = 0; i < builder->count; i++) {
        const struct added_vector *added = &builder->vectors[i], *next = added + 1;
        put_rows(&output, (struct coded_vector){ added->codes, &added->coding }, 1, added->dimensions);
        put_slot(&output, added->slot);
        if (i + 1 == builder->count || compare_sets(added->dimensions, added->model, next->dimensions, next->model))
            end_set(&output, added->model, added->dimensions);
    }
    end_section(&output);
}

/* ---- Merging ---- */

/* Goes through the rows of one source that are kept, set by set. */
struct input {
    const struct source *source;
    struct vector_set set;
    uint32_t row;
    bool has_row;
};

static uint32_t new_slot(const struct input *input)
{
    uint32_t slot = vector_slot(&input->set, input->row);
    return slot == NO_SLOT ? NO_SLOT : input->source->new_slots[slot];
}

static void skip_dropped(struct input *input)
{
    while (input->has_row && new_slot(input) == NO_SLOT) {
        if (++input->row < input->set.count)
            continue;
        input->has_row = vectors_open(input->source->segment, input->set.number + 1, &input->set);
        input->row = 0;
    }
}

static bool is_before(const struct input *a, const struct input *b)
{
    int order = compare_sets(a->set.dimensions, a->set.model, b->set.dimensions, b->set.model);
    return order ? order < 0 : new_slot(a) < new_slot(b);
}

/* The one whose row comes next, or NULL. */
static struct input *next_input(struct input *inputs, size_t count)
{
    struct input *first = NULL;
    for (struct input *input = inputs; input < inputs + count; input++) {
        skip_dropped(input);
        if (input->has_row && (!first || is_before(input, first)))
            first = input;
    }
    return first;
}

/* Copies rows as long as their new slots leave no gap, into which another input's could belong. */
static void copy_run(struct input *input, struct output *output)
{
    uint32_t row = input->row, count = 0;
    for (uint32_t slot = new_slot(input); count < RUN_ROWS_MAX && new_slot(input) == slot + count; input->row++)
        put_slot(output, slot + count++);
    size_t row_bytes = codes_bytes(input->set.dimensions);
    struct coded_vector first = {
        .codes = section_read(&input->set.codes, row * row_bytes, count * row_bytes),
        .coding = SECTION_ITEMS(&input->set.codings, struct coding, row, count),
    };
    if (first.codes && first.coding)
        put_rows(output, first, count, input->set.dimensions);
    else
        sink_fail(output->sink, EBADMSG);
}

void vectors_merge(const struct source *sources, size_t count, struct sink *sink)
{
    AUTO_FREE struct input *inputs = calloc(count ?: 1, sizeof *inputs);
    if (!inputs) {
        sink_fail(sink, ENOMEM);
        return;
    }
    for (size_t i = 0; i < count; i++) {
        inputs[i].source = &sources[i];
        inputs[i].has_row = vectors_open(sources[i].segment, 0, &inputs[i].set);
    }
    struct output output = { .sink = sink };
    for (struct input *input = next_input(inputs, count); input;) {
        const char *model = input->set.model;
        size_t dimensions = input->set.dimensions;
        copy_run(input, &output);
        input = sink_is_sound(sink) ? next_input(inputs, count) : NULL;
        if (!input || compare_sets(dimensions, model, input->set.dimensions, input->set.model))
            end_set(&output, model, dimensions);
    }
    end_section(&output);
}
