/* merge.c - makes segments of other segments, see merge.h */
#include "server/index/merge.h"

#include <errno.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/segment/columns.h"
#include "server/index/text/inverted.h"
#include "server/index/vectors/clusters.h"
#include "server/index/vectors/vectors.h"
#include "server/store/rows.h"

#define NOTES_PER_READER 128 /* the writer waits for old readers when its log is full */

struct merge {
    struct source notes[MERGED_PARTS_MAX], layers[MERGED_PARTS_MAX * LAYERS_MAX];
    size_t part_count, layer_count, bytes;
    uint32_t slots;       /* of the result */
    struct source *texts; /* for the inverted indexes: `notes`, with new segments for outdated ones; each is held */
    size_t text_count;
};

static void merge_clear(struct merge *merge)
{
    int error = errno;
    array_each(merge->texts, merge->text_count, source)
        segment_release((struct segment *)(uintptr_t)source->segment);
    free(merge->texts);
    errno = error;
}

static bool is_damaged(const struct merge *merge)
{
    for (size_t i = 0; i < merge->layer_count; i++)
        if (merge->layers[i].segment->checks.is_damaged)
            return true;
    array_each(merge->texts, merge->text_count, source)
        if (source->segment->checks.is_damaged)
            return true;
    return false;
}

static struct segment_summary write_merged(void *context, struct sink *sink)
{
    const struct merge *merge = context;
    struct segment_summary summary = { .count = merge->slots };
    if (merge->part_count) {
        columns_merge(merge->notes, merge->part_count, &summary, sink);
        inverted_merge(merge->texts, merge->text_count, &summary, sink);
    }
    sink_begin(sink, SECTION_STAMPS);
    stamps_merge(merge->layers, merge->layer_count, sink);
    sink_begin(sink, SECTION_VECTORS);
    vectors_merge(merge->layers, merge->layer_count, sink);
    if (is_damaged(merge))
        sink_fail(sink, EBADMSG);
    return summary;
}

/* `new_slots` are those of the part's notes; NULL: they stay. */
static bool add_layer(struct merge *merge, const struct layer *layer, const uint32_t *new_slots, struct arena *arena)
{
    if (!segment_scrub(layer->segment)) {
        errno = EBADMSG;
        return false;
    }
    if (layer->current) {
        uint32_t count = layer->segment->summary.count, *current = arena_take(arena, count, sizeof *current);
        if (!current)
            return false;
        memset(current, 0xFF, count * sizeof *current); /* NO_SLOT */
        FOR_EACH_SLOT(slot, subset_bits(layer->current), count)
            current[slot] = new_slots ? new_slots[slot] : slot;
        new_slots = current;
    }
    merge->layers[merge->layer_count++] = (struct source){ layer->segment, new_slots };
    merge->bytes += layer->segment->checks.length;
    return true;
}

static bool add_part(struct merge *merge, const struct part *part, struct arena *arena)
{
    uint32_t count = part_slots(part), *new_slots = arena_take(arena, count, sizeof *new_slots);
    if (!new_slots)
        return false;
    for (uint32_t slot = 0; slot < count; slot++)
        new_slots[slot] = subset_has(part->live, slot) ? merge->slots++ : NO_SLOT;
    merge->notes[merge->part_count++] = (struct source){ part_segment(part), new_slots };
    for (size_t i = 0; i < part->layer_count; i++)
        if (!add_layer(merge, &part->layers[i], new_slots, arena))
            return false;
    return true;
}

static struct segment_summary write_inverted(void *context, struct sink *sink)
{
    const struct inverted_builder *builder = context;
    inverted_write(builder, sink);
    return (struct segment_summary){ .count = builder->count };
}

