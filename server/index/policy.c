/*
 * policy.c - which segments are worth writing again, see merge.h
 *
 * A merge has to make a segment larger by some factor. So a note is written a logarithmic number of times, and a space
 * has a logarithmic number of segments besides the full ones.
 */
#include "server/index/merge.h"

#include <sys/param.h>

#include "server/index/vectors/clusters.h"

#define GROWTH_AT_REST 1.25
#define GROWTH_WHILE_LOADING 10.0
#define SMALL_SHARE 4 /* of a batch: so few notes are merged whatever it gains */
#define WASTE_SHARE 4 /* of its slots, at which a segment is written again */
#define SEGMENT_BYTES_MAX ((size_t)512 << 20)

static bool is_light(const struct index_settings *settings, const struct part *part)
{
    const struct segment *segment = part_segment(part);
    return !segment->mapping && segment->checks.length < settings->light_bytes;
}

static size_t first_of_light_tail(const struct index_settings *settings, const struct snapshot *snapshot)
{
    size_t first = snapshot->count;
    while (first && is_light(settings, &snapshot->parts[first - 1]))
        first--;
    return first;
}

static bool is_wasteful(const struct part *part)
{
    const struct subset *unpatched = part->layers[0].current;
    uint32_t slots = part_slots(part), waste = slots - part_notes(part) + (unpatched ? slots - unpatched->count : 0);
    return waste > slots / WASTE_SHARE;
}

static bool gains(size_t largest, size_t all, double growth)
{
    return (double)all >= growth * (double)largest;
}

struct span policy_light_merge(const struct index_settings *settings, const struct snapshot *snapshot)
{
    size_t tail = first_of_light_tail(settings, snapshot), notes = 0;
    struct span span = { snapshot->count, 0 };
    for (; span.first > tail && span.count < MERGED_PARTS_MAX; span.first--, span.count++) {
        size_t before = part_notes(&snapshot->parts[span.first - 1]);
        notes += before;
        if (span.count && (notes > settings->segment_notes || !gains(before, notes, GROWTH_AT_REST)))
            break;
    }
    if (span.count > 1)
        return span;
    for (size_t i = tail; i < snapshot->count; i++)
        if (is_wasteful(&snapshot->parts[i]))
            return (struct span){ i, 1 };
    return (struct span){ 0 };
}

size_t policy_patch_merge(const struct part *part)
{
    size_t first = part->layer_count - 1;
    for (size_t slots = part->layers[first].current->count; first > 1; first--) {
        size_t before = part->layers[first - 1].current->count;
        slots += before;
        if (first < LAYERS_MAX - 1 && !gains(before, slots, GROWTH_AT_REST))
            break;
    }
    return first;
}

/* How many of these parts, from the first on, are best merged. */
static size_t longest_merge(const struct index_settings *settings, const struct part *parts, size_t count,
                            bool is_loading)
{
    size_t longest = 0, notes = 0, bytes = 0, largest = 0;
    for (size_t i = 0; i < MIN(count, MERGED_PARTS_MAX); i++) {
        notes += part_notes(&parts[i]);
        bytes += part_bytes(&parts[i]);
        largest = MAX(largest, part_notes(&parts[i]));
        if (notes > settings->segment_notes || bytes > SEGMENT_BYTES_MAX)
            break;
        bool is_small = notes < settings->batch_notes / SMALL_SHARE && bytes < settings->light_bytes;
        if (i && (is_small || gains(largest, notes, is_loading ? GROWTH_WHILE_LOADING : GROWTH_AT_REST)))
            longest = i + 1;
    }
    return longest;
}

struct span policy_merge(const struct index_settings *settings, const struct snapshot *snapshot, bool is_loading)
{
    size_t end = first_of_light_tail(settings, snapshot);
    for (size_t first = 0; first < end; first++) {
        size_t count = longest_merge(settings, &snapshot->parts[first], end - first, is_loading);
        if (count)
            return (struct span){ first, count };
    }
    for (size_t i = 0; !is_loading && i < end; i++)
        if (is_wasteful(&snapshot->parts[i]) || part_segment(&snapshot->parts[i])->format < SEGMENT_FORMAT)
            return (struct span){ i, 1 };
    return (struct span){ 0 };
}

/* The time grows with the work, so that steady deletions take a small share of a processor for each segment. */
struct span policy_purge(const struct index_settings *settings, const struct snapshot *snapshot, int64_t now_ms,
                         int64_t *wait_ms)
{
    struct span span = { 0 };
    for (size_t i = 0; i < snapshot->count; i++) {
        const struct part *part = &snapshot->parts[i];
        if (!part->stale_since_ms || !part_has_file(part))
            continue;
        int64_t age_ms = now_ms - part->stale_since_ms; /* negative if the clock was set back */
        int64_t left_ms = age_ms < 0 ? 0 : part_slots(part) * settings->forget_us / 1000 - age_ms;
        if (!span.count || left_ms < *wait_ms) {
            span = (struct span){ i, 1 };
            *wait_ms = left_ms;
        }
    }
    return span;
}

struct span policy_clusters(const struct snapshot *snapshot)
{
    for (size_t i = 0; i < snapshot->count; i++)
        if (clusters_are_wanted(part_segment(&snapshot->parts[i])))
            return (struct span){ i, 1 };
    return (struct span){ 0 };
}
