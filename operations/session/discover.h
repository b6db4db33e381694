/* discover.h - the objects that a provider finds by their tags */
#ifndef OPERATIONS_SESSION_DISCOVER_H
#define OPERATIONS_SESSION_DISCOVER_H

#include "operations/session/session.h"

/* The answer of the provider's slot `discover`. resources: see docs/sdk/documents.md; NULL: to list what exists. New
 * reference. */
json_object *provider_discover(const struct plugin *provider, void *instance,
                               const struct call_environment *environment, json_object *resources,
                               memories_error **error);

#endif
