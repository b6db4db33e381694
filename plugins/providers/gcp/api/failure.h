/*
 * failure.h - what Google says went wrong, in the words of the ABI
 *
 * A reply's error and that of an operation name their reason in up to four places, some of them in general words
 * ("forbidden"). The one that tells most counts before the HTTP status: want of capacity comes as 503, and a rate limit
 * as 403.
 */
#ifndef GCP_FAILURE_H
#define GCP_FAILURE_H

#include <json-c/json.h>
#include <stdbool.h>

#include <memories/plugin.h>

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
