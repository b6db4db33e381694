/* snapshot.c - the index of one space at one moment, see snapshot.h */
#include "server/index/snapshot.h"

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/segment/columns.h"

#define MEMO_NOTES_MIN 1024 /* searches keep a memo only for more */
#define MEMO_BYTES ((size_t)32 << 10)
#define MAPPING_BYTES ((size_t)4 << 10)
#define MAPPED_BYTES_PER_BYTE 512 /* of the page tables */

/* ---- Subsets ---- */

struct subset *subset_new(const uint64_t *bits, uint32_t slots)
{
    size_t words = bits_words(slots);
    struct subset *subset = malloc(sizeof *subset + words * (sizeof *subset->bits + sizeof *subset->ranks));
    if (!subset)
        return NULL;
    *subset = (struct subset){ .references = 1, .is_ranked = true, .ranks = (uint32_t *)(subset->bits + words) };
    bits_copy(subset->bits, bits, slots);
    subset->count = bits_rank(subset->bits, slots, subset->ranks);
    return subset;
}

static void subset_hold(struct subset *subset)
{
    if (subset)
        subset->references++;
}

static void subset_release(struct subset *subset)
{
    if (subset && !--subset->references)
        free(subset);
}

static bool subset_remove(struct subset **subset, uint32_t slots, uint32_t slot)
{
    if (!subset_has(*subset, slot))
        return true;
    if (!*subset || (*subset)->references > 1) {
        struct subset *copy = subset_new(subset_bits(*subset), slots);
        if (!copy)
            return false;
        subset_release(*subset);
        *subset = copy;
    }
    bits_remove((*subset)->bits, slot);
    (*subset)->count--;
    (*subset)->is_ranked = false;
    return true;
}

/* ---- Parts ---- */

struct part part_of(struct segment *segment)
{
    return (struct part){ .layers[0].segment = segment, .layer_count = 1, .terms = segment->summary.terms };
}

static void drop_layer(struct part *part, size_t at)
{
    segment_release(part->layers[at].segment);
    subset_release(part->layers[at].current);
    memmove(&part->layers[at], &part->layers[at + 1], (--part->layer_count - at) * sizeof *part->layers);
}

void part_clear(struct part *part)
{
    while (part->layer_count)
        drop_layer(part, part->layer_count - 1);
    subset_release(STEAL(part->live));
}

size_t part_bytes(const struct part *part)
{
    size_t bytes = 0;
    for (size_t i = 0; i < part->layer_count; i++)
        bytes += part->layers[i].segment->checks.length;
    return bytes;
}

bool part_has_file(const struct part *part)
{
    for (size_t i = 0; i < part->layer_count; i++)
        if (part->layers[i].segment->mapping)
            return true;
    return false;
}

bool part_is_in_files(const struct part *part)
{
    for (size_t i = 0; i < part->layer_count; i++)
        if (!part->layers[i].segment->mapping)
            return false;
    return true;
}

static bool part_is_damaged(const struct part *part)
{
    for (size_t i = 0; i < part->layer_count; i++)
        if (part->layers[i].segment->checks.is_damaged)
            return true;
    return false;
}

bool part_scrub(const struct part *part)
{
    for (size_t i = 0; i < part->layer_count; i++)
        if (!segment_scrub(part->layers[i].segment))
            return false;
    return true;
}

int64_t part_stamp(const struct part *part, uint32_t slot)
{
    for (size_t i = 0; i < part->layer_count; i++)
        if (subset_has(part->layers[i].current, slot))
            return stamps_find(part->layers[i].segment, slot);
    return 0;
}

bool part_remove(struct part *part, uint32_t slot)
{
    if (subset_has(part->live, slot))
        part->terms -= segment_entry(part_segment(part), slot)->terms;
    return subset_remove(&part->live, part_slots(part), slot);
}

bool part_patch(struct part *part, struct segment *patch, const uint64_t *slots)
{
    uint32_t count = part_slots(part);
    bool is_sound = true;
    for (size_t i = part->layer_count; i--;) {
        FOR_EACH_SLOT(slot, slots, count)
            is_sound &= subset_remove(&part->layers[i].current, count, slot);
        if (i && !part->layers[i].current->count)
            drop_layer(part, i);
    }
    struct subset *current = is_sound ? subset_new(slots, count) : NULL;
    if (!current) {
        segment_release(patch);
        return false;
    }
    part->layers[part->layer_count++] = (struct layer){ patch, current };
    return true;
}

/* ---- Snapshots ---- */

