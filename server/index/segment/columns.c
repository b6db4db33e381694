/*
 * columns.c - what a segment knows of each note, see columns.h
 *
 * SECTION_BY_NUMBER has the slots by ascending number; it is empty if that is their own order, as it mostly is.
 * SECTION_LENGTHS has a bitmap of slots for each binary digit of the texts' lengths, so that 64 are added at once.
 */
#include "server/index/segment/columns.h"

#include <errno.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/segment/bits.h"
#include "server/index/segment/facets.h"

#define LENGTH_DIGITS_MAX 30

static uint32_t slot_by_number(const struct segment *segment, uint32_t rank)
{
    const struct section *section = &segment->sections[SECTION_BY_NUMBER];
    const uint32_t *slot = section->length ? SECTION_ITEMS(section, uint32_t, rank, 1) : NULL;
    return slot && *slot < segment->summary.count ? *slot : rank;
}

uint32_t segment_find(const struct segment *segment, int64_t number)
{
    if (number < segment->summary.least_number || number > segment->summary.greatest_number)
        return NO_SLOT;
    for (uint32_t begin = 0, end = segment->summary.count; begin < end;) {
        uint32_t middle = begin + (end - begin) / 2, slot = slot_by_number(segment, middle);
        int64_t found = segment_number(segment, slot);
        if (found == number)
            return slot;
        if (found < number)
            begin = middle + 1;
        else
            end = middle;
    }
    return NO_SLOT;
}

uint32_t segment_find_fingerprint(const struct segment *segment, uint32_t fingerprint, uint32_t slot)
{
    uint64_t wanted = fingerprint_item(fingerprint, slot), found = UINT64_MAX;
    for (uint32_t begin = 0, end = segment->summary.count; begin < end;) {
        uint32_t middle = begin + (end - begin) / 2;
        const uint64_t *item = SECTION_ITEMS(&segment->sections[SECTION_BY_FINGERPRINT], uint64_t, middle, 1);
        if (item && *item >= wanted) {
            found = *item;
            end = middle;
        } else {
            begin = middle + 1;
        }
    }
    return found < fingerprint_item(fingerprint, segment->summary.count) ? (uint32_t)found : NO_SLOT;
}

uint64_t segment_terms(const struct segment *segment, const uint64_t *slots)
{
    const struct section *section = &segment->sections[SECTION_LENGTHS];
    const uint64_t *planes = section_read(section, 0, section->length);
    size_t words = bits_words(segment->summary.count);
    size_t digits = planes && words ? MIN(section->length / sizeof *planes / words, LENGTH_DIGITS_MAX) : 0;
    uint64_t sum = 0;
    for (size_t word = 0; word < words; word++)
        for (size_t digit = 0; slots[word] && digit < digits; digit++)
            sum += (uint64_t)count_bits(slots[word] & planes[digit * words + word]) << digit;
    return sum;
}

/* ---- Writing ---- */

struct merging {
    const struct source *sources, *end;
    struct segment_summary *summary;
    struct sink *sink;
};

static void copy_column(const struct merging *merging, enum section_kind kind, size_t item_bytes)
{
    sink_begin(merging->sink, kind);
    for (const struct source *source = merging->sources; source < merging->end; source++) {
        size_t count = source->segment->summary.count;
        const uint8_t *items = section_read(&source->segment->sections[kind], 0, count * item_bytes);
        for (size_t begin = 0, end = 0; items && begin < count; begin = ++end) {
            while (end < count && source->new_slots[end] != NO_SLOT)
                end++;
            sink_write(merging->sink, items + begin * item_bytes, (end - begin) * item_bytes);
        }
    }
}

static bool write_lengths(const struct merging *merging)
{
    size_t words = bits_words(merging->summary->count), digits = 0;
    AUTO_FREE uint64_t *planes = calloc(LENGTH_DIGITS_MAX * words + 1, sizeof *planes);
    if (!planes)
        return false;
    for (const struct source *source = merging->sources; source < merging->end; source++) {
        for (uint32_t slot = 0; slot < source->segment->summary.count; slot++) {
            uint32_t terms = source->new_slots[slot] == NO_SLOT ? 0 : segment_entry(source->segment, slot)->terms;
            merging->summary->terms += terms;
            while (terms >> digits)
                digits++;
            for (; terms; terms &= terms - 1)
                bits_add(planes + (size_t)__builtin_ctz(terms) * words, source->new_slots[slot]);
        }
    }
    sink_begin(merging->sink, SECTION_LENGTHS);
    sink_write(merging->sink, planes, digits * words * sizeof *planes);
    return true;
}

