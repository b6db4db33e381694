/* scale.h - memories_scale for functions that are part of another call */
#ifndef OPERATIONS_API_CHANGE_SCALE_H
#define OPERATIONS_API_CHANGE_SCALE_H

#include <memories/memories.h>

memories_deployment *scale_nodes(memories_context *context, const char *id, const struct memories_group_size *sizes,
                                 size_t count, uint32_t flags, memories_error **error);

#endif
