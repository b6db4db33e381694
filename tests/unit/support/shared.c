/* shared.c - files that lie beside the checkout, see shared.h */
#include "tests/unit/support/shared.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

char *shared_path(const char *name)
{
    const char *directory = getenv("MEMORIES_SHARED_DIR");
    char *path;
    if (!directory || asprintf(&path, "%s/%s", directory, name) < 0)
        return NULL;
    if (access(path, R_OK) == 0)
        return path;
    free(path);
    return NULL;
}
