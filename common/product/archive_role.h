/* archive_role.h - backup.archive.role: the identity that a cloud's nodes get for the archive alone */
#ifndef COMMON_PRODUCT_ARCHIVE_ROLE_H
#define COMMON_PRODUCT_ARCHIVE_ROLE_H

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/packages.h"

#define ARCHIVE_ROLE_WHERE "config.backup.archive.role"

/* NULL: the configuration has none. With one, the metadata service has to stay closed to the services. */
static inline const char *archive_role_of(json_object *config)
{
    return json_get_string(json_get(json_get(config, "backup"), "archive"), "role");
}

/* The key for the services' identity, from a provider's description; or NULL. */
static inline const char *services_role_key(json_object *provider)
{
    return json_get_string(json_get(provider, "archive_role"), "instead_of");
}

/* The identity that the configuration gives the nodes, for the archive or for the services; or NULL. */
static inline const char *node_role_of(json_object *config, const char *services_key)
{
    const char *role = archive_role_of(config);
    return role ? role : json_get_string(config, services_key);
}

/* A node's bootstrap for its provider; a new reference, or NULL. The rules that guard the role need iptables. Since
 * the bootstrap differs, a machine that gets the role restarts, and so loses the rules of an earlier version. */
static inline json_object *archive_role_bootstrap(json_object *config, json_object *node)
{
    json_object *bootstrap = json_get_object(node, "bootstrap");
    if (!archive_role_of(config))
        return json_ref(bootstrap);

    AUTO_JSON json_object *copy = json_copy(bootstrap);
    return copy && packages_add(copy, "iptables", "iptables") ? STEAL(copy) : NULL;
}

#endif
