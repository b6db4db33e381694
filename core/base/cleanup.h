/* cleanup.h - common/base/cleanup.h, and the same for errors of the core */
#ifndef CORE_BASE_CLEANUP_H
#define CORE_BASE_CLEANUP_H

#include "common/base/cleanup.h"

#include <memories/memories.h>

DEFINE_CLEANUP(cleanup_error, memories_error, memories_error_free)

#define AUTO_ERROR __attribute__((cleanup(cleanup_error), unused))

#endif
