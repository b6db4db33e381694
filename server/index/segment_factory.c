/* segment_factory.c - chooses where a new segment goes, see segment_factory.h */
#include "server/index/segment_factory.h"

#include <errno.h>

#include "server/budget/budget.h"
#include "server/index/segment/folder.h"

static struct segment *make_in(const struct segment_factory *factory, int directory, segment_writer *write,
                               void *context)
{
    struct sink *sink = sink_new(directory, &factory->is_cancelled);
    if (!sink)
        return NULL;
    struct segment_summary summary = sink_is_sound(sink) ? write(context, sink) : (struct segment_summary){ 0 };
    return sink_finish(sink, &summary);
}

struct segment *segment_factory_make(const struct segment_factory *factory, enum medium medium, size_t bytes,
                                     segment_writer *write, void *context)
{
    struct segment *segment = NULL;
    if (medium == MEDIUM_FILE || bytes >= factory->settings.light_bytes) {
        if (bytes < folder_room(factory->directory))
            segment = make_in(factory, factory->directory, write, context);
        else
            errno = ENOSPC;
    }
    if (segment || medium == MEDIUM_FILE || bytes > budget_of(SHARE_ALL) / 2)
        return segment;
    return make_in(factory, ON_HEAP, write, context);
}
