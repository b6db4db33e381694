/* images.h - where the installation has the programs and images that are brought to nodes */
#ifndef COMMON_IMAGES_H
#define COMMON_IMAGES_H

#include <stdlib.h>

/* The build defines IMAGE_DIRECTORY. */
static inline const char *image_directory(void)
{
    const char *given = secure_getenv("MEMORIES_IMAGE_DIR");
    return given && *given == '/' ? given : IMAGE_DIRECTORY;
}

#endif
