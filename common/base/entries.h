/* entries.h - goes through a directory, which is closed at the end of its scope */
#ifndef COMMON_BASE_ENTRIES_H
#define COMMON_BASE_ENTRIES_H

#include <dirent.h>
#include <stddef.h>

#include "common/base/cleanup.h"

DEFINE_CLEANUP(cleanup_dir, DIR, closedir)
#define AUTO_DIR __attribute__((cleanup(cleanup_dir)))

/* As readdir. A directory that could not be opened, NULL, has none. */
static inline struct dirent *entries_next(DIR *directory)
{
    return directory ? readdir(directory) : NULL;
}

#endif
