/* workshop.c - chooses where a new segment goes, see workshop.h */
#include "server/index/workshop.h"

#include <errno.h>

#include "server/index/segment/folder.h"

static struct segment *make_in(const struct workshop *workshop, int directory, segment_writer *write, void *context)
{
    struct sink *sink = sink_new(directory, &workshop->is_cancelled);
    if (!sink)
        return NULL;
    struct segment_summary summary = sink_is_sound(sink) ? write(context, sink) : (struct segment_summary){ 0 };
    return sink_finish(sink, &summary);
}

struct segment *workshop_make(const struct workshop *workshop, enum medium medium, size_t bytes, segment_writer *write,
                              void *context)
{
    struct segment *segment = NULL;
    if (medium == MEDIUM_FILE || bytes >= workshop->settings.light_bytes) {
        if (bytes < folder_room(workshop->directory))
            segment = make_in(workshop, workshop->directory, write, context);
        else
            errno = ENOSPC;
    }
    return segment || medium == MEDIUM_FILE ? segment : make_in(workshop, ON_HEAP, write, context);
}
