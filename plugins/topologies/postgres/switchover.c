/* switchover.c - makes a standby the primary, without the loss of a commit */
#include "switchover.h"

#include "damage.h"

/* In etcd: the token of the last action, a space, and its successor. So a resumed action does not switch once more. */
#define CHOICE_KEY "/memories/switchover"
#define STEP_TIMEOUT_MS 120000

static bool is_better(const struct postgres *cluster, const struct node *node, const struct node *other)
{
    if (other && postgres_is_damaged(cluster, node) != postgres_is_damaged(cluster, other))
        return postgres_is_damaged(cluster, other);
    if (other && node->is_unannounced != other->is_unannounced)
        return other->is_unannounced;
    return !other || (node->is_synchronous && !other->is_synchronous);
}

const struct node *postgres_choose_successor(const struct postgres *cluster, json_object *excluded)
{
    const struct node *best = NULL;
    for (size_t i = 0; i < cluster->count; i++) {
        const struct node *node = &cluster->nodes[i];
        if (node != cluster->primary && !postgres_problem(cluster, node) && !json_has_string(excluded, node->name) &&
            is_better(cluster, node, best))
            best = node;
    }
    return best;
}

/* Patroni promotes only a synchronous standby, and can't be told which one to make so. So all become synchronous for
 * the moment. The request names the present primary, and is therefore safe to repeat. */
int32_t postgres_hand_over(const struct postgres *cluster, const struct node *successor, const char **waiting)
{
    struct memories_call *call = cluster->call;
    postgres_wait_on(cluster, successor);
    if (!successor->is_synchronous) {
        *waiting = plugin_format(call, "making %s a synchronous standby", successor->name);
        return postgres_share_settings(cluster, (int64_t)cluster->count - 1, waiting);
    }

    postgres_wait_on(cluster, cluster->primary);
    const char *primary = cluster->primary->name;
    const char *body = plugin_format(call, "{\"leader\":\"%s\",\"candidate\":\"%s\"}", primary, successor->name);
    const struct memories_http_response *response;
    int32_t code = postgres_send(cluster, cluster->primary, "POST", "/switchover", body, &response);
    if (code)
        return code;
    /* Patroni answers when all is over, often after the request's time limit. */
    if (response->status >= 400)
        *waiting = plugin_format(call, "the primary %s did not accept the switchover: %s", primary,
                                 http_problem(call, response));
    else
        *waiting = plugin_format(call, "switching the primary from %s to %s", primary, successor->name);
    return MEMORIES_OK;
}

/* ---- The action ---- */

/* *successor is NULL if this action has not chosen one yet. */
static int32_t recall_choice(const struct postgres *cluster, const char *token, const struct node **successor)
{
    struct entry choice;
    int32_t code = postgres_get(cluster, CHOICE_KEY, &choice);
    if (code)
        return code;
    const char *rest = choice.value ? text_after(choice.value, token) : NULL;
    *successor = rest ? postgres_find(cluster, text_after(rest, " ")) : NULL;
    return MEMORIES_OK;
}

static int32_t begin(const struct postgres *cluster, const char *token)
{
    struct memories_call *call = cluster->call;
    const char *name = json_get_string(json_get_object(cluster->request, "arguments"), "to");
    const struct node *successor = name ? postgres_find(cluster, name) : postgres_choose_successor(cluster, NULL);
    if (name && !successor)
        return plugin_fail(call, MEMORIES_INVALID, "to",
                           "name a standby as the new primary, or name no node to have a standby chosen automatically",
                           "\"%s\" is not a node of %s", name, cluster->deployment);
    if (!cluster->primary)
        return postgres_refuse_without_primary(cluster);
    if (!successor)
        return postgres_refuse(cluster, cluster->deployment, "has no healthy standby");
    if (postgres_problem(cluster, successor))
        return postgres_refuse(cluster, successor->name, "is not healthy");
    if (postgres_is_damaged(cluster, successor) && !postgres_is_damaged(cluster, cluster->primary))
        return postgres_refuse(cluster, successor->name, "has damaged pages");

    int32_t code = postgres_put(cluster, CHOICE_KEY, plugin_format(call, "%s %s", token, successor->name));
    return code ? code
                : postgres_answer(cluster, plugin_format(call, "%s is chosen as the new primary", successor->name),
                                  NULL);
}

static int32_t take_step(const struct postgres *cluster, const struct node *successor, const char **waiting)
{
    if (!cluster->primary) {
        *waiting = "waiting for a primary";
        return MEMORIES_OK;
    }
    if (cluster->primary != successor && !successor->problem)
        return postgres_hand_over(cluster, successor, waiting);

    if (successor->problem) {
        postgres_wait_on(cluster, successor);
        *waiting = plugin_format(cluster->call, "%s: %s", successor->name, successor->problem);
    } else if (!postgres_count_synchronous(cluster)) {
        *waiting = "waiting for a synchronous standby";
    }
    return postgres_share_settings(cluster, postgres_synchronous_standbys(cluster->settings), waiting);
}

int32_t postgres_switch_over(struct postgres *cluster, const char *token)
{
    const char *previous_wait = json_get_string(cluster->request, "waiting_for");
    if (previous_wait && json_get_int(cluster->request, "waiting_ms", 0) > STEP_TIMEOUT_MS)
        return postgres_refuse(cluster, "the switchover timed out:", previous_wait);

    int32_t code = postgres_probe(cluster);
    if (code)
        return code;
    if (!previous_wait && !plugin_etcd_has_quorum(cluster->etcd))
        return postgres_refuse(cluster, cluster->deployment, "has no quorum: a majority of its nodes is unavailable");

    const struct node *successor = NULL;
    code = recall_choice(cluster, token, &successor);
    if (code)
        return code;
    if (!successor)
        return begin(cluster, token);

    const char *waiting = NULL;
    code = take_step(cluster, successor, &waiting);
    if (code)
        return code;

    AUTO_JSON json_object *result = json_object_new_object();
    if (json_set_string(result, "primary", successor->name))
        return plugin_no_memory(cluster->call);
    return postgres_answer(cluster, waiting, result);
}
