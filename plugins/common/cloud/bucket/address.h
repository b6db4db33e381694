/* address.h - where in a cloud's object storage: "SCHEME://BUCKET/PATH?NAME=VALUE&…" */
#ifndef PLUGINS_COMMON_CLOUD_BUCKET_ADDRESS_H
#define PLUGINS_COMMON_CLOUD_BUCKET_ADDRESS_H

#include "sdk/kit/plugin.h"

/* The option that names the service. Its value in `options` is an http or https URL without a slash at its end. */
#define BUCKET_ENDPOINT "endpoint"

struct bucket_address {
    char *name;           /* of the bucket; it needs no quoting in a URL. NULL: there is no address */
    char *prefix;         /* of all keys: "team/", or "" */
    json_object *options; /* {NAME: VALUE} */
};

/* options: the names that the query may have, ended by NULL; or NULL. Failures are reported. Call bucket_address_clear
 * afterwards, also after a failure. */
int32_t bucket_address_parse(struct bucket_address *address, struct memories_call *call, const char *text,
                             const char *scheme, const char *const *options);
void bucket_address_clear(struct bucket_address *address);
/* For a service whose requests carry a token: refuses an endpoint to which that would travel in clear. */
int32_t bucket_address_require_https(const struct bucket_address *address, struct memories_call *call);

/* The name that the slot `objects` has for a key, borrowed from it. NULL: the key is somebody else's, such as the mark
 * that a console leaves for a folder. */
const char *bucket_name_of_key(const struct bucket_address *address, const char *key);

#endif
