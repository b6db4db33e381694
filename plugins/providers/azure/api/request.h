/*
 * request.h - how Azure's REST APIs differ from others (rest.h)
 *
 * The provider's slots use client.h.
 */
#ifndef AZURE_REQUEST_H
#define AZURE_REQUEST_H

#include "plugins/common/cloud/api/rest.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/providers/azure/api/service.h"

/*
 * A change is followed by sending { service, "GET", reply.poll } until there is no poll, or an error: also an answer
 * with HTTP status 200 that says "Failed" is one. The last document is then the operation's or the object's, whichever
 * the service has: GET the object for what came of it.
 */

/* The cloud and the tokens of a request. */
struct azure_setting {
    const struct azure_cloud *cloud;
    const char *tokens[AZURE_SERVICE_COUNT]; /* for the services that are asked */
};

/* `service` of its requests: enum azure_service. `path`: "/subscriptions/S/resourceGroups/G?api-version=…", or a whole
 * URL that the service gave, a poll or a next page: one of another host gets an error, and no token. A `create_only`
 * that finds an object fails with REASON_STALE. Its setting: struct azure_setting. */
extern const struct rest_api azure_api;

#endif
