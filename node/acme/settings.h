/* settings.h - the member "acme" of a gateway's settings, with the files that it names
 * (docs/internals/gateway-certificates.md)
 */
#ifndef NODE_ACME_SETTINGS_H
#define NODE_ACME_SETTINGS_H

#include <stdint.h>

#include "common/service/json/json_value.h"
#include "common/service/support/endpoint.h"

#define ACME_CERTIFICATES_MAX 100
#define ACME_NAMES_MAX 100 /* of one certificate */

struct text_list {
    const char **items;
    size_t count;
};

struct wanted_certificate {
    struct text_list names;
    const char *key, *request; /* PEM */
    const char *inherited;     /* what follows SITES_INHERITED, or NULL */
    const char **pairs;        /* for each name, see acme_find_pair */
};

/* All zero if there is no such member. Files are here as their texts. */
struct acme_settings {
    struct json_span source;
    uint64_t digest; /* of the member and its files */
    const char *directory, *email;
    const char *root; /* or NULL */
    const char *account_key, *peer_key;
    const char *thumbprint;   /* only A-Z a-z 0-9 _ - */
    const char *state;        /* the path of a directory */
    struct endpoint resolver; /* its port is 0 if there is none */
    struct text_list peers;   /* HOST:PORT */
    struct text_list addresses;
    struct wanted_certificate *certificates;
    size_t certificate_count;
    uint64_t pairs_digest;
};

/* The member may be absent. All that the settings point to is in the arena. The problem quotes no file. */
int acme_settings_read(const struct json_member *member, struct arena *arena, struct acme_settings *settings,
                       struct problem *problem);

/* A list of 1 to ACME_NAMES_MAX names of DNS. */
int acme_read_names(const struct json_member *member, struct arena *arena, struct text_list *names,
                    struct problem *problem);

/* ADDRESS:PORT of a server of DNS. `resolver` stays if the member is absent. */
int acme_read_resolver(const struct json_member *member, struct arena *arena, struct endpoint *resolver,
                       struct problem *problem);

/* The chain and key that serve this name, as PEM, once acme_supply has added them; NULL if there are none.
 * A former pair may also cover names that another one serves. */
const char *acme_find_pair(const struct acme_settings *settings, const char *name);

#endif
