/* builder.c - makes a segment of notes, see refresh.h */
#include "server/index/refresh.h"

#include <errno.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "server/index/segment/columns.h"
#include "server/index/segment/facets.h"
#include "server/notes/note.h"

void builder_clear(struct builder *builder)
{
    for (size_t kind = 0; kind < ARRAY_COUNT(builder->columns); kind++)
        buffer_clear(&builder->columns[kind]);
    inverted_clear(&builder->inverted);
    vectors_builder_clear(&builder->vectors);
    *builder = (struct builder){ 0 };
}

static bool add_item(struct builder *builder, enum section_kind kind, const void *item, size_t bytes)
{
    builder->bytes += bytes;
    buffer_add_bytes(&builder->columns[kind], item, bytes);
    return !builder->columns[kind].failed;
}

#define ADD_ITEM(builder, kind, item) add_item(builder, kind, &(item), sizeof(item))

static bool add_vector(struct builder *builder, uint32_t slot, const struct note *note)
{
    if (!note->vector)
        return true;
    builder->bytes += codes_bytes(note->dimensions);
    return vectors_add(&builder->vectors, note->model, note->vector, note->dimensions, slot);
}

static bool add_facets(struct builder *builder, const struct note *note)
{
    struct facets facets = facets_of(note);
    for (size_t end = 0; end < 2; end++)
        builder->summary.offset_minutes = MAX(builder->summary.offset_minutes, abs(facets.zones.offset_minutes[end]));
    return ADD_ITEM(builder, SECTION_PERIODS, facets.period) && ADD_ITEM(builder, SECTION_ZONES, facets.zones) &&
           ADD_ITEM(builder, SECTION_WRITINGS, facets.writings) && ADD_ITEM(builder, SECTION_BOUNDS, facets.bounds);
}

static bool add_words(struct builder *builder, struct splitter *splitter, const struct note *note)
{
    struct entry entry;
    struct traits traits;
    builder->bytes += strlen(note->text);
    for (size_t i = 0; i < note->tag_count; i++)
        builder->bytes += strlen(note->tags[i].name) + strlen(note->tags[i].value);
    return inverted_add(&builder->inverted, splitter, note, &entry, &traits) &&
           ADD_ITEM(builder, SECTION_ENTRIES, entry) && ADD_ITEM(builder, SECTION_TRAITS, traits);
}

bool builder_add(struct builder *builder, struct splitter *splitter, int64_t number, const struct note *note)
{
    uint32_t slot = builder->summary.count++;
    builder->summary.last = (struct order){ note->revision, note->position, number };
    if (!slot)
        builder->summary.first = builder->summary.last;
    uint64_t fingerprint = fingerprint_item(note_fingerprint(note), slot);
    return ADD_ITEM(builder, SECTION_NUMBERS, number) && ADD_ITEM(builder, SECTION_BY_FINGERPRINT, fingerprint) &&
           add_facets(builder, note) && add_words(builder, splitter, note) && add_vector(builder, slot, note);
}

bool builder_embed(struct builder *builder, uint32_t slot, const struct note *embedding)
{
    struct stamp stamp = { slot, embedding->revision };
    return ADD_ITEM(builder, SECTION_STAMPS, stamp) && add_vector(builder, slot, embedding);
}

/* The columns that follow from others are made in one place: by a merge, here of one source that keeps its slots. */
static void write_columns(const struct builder *builder, struct segment_summary *summary, struct sink *sink)
{
    AUTO_FREE uint32_t *slots = reallocarray(NULL, summary->count, sizeof *slots);
    if (!slots) {
        sink_fail(sink, ENOMEM);
        return;
    }
    for (uint32_t slot = 0; slot < summary->count; slot++)
        slots[slot] = slot;
    struct segment raw = { .summary = *summary };
    for (size_t kind = 0; kind < ARRAY_COUNT(builder->columns); kind++)
        raw.sections[kind] =
            (struct section){ (const uint8_t *)builder->columns[kind].data, builder->columns[kind].length, NULL };
    columns_merge(&(struct source){ &raw, slots }, 1, summary, sink);
}

struct segment_summary builder_write(void *context, struct sink *sink)
{
    struct builder *builder = context;
    struct segment_summary summary = builder->summary;
    if (builder->inverted.count) {
        write_columns(builder, &summary, sink);
        inverted_write(&builder->inverted, sink);
    }
    sink_begin(sink, SECTION_STAMPS);
    sink_write(sink, builder->columns[SECTION_STAMPS].data, builder->columns[SECTION_STAMPS].length);
    sink_begin(sink, SECTION_VECTORS);
    vectors_write(&builder->vectors, sink);
    return summary;
}
