/* site_name.h - the name of a site, from what people type to what DNS and certificates have */
#ifndef SDK_KIT_SITE_NAME_H
#define SDK_KIT_SITE_NAME_H

#include "sdk/kit/plugin.h"

/* Sets *name to ASCII in lower case without a last dot, which lasts until the slot returns. It may begin with "*.".
 * What is not a name is refused at the key `where`, with the right spelling if there is one. */
int32_t site_name_read(struct memories_call *call, const char *typed, const char *where, const char **name);

#endif
