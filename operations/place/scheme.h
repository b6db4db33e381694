/* scheme.h - finds the provider that serves an address */
#ifndef OPERATIONS_PLACE_SCHEME_H
#define OPERATIONS_PLACE_SCHEME_H

#include "operations/context/context.h"

/* The first provider on the plugin path whose description has the scheme of this URL. The context owns it. */
const struct plugin *scheme_provider(memories_context *context, const char *url, memories_error **error);

#endif