/* Only the inverted indexes, of as many slots from this one on as a builder holds. A note that is gone has no words. */
static struct segment *invert_again(const struct segment_factory *factory, const struct segment *old, uint32_t slot)
{
    __attribute__((cleanup(inverted_clear))) struct inverted_builder builder = { 0 };
    struct reader *reader = NULL;
    struct problem problem;
    int error = 0;
    for (; !error && slot < old->summary.count && inverted_bytes(&builder) < BUILDER_BYTES_MAX; slot++) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note = { .text = "" };
        if (slot % NOTES_PER_READER == 0)
            reader_return(&reader);
        if (factory->is_cancelled || (!reader && reader_borrow(factory->store, &reader, &problem)))
            error = EBUSY;
        else if (!rows_read_note(&reader->database, segment_number(old, slot), false, &arena, &note) &&
                 database_problem(&reader->database, &problem))
            error = EIO;
        else if (!inverted_add(&builder, factory->splitter, &note, &(struct entry){ 0 }, &(struct traits){ 0 }))
            error = ENOMEM;
    }
    reader_return(&reader);
    errno = error;
    return error ? NULL : segment_factory_make(factory, MEDIUM_ANY, inverted_bytes(&builder), write_inverted, &builder);
}

static bool add_texts(struct merge *merge, const struct segment_factory *factory, struct segment *segment,
                      const uint32_t *new_slots)
{
    for (uint32_t slot = 0; slot < segment->summary.count;) {
        struct segment *texts =
            segment->format < SEGMENT_FORMAT ? invert_again(factory, segment, slot) : segment_hold(segment);
        if (!texts || !ARRAY_APPEND(merge->texts, merge->text_count, (struct source){ texts, new_slots + slot })) {
            segment_release(texts);
            return false;
        }
        slot += texts->summary.count;
    }
    return true;
}

struct segment *merge_parts(const struct segment_factory *factory, const struct part *parts, size_t count,
                            enum medium medium)
{
    AUTO_ARENA struct arena arena = { 0 };
    __attribute__((cleanup(merge_clear))) struct merge merge = { 0 };
    for (size_t i = 0; i < count; i++)
        if (!add_part(&merge, &parts[i], &arena) ||
            !add_texts(&merge, factory, part_segment(&parts[i]), merge.notes[i].new_slots))
            return NULL;
    return segment_factory_make(factory, medium, merge.bytes, write_merged, &merge);
}

bool merge_in_draft(const struct segment_factory *factory, struct snapshot *draft, size_t first, size_t count,
                    enum medium medium)
{
    struct segment *merged = merge_parts(factory, &draft->parts[first], count, medium);
    if (!merged)
        return false;
    snapshot_drop(draft, first, count);
    return snapshot_insert(draft, first, part_of(merged));
}

bool merge_patches(const struct segment_factory *factory, struct part *part, size_t first, enum medium medium)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct merge merge = { .slots = part_slots(part) };
    AUTO_FREE uint64_t *slots = calloc(bits_words(merge.slots), sizeof *slots);
    if (!slots)
        return false;
    for (size_t i = first; i < part->layer_count; i++) {
        if (!add_layer(&merge, &part->layers[i], NULL, &arena))
            return false;
        for (size_t word = 0; word < bits_words(merge.slots); word++)
            slots[word] |= part->layers[i].current->bits[word];
    }
    struct segment *patch = segment_factory_make(factory, medium, merge.bytes, write_merged, &merge);
    return patch && part_patch(part, patch, slots);
}

static struct segment_summary write_with_clusters(void *context, struct sink *sink)
{
    struct segment *segment = context;
    sink_begin(sink, SECTION_CLUSTERS);
    clusters_write(segment, sink);
    for (enum section_kind kind = 0; kind < SECTION_KINDS; kind++) {
        if (kind == SECTION_CLUSTERS)
            continue;
        sink_begin(sink, kind);
        sink_write(sink, segment->sections[kind].bytes, segment->sections[kind].length);
    }
    if (sink_is_sound(sink) && !segment_scrub(segment))
        sink_fail(sink, EBADMSG);
    return segment->summary;
}

struct segment *merge_clusters(const struct segment_factory *factory, struct segment *segment)
{
    size_t bytes = segment->checks.length + segment->sections[SECTION_VECTORS].length / 4;
    return segment_factory_make(factory, MEDIUM_FILE, bytes, write_with_clusters, segment);
}
