/* segment.c - opens a segment's bytes, and checks them; see segment.h and section.h */
#include "server/index/segment/segment.h"

#include <errno.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "server/index/segment/bits.h"
#include "server/index/segment/folder.h"
#include "server/index/segment/processor.h"
#include "server/notes/filter.h"
#include "server/store/mapping.h"

int order_compare(const void *left, const void *right)
{
    const struct order *a = left, *b = right;
    if (a->revision != b->revision)
        return a->revision < b->revision ? -1 : 1;
    if (a->position != b->position)
        return a->position < b->position ? -1 : 1;
    return (a->number > b->number) - (a->number < b->number);
}

static void lay_out(struct segment *segment, const uint8_t *bytes, size_t length, const struct section_place *places)
{
    segment->checks.bytes = bytes;
    segment->checks.length = length;
    const struct section whole = { bytes, length, &segment->checks };
    for (size_t kind = 0; kind < SECTION_KINDS; kind++)
        segment->sections[kind] = section_slice(&whole, places[kind].offset, places[kind].length);
}

struct segment *segment_new(const uint8_t *bytes, size_t length, const struct section_place places[SECTION_KINDS],
                            const struct segment_summary *summary)
{
    struct segment *segment = malloc(sizeof *segment);
    if (!segment)
        return NULL;
    *segment =
        (struct segment){ .summary = *summary, .format = SEGMENT_FORMAT, .checks.is_verified = true, .references = 1 };
    lay_out(segment, bytes, length, places);
    return segment;
}

static bool read_footer(int file, struct segment_footer *footer)
{
    const off_t block_bytes = CHECKED_BLOCK_BYTES + sizeof(uint32_t);
    off_t offset = lseek(file, -(off_t)sizeof *footer, SEEK_END);
    if (offset <= 0 || pread(file, footer, sizeof *footer, offset) != sizeof *footer)
        return false;
    for (size_t kind = 0; kind < SECTION_KINDS; kind++)
        if (footer->places[kind].offset % SECTION_ALIGNMENT)
            return false;
    const struct segment_summary *summary = &footer->summary;
    return footer->checksum == checksum(footer, offsetof(struct segment_footer, checksum)) &&
           segment_format_is_readable(footer->format) && offset % block_bytes == 0 &&
           footer->blocks == (uint64_t)(offset / block_bytes) && summary->count <= SEGMENT_NOTES_MAX &&
           summary->offset_minutes >= 0 && summary->offset_minutes <= OFFSET_MINUTES_MAX;
}

struct segment *segment_open(int directory, uint64_t name)
{
    AUTO_FD int file = folder_open(directory, name);
    struct segment_footer footer;
    if (file < 0)
        return NULL;
    if (!read_footer(file, &footer) || footer.name != name) {
        errno = EBADMSG;
        return NULL;
    }
    AUTO_FREE struct segment *segment = calloc(1, sizeof *segment + bits_words(footer.blocks) * sizeof(uint64_t));
    if (!segment)
        return NULL;
    *segment = (struct segment){
        .summary = footer.summary, .format = footer.format, .references = 1, .name = name, .directory = directory
    };
    size_t length = footer.blocks * CHECKED_BLOCK_BYTES;
    segment->mapping = mapping_open(file, length + footer.blocks * sizeof(uint32_t), &segment->checks.is_damaged);
    if (!segment->mapping)
        return NULL;
    lay_out(segment, mapping_bytes(segment->mapping), length, footer.places);
    segment->checks.checksums = (const void *)(segment->checks.bytes + length);
    segment->checks.verified = (void *)(segment + 1);
    return STEAL(segment);
}

struct segment *segment_hold(struct segment *segment)
{
    segment->references++;
    return segment;
}

void segment_release(struct segment *segment)
{
    if (!segment || --segment->references)
        return;
    if (segment->mapping) {
        mapping_close(segment->mapping);
        if (!segment->is_kept)
            folder_remove(segment->directory, segment->name);
    } else {
        free((void *)(uintptr_t)segment->checks.bytes);
    }
    free(segment->irregular_tags);
    free(segment);
}

/* ---- Checking ---- */

/* The first block, and the next few if they lie before `end`. Returns how many; 0 if one is damaged. */
static size_t verify_some(struct checks *checks, size_t first, size_t end)
{
    const uint8_t *bytes = checks->bytes + first * CHECKED_BLOCK_BYTES;
    uint32_t sums[CHECKSUM_LANES];
    size_t count = end - first < CHECKSUM_LANES ? 1 : CHECKSUM_LANES;
    if (count == 1)
        sums[0] = checksum(bytes, CHECKED_BLOCK_BYTES);
    else
        checksum_blocks(bytes, CHECKED_BLOCK_BYTES, sums);
    for (size_t block = first; block < first + count; block++) {
        if (sums[block - first] != checks->checksums[block]) {
            checks->is_damaged = true;
            return 0;
        }
        atomic_fetch_or_explicit(&checks->verified[block / 64], (uint64_t)1 << block % 64, memory_order_relaxed);
    }
    return count;
}

bool checks_verify(struct checks *checks, const uint8_t *bytes, size_t length)
{
    size_t offset = (size_t)(bytes - checks->bytes), end = howmany(offset + length, CHECKED_BLOCK_BYTES);
    for (size_t block = offset / CHECKED_BLOCK_BYTES; block < end; block++) {
        uint64_t verified = atomic_load_explicit(&checks->verified[block / 64], memory_order_relaxed);
        if (verified == UINT64_MAX)
            block |= 63;
        else if (!(verified >> block % 64 & 1) && (checks->is_damaged || !verify_some(checks, block, end)))
            return false;
    }
    return true;
}

bool segment_scrub(struct segment *segment)
{
    struct checks *checks = &segment->checks;
    size_t end = segment->mapping ? checks->length / CHECKED_BLOCK_BYTES : 0;
    for (size_t block = 0, count; block < end; block += count)
        if (!(count = verify_some(checks, block, end)))
            return false;
    checks->is_verified = true;
    return !checks->is_damaged;
}
