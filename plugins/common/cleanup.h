/* cleanup.h - common/base/cleanup.h for in-tree plugins */
#ifndef PLUGINS_COMMON_CLEANUP_H
#define PLUGINS_COMMON_CLEANUP_H

#include "common/base/cleanup.h"

#endif
