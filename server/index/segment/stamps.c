/* stamps.c - which embedding a segment has of each note, see columns.h */
#include "server/index/segment/columns.h"

#include <errno.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"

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
