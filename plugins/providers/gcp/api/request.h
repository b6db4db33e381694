/*
 * request.h - what Google Cloud's REST APIs have of their own
 *
 * client.h has what the provider's slots use.
 */
#ifndef GCP_REQUEST_H
#define GCP_REQUEST_H

#include <json-c/json.h>

#include <memories/plugin.h>

#include "plugins/common/cloud/api/rest.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/providers/gcp/api/service.h"

/* The same UUID for the same token of an operation, for the query parameter requestId of compute's changes. */
const char *gcp_request_id(struct memories_call *call, const char *token);

/* The settings and credentials with which requests are sent. */
struct gcp_setting {
    const struct gcp_settings *settings;
    const char *token;         /* access token */
    const char *quota_project; /* that the requests count for; NULL: the token's own */
    const char *project;       /* for hints; or NULL */
};

/* `service` of its requests: enum gcp_service. `path`: below the service's version, "projects/p1/global/networks". Its
 * setting: struct gcp_setting. */
extern const struct rest_api gcp_api;

/* ---- batch.c: many changes of Compute Engine in one request ----
 *
 * Google takes up to 1,000 calls as the parts of one. Each of them counts against the quota, so a batch saves only
 * connections and time. Only requests without a body fit in one: deletions. */

/* Whether these requests can be sent as a batch, and are so many that it is worth it. */
bool batch_fits(struct memories_call *call, const struct gcp_setting *setting, const struct rest_request *requests,
                size_t count);

/* As rest_exchange, for requests that fit. */
int32_t batch_exchange(struct memories_call *call, const struct gcp_setting *setting,
                       const struct rest_request *requests, size_t count, struct rest_reply *replies);

/* ---- failure.c: what Google says went wrong, in the words of the ABI ----
 *
 * A reply's error and that of an operation name their reason in up to four places, some of them in general words
 * ("forbidden"). The one that tells most counts before the HTTP status: want of capacity comes as 503, and a rate limit
 * as 403. */

/* What fails, for the message and for the commands in the hint. */
struct gcp_failure_place {
    const char *what;    /* "POST projects/p1/global/networks was refused" */
    const char *service; /* "compute" */
    const char *project; /* or NULL */
};

/* `document`: the body of a reply with an HTTP status of 300 or more; NULL: it is no JSON. *reason: as in struct
 * rest_reply. The texts are in the call's memory. */
struct memories_error_detail gcp_failure_of_reply(struct memories_call *call, const struct gcp_failure_place *place,
                                                  json_object *document, int32_t status, unsigned *reason);

/* The same for one of Compute Engine's operations that is DONE, which alone does not say that it went well; code 0: it
 * did. */
struct memories_error_detail gcp_operation_error(struct memories_call *call, json_object *operation);

/* Whether a machine was refused for its image. No reason tells that, only the message, which names the image. */
bool gcp_failure_is_no_image(const struct memories_error_detail *error);

#endif
