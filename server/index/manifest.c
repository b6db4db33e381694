/*
 * manifest.c - a snapshot as bytes, see private.h
 *
 * Each part is a record with its bitmaps behind it. At the end stands a seal.
 */
#include "server/index/private.h"

#include <string.h>

#include "server/index/segment/folder.h"
#include "server/index/segment/processor.h"
#include "server/words/terms.h"

/* The bitmaps: that of the live notes, unless all are; then one for each layer, if there are several. */
struct record {
    uint64_t names[LAYERS_MAX];
    uint64_t layer_count, terms;
    int64_t stale_since_ms;
    uint32_t slots, notes;
};

struct seal {
    uint32_t format, checksum;
};

/* It is added to a seal's format. */
static uint32_t present_edition(void)
{
    static _Atomic uint32_t edition;
    if (!edition)
        edition = terms_edition();
    return edition;
}

static size_t bitmap_bytes(const struct record *record)
{
    return bits_words(record->slots) * sizeof(uint64_t);
}

static void write_part(const struct part *part, struct buffer *manifest)
{
    struct record record = { .layer_count = part->layer_count,
                             .terms = part->terms,
                             .stale_since_ms = part->stale_since_ms,
                             .slots = part_slots(part),
                             .notes = part_notes(part) };
    for (size_t i = 0; i < part->layer_count; i++)
        record.names[i] = part->layers[i].segment->name;
    buffer_add_bytes(manifest, &record, sizeof record);
    if (record.notes < record.slots)
        buffer_add_bytes(manifest, part->live->bits, bitmap_bytes(&record));
    for (size_t i = 0; part->layer_count > 1 && i < part->layer_count; i++)
        buffer_add_bytes(manifest, part->layers[i].current->bits, bitmap_bytes(&record));
}

bool manifest_write(const struct snapshot *snapshot, struct buffer *manifest)
{
    bool has_all = true;
    for (size_t i = 0; i < snapshot->count; i++) {
        if (part_is_in_files(&snapshot->parts[i]))
            write_part(&snapshot->parts[i], manifest);
        else
            has_all = false;
    }
    struct seal seal = { SEGMENT_FORMAT + present_edition(), checksum(manifest->data, manifest->length) };
    buffer_add_bytes(manifest, &seal, sizeof seal);
    return has_all;
}

static bool unseal(const struct buffer *manifest, struct section *records)
{
    struct seal seal;
    if (manifest->length < sizeof seal)
        return false;
    *records = (struct section){ .bytes = (const uint8_t *)manifest->data, .length = manifest->length - sizeof seal };
    memcpy(&seal, records->bytes + records->length, sizeof seal);
    return segment_format_is_readable(seal.format - present_edition()) &&
           seal.checksum == checksum(records->bytes, records->length);
}

/* Takes it off the front, with its bitmaps. NULL at the end, and for nonsense. */
static const struct record *next_record(struct section *rest)
{
    const struct record *record = section_read(rest, 0, sizeof *record);
    if (!record || !record->layer_count || record->layer_count >= LAYERS_MAX || !record->notes ||
        record->slots > SEGMENT_NOTES_MAX || record->stale_since_ms < 0)
        return NULL;
    size_t bitmaps = (record->notes < record->slots) + (record->layer_count > 1 ? record->layer_count : 0);
    size_t bytes = sizeof *record + bitmaps * bitmap_bytes(record);
    if (bytes > rest->length)
        return NULL;
    *rest = section_slice(rest, bytes, rest->length - bytes);
    return record;
}

void manifest_list(const struct buffer *manifest, struct buffer *names)
{
    struct section rest;
    if (!unseal(manifest, &rest))
        return;
    for (const struct record *record; (record = next_record(&rest));)
        buffer_add_bytes(names, record->names, record->layer_count * sizeof *record->names);
}

static bool take_bitmap(const uint64_t **bitmaps, uint32_t slots, struct subset **subset)
{
    *subset = subset_new(*bitmaps, slots);
    *bitmaps += bits_words(slots);
    return *subset;
}

/* The part has to be cleared after a failure. */
static bool open_part(const struct record *record, int directory, struct part *part)
{
    const uint64_t *bitmaps = (const uint64_t *)(record + 1);
    *part = (struct part){ .terms = record->terms, .stale_since_ms = record->stale_since_ms };
    if (record->notes < record->slots && !take_bitmap(&bitmaps, record->slots, &part->live))
        return false;
    while (part->layer_count < record->layer_count) {
        struct layer *layer = &part->layers[part->layer_count];
        layer->segment = segment_open(directory, record->names[part->layer_count++]);
        if (!layer->segment || layer->segment->summary.count != record->slots ||
            (record->layer_count > 1 && !take_bitmap(&bitmaps, record->slots, &layer->current)))
            return false;
    }
    return part_notes(part) == record->notes;
}

bool manifest_open(const struct buffer *manifest, int directory, struct snapshot *draft)
{
    struct section rest;
    if (!unseal(manifest, &rest))
        return false;
    bool has_all = true;
    for (const struct record *record; (record = next_record(&rest));) {
        struct part part;
        if (open_part(record, directory, &part)) {
            has_all &= snapshot_insert(draft, draft->count, part);
            continue;
        }
        has_all = false;
        part_clear(&part);
        for (size_t i = 0; i < record->layer_count; i++)
            folder_remove(directory, record->names[i]);
    }
    FOR_EACH_LAYER(layer, draft)
        layer->segment->is_kept = true;
    return has_all && !rest.length;
}
