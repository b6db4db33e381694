/* holders.c - who needs a certificate of the deployment's own: each node, or a group of nodes that share one */
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/pki/login_key.h"
#include "operations/pki/pki.h"
#include "operations/pki/sites.h"
#include "operations/pki/tokens.h"

static char *join_addresses(json_object *choice)
{
    json_object *addresses = json_get_array(choice, "addresses");
    const char *address = json_get_string(choice, "address");
    return json_count(addresses) || !address ? json_join(addresses, NULL, ",", SIZE_MAX) : strdup(address);
}

static int add_holder(json_object *holders, const char *kind, const char *name, const char *addresses)
{
    AUTO_FREE char *holder = name && addresses ? text_format("%s/%s", kind, name) : NULL;
    return holder ? json_set_string(holders, holder, addresses) : MEMORIES_NO_MEMORY;
}

/* Returns "worker" for "secret:group/worker/key", as a new string; NULL for other kinds of secrets. */
static char *group_of(const char *reference)
{
    const char *begin = text_after(reference, "secret:group/");
    return begin ? strndup(begin, strcspn(begin, "/")) : NULL;
}

/* Whether a node's certificate is a server's alone. Records of earlier versions don't say it: it is so for the topology
 * swarmed. */
static bool serves_only(json_object *spec, json_object *node)
{
    const char *use = json_get_string(node, "certificate_use"), *topology = json_get_string(spec, "topology");
    return use ? !strcmp(use, "server") : topology && !strcmp(topology, "swarmed");
}

/* A node has a pair of its own, unless its files say that it shares one. */
static int add_node(json_object *holders, json_object *spec, json_object *node, json_object *choices)
{
    const char *name = json_get_string(node, "name");
    bool shares = false;
    json_each(json_get_array(json_get_object(node, "bootstrap"), "files"), file) {
        AUTO_FREE char *group = group_of(json_get_string(file, "secret"));
        if (group && add_holder(holders, "group", group, ""))
            return MEMORIES_NO_MEMORY;
        shares |= group != NULL;
    }
    json_object *choice = name ? json_get(choices, name) : NULL;
    /* The certificate waits until the node's public address is reserved. */
    if (shares || (json_get(choice, "access_resource") && !json_get(choice, "access_address")))
        return 0;
    AUTO_FREE char *addresses = join_addresses(choice);
    const char *common = json_get_string(spec, "certificate_name");
    AUTO_FREE char *names = addresses ? text_format("%s,%s", addresses, common ? common : "") : NULL;
    return add_holder(holders, serves_only(spec, node) ? "server" : "node", name, names);
}

/* {"server/manager-1": "10.0.0.1", "group/worker": ""} */
static json_object *holders_of(json_object *spec, json_object *choices)
{
    AUTO_JSON json_object *holders = json_object_new_object();
    int failed = holders ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(json_get_array(spec, "nodes"), node, !failed)
        failed = add_node(holders, spec, node, choices);
    return failed ? NULL : STEAL(holders);
}

bool secrets_revocations_are_read(json_object *spec)
{
    json_each(json_get_array(spec, "nodes"), node) {
        json_object *files = json_get_array(json_get_object(node, "bootstrap"), "files");
        if (json_find(files, "secret", SECRET_REVOCATIONS))
            return true;
    }
    return false;
}

/* Without the authority's key nothing can be shipped, and the gateways go on with what they have. */
static int prepare_sites(struct secrets *secrets, json_object *spec, enum secrets_renewal renewal,
                         memories_error **error)
{
    if (!sites_in(spec) || !secrets_have_authority(secrets))
        return 0;
    int failed = secrets_renew_holder(secrets, SITES_HOLDER, "", renewal, error);
    return failed ? failed : sites_prepare_keys(secrets, spec, error);
}

int secrets_prepare_for(struct secrets *secrets, json_object *spec, json_object *choices, enum secrets_renewal renewal,
                        memories_error **error)
{
    AUTO_JSON json_object *holders = holders_of(spec, json_get_object(choices, "nodes"));
    size_t count = holders ? (size_t)json_object_object_length(holders) : 0, at = 0;
    AUTO_FREE const char **names = calloc(count + 1, sizeof *names);
    AUTO_FREE const char **addresses = calloc(count + 1, sizeof *addresses);
    if (!holders || !names || !addresses)
        return error_no_memory(error);
    json_each_member(holders, name, value) {
        names[at] = name;
        addresses[at++] = json_object_get_string(value);
    }
    int failed = FIRST_FAILURE(tokens_of(spec) ? tokens_make(secrets, tokens_of(spec), error) : 0,
                               tokens_follow_rotation(secrets, spec, error));
    if (!failed && json_get_bool(spec, "login_key", false))
        failed = login_key_prepare(secrets, error);
    if (!failed)
        failed = FIRST_FAILURE(secrets_renew(secrets, names, addresses, count, renewal, error),
                               prepare_sites(secrets, spec, renewal, error));
    return !failed && secrets_revocations_are_read(spec) ? secrets_prepare_revocations(secrets, error) : failed;
}