static bool write_by_number(const struct merging *merging)
{
    uint32_t count = merging->summary->count, in_order = 0;
    AUTO_FREE struct numbered {
        int64_t number; /* comes first, and is positive: it is the key for compare_uint64 */
        uint32_t slot;
    } *notes = calloc(count + 1, sizeof *notes);
    if (!notes)
        return false;
    for (const struct source *source = merging->sources; source < merging->end; source++)
        for (uint32_t slot = 0, new_slot; slot < source->segment->summary.count; slot++)
            if ((new_slot = source->new_slots[slot]) != NO_SLOT)
                notes[new_slot] = (struct numbered){ segment_number(source->segment, slot), new_slot };
    array_sort(notes, count, sizeof *notes, compare_uint64);
    merging->summary->least_number = notes[0].number;
    merging->summary->greatest_number = notes[count ? count - 1 : 0].number;
    while (in_order < count && notes[in_order].slot == in_order)
        in_order++;
    sink_begin(merging->sink, SECTION_BY_NUMBER);
    for (uint32_t i = 0; in_order < count && i < count; i++)
        sink_write(merging->sink, &notes[i].slot, sizeof notes[i].slot);
    return true;
}

static bool write_by_fingerprint(const struct merging *merging)
{
    AUTO_FREE uint64_t *items = calloc(merging->summary->count + 1, sizeof *items);
    if (!items)
        return false;
    uint32_t kept = 0;
    for (const struct source *source = merging->sources; source < merging->end; source++) {
        uint32_t count = source->segment->summary.count;
        const uint64_t *old = SECTION_ITEMS(&source->segment->sections[SECTION_BY_FINGERPRINT], uint64_t, 0, count);
        for (uint32_t i = 0; old && i < count && kept < merging->summary->count; i++) {
            uint32_t slot = (uint32_t)old[i];
            if (slot < count && source->new_slots[slot] != NO_SLOT)
                items[kept++] = fingerprint_item((uint32_t)(old[i] >> 32), source->new_slots[slot]);
        }
    }
    array_sort(items, kept, sizeof *items, compare_uint64);
    sink_begin(merging->sink, SECTION_BY_FINGERPRINT);
    sink_write(merging->sink, items, kept * sizeof *items);
    return true;
}

void columns_merge(const struct source *sources, size_t count, struct segment_summary *summary, struct sink *sink)
{
    const struct merging merging = { sources, sources + count, summary, sink };
    *summary = (struct segment_summary){ .count = summary->count,
                                         .first = sources[0].segment->summary.first,
                                         .last = sources[count - 1].segment->summary.last };
    for (size_t i = 0; i < count; i++)
        summary->offset_minutes = MAX(summary->offset_minutes, sources[i].segment->summary.offset_minutes);
    copy_column(&merging, SECTION_ENTRIES, sizeof(struct entry));
    copy_column(&merging, SECTION_TRAITS, sizeof(struct traits));
    copy_column(&merging, SECTION_NUMBERS, sizeof(int64_t));
    copy_column(&merging, SECTION_PERIODS, sizeof(struct interval));
    copy_column(&merging, SECTION_ZONES, sizeof(struct stored_zones));
    copy_column(&merging, SECTION_WRITINGS, sizeof(struct interval));
    copy_column(&merging, SECTION_BOUNDS, sizeof(struct bounds));
    sink_begin(sink, SECTION_EXTENTS);
    facets_write_extents(sources, count, sink);
    places_write(sources, count, summary->count, sink);
    if (!write_lengths(&merging) || !write_by_number(&merging) || !write_by_fingerprint(&merging))
        sink_fail(sink, ENOMEM);
}

/* ---- Which embedding a segment has of each note ---- */

int64_t stamps_find(const struct segment *segment, uint32_t slot)
{
    const struct section *section = &segment->sections[SECTION_STAMPS];
    for (size_t begin = 0, end = section->length / sizeof(struct stamp); begin < end;) {
        size_t middle = begin + (end - begin) / 2;
        const struct stamp *stamp = SECTION_ITEMS(section, struct stamp, middle, 1);
        if (!stamp || stamp->slot == slot)
            return stamp ? stamp->revision : 0;
        if (stamp->slot < slot)
            begin = middle + 1;
        else
            end = middle;
    }
    return 0;
}

void stamps_merge(const struct source *sources, size_t count, struct sink *sink)
{
    AUTO_FREE struct stamp *stamps = NULL;
    size_t kept = 0, capacity = 0;
    for (const struct source *source = sources; source < sources + count; source++) {
        const struct section *section = &source->segment->sections[SECTION_STAMPS];
        const struct stamp *old = section_read(section, 0, section->length);
        size_t old_count = old ? section->length / sizeof *old : 0;
        if (!ARRAY_RESERVE(stamps, capacity, kept + old_count)) {
            sink_fail(sink, ENOMEM);
            return;
        }
        for (size_t i = 0; i < old_count; i++)
            if (old[i].slot < source->segment->summary.count && source->new_slots[old[i].slot] != NO_SLOT)
                stamps[kept++] = (struct stamp){ source->new_slots[old[i].slot], old[i].revision };
    }
    array_sort(stamps, kept, sizeof *stamps, compare_uint64);
    sink_write(sink, stamps, kept * sizeof *stamps);
}