struct snapshot *snapshot_copy(const struct snapshot *snapshot)
{
    size_t count = snapshot ? snapshot->count : 0;
    AUTO_FREE struct snapshot *draft = calloc(1, sizeof *draft);
    if (!draft || !ARRAY_RESERVE(draft->parts, draft->capacity, count + 1))
        return NULL;
    for (draft->references = 1; draft->count < count; draft->count++) {
        draft->parts[draft->count] = snapshot->parts[draft->count];
        subset_hold(draft->parts[draft->count].live);
    }
    FOR_EACH_LAYER(layer, draft) {
        segment_hold(layer->segment);
        subset_hold(layer->current);
    }
    return STEAL(draft);
}

bool snapshot_insert(struct snapshot *draft, size_t at, struct part part)
{
    if (!ARRAY_RESERVE(draft->parts, draft->capacity, draft->count + 1)) {
        part_clear(&part);
        return false;
    }
    memmove(&draft->parts[at + 1], &draft->parts[at], (draft->count++ - at) * sizeof part);
    draft->parts[at] = part;
    return true;
}

void snapshot_drop(struct snapshot *draft, size_t first, size_t count)
{
    for (size_t i = first; i < first + count; i++)
        part_clear(&draft->parts[i]);
    draft->count -= count;
    memmove(&draft->parts[first], &draft->parts[first + count], (draft->count - first) * sizeof *draft->parts);
}

void snapshot_seal(struct snapshot *draft)
{
    for (size_t i = 0; i < draft->count; i++) {
        struct subset *live = draft->parts[i].live;
        if (live && !live->is_ranked) {
            bits_rank(live->bits, part_slots(&draft->parts[i]), live->ranks);
            live->is_ranked = true;
        }
    }
}

struct snapshot *snapshot_hold(struct snapshot *snapshot)
{
    if (snapshot)
        snapshot->references++;
    return snapshot;
}

void snapshot_unref(struct snapshot **held)
{
    struct snapshot *snapshot = STEAL(*held);
    if (!snapshot || --snapshot->references)
        return;
    snapshot_drop(snapshot, 0, snapshot->count);
    free(snapshot->parts);
    free(snapshot->memo);
    free(snapshot);
}

static size_t subset_bytes(const struct subset *subset, uint32_t slots)
{
    return subset ? sizeof *subset + bits_words(slots) * (sizeof *subset->bits + sizeof *subset->ranks) : 0;
}

struct footprint snapshot_footprint(const struct snapshot *snapshot)
{
    if (!snapshot)
        return (struct footprint){ 0 };

    struct footprint footprint = { .bytes = sizeof *snapshot + snapshot->capacity * sizeof *snapshot->parts };
    if (snapshot_notes(snapshot) > MEMO_NOTES_MIN)
        footprint.bytes += MEMO_BYTES;
    for (size_t i = 0; i < snapshot->count; i++)
        footprint.bytes += subset_bytes(snapshot->parts[i].live, part_slots(&snapshot->parts[i]));
    FOR_EACH_LAYER(layer, snapshot) {
        const struct segment *segment = layer->segment;
        size_t length = segment->checks.length;
        footprint.bytes += sizeof *segment + subset_bytes(layer->current, segment->summary.count);
        footprint.bytes += segment->mapping ? MAPPING_BYTES + length / MAPPED_BYTES_PER_BYTE : length;
        footprint.files += segment->mapping != NULL;
    }
    return footprint;
}

size_t snapshot_notes(const struct snapshot *snapshot)
{
    size_t notes = 0;
    for (size_t i = 0; i < snapshot->count; i++)
        notes += part_notes(&snapshot->parts[i]);
    return notes;
}

bool snapshot_is_in_files(const struct snapshot *snapshot)
{
    for (size_t i = 0; i < snapshot->count; i++)
        if (!part_is_in_files(&snapshot->parts[i]))
            return false;
    return true;
}

bool snapshot_is_damaged(const struct snapshot *snapshot)
{
    for (size_t i = 0; i < snapshot->count; i++)
        if (part_is_damaged(&snapshot->parts[i]))
            return true;
    return false;
}

struct part *snapshot_find(const struct snapshot *snapshot, int64_t number, uint32_t *slot)
{
    for (size_t i = snapshot->count; i--;) {
        struct part *part = &snapshot->parts[i];
        *slot = segment_find(part_segment(part), number);
        if (*slot != NO_SLOT && subset_has(part->live, *slot))
            return part;
    }
    return NULL;
}
