/* systems.h - the operating systems of images, by names such as "debian-13" */
#ifndef PLUGINS_COMMON_CLOUD_SYSTEMS_H
#define PLUGINS_COMMON_CLOUD_SYSTEMS_H

#include <memories/plugin.h>

/* For these two, memories knows the vendors' images. */
#define SYSTEM_UBUNTU "ubuntu-24.04"
#define SYSTEM_DEBIAN "debian-13"

/* Whether the text, which may be NULL, is one of the two. */
bool system_is_standard(const char *text);

/* The release of Ubuntu or Debian that an image's name tells, in the call's memory; NULL: it tells none. */
const char *system_of_name(struct memories_call *call, const char *name);

#endif
