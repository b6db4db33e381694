/* actions.c - the slot `act`: dispatches the actions of a cluster */
#include "postgres.h"
#include "switchover.h"

static int32_t act_on_primary(const struct postgres *cluster)
{
    const char *database = json_get_string(json_get(cluster->request, "arguments"), "database");
    const char *user =
        json_says(cluster->request, "action", "drop") ? postgres_find_user(cluster, database, NULL) : NULL;
    if (user)
        return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL,
                           "first delete the deployment that uses the database, or remove the database from that "
                           "deployment's `uses` key",
                           "%s uses the database %s", user, database);
    if (!cluster->primary)
        return postgres_refuse_without_primary(cluster);
    if (!cluster->has_accounts && json_says(cluster->request, "action", "import"))
        return postgres_refuse(cluster, cluster->deployment,
                               "was created by an earlier release, and needs `memories update` first");
    return postgresql_act(POSTGRES_ON(cluster, cluster->primary));
}

int32_t postgres_act(struct memories_call *call, const char *request)
{
    AUTO_POSTGRES struct postgres cluster;
    int32_t code = postgres_read(&cluster, call, request);
    if (code)
        return code;

    const char *token = json_get_string(cluster.request, "token");
    if (!token)
        return plugin_fail(
            call, MEMORIES_UNSUPPORTED, NULL, NULL,
            "the request to the topology plugin does not describe an action: it lacks the field `token`");
    if (json_says(cluster.request, "action", "switchover"))
        return postgres_switch_over(&cluster, token);

    code = postgres_probe(&cluster);
    if (code)
        return code;
    return act_on_primary(&cluster);
}
