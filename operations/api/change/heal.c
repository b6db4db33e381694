/* heal.c - replaces nodes that are lost, broken or named by the caller */
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/api/outcome.h"
#include "operations/change/change.h"
#include "operations/change/rollback.h"
#include "operations/change/successors.h"
#include "operations/change/update.h"
#include "operations/converge/admit.h"
#include "operations/converge/copies.h"
#include "operations/converge/replacement.h"
#include "operations/converge/shipping.h"
#include "operations/data/attached_disks.h"
#include "operations/realize/create.h"
#include "operations/realize/forget_resources.h"
#include "operations/realize/orphans.h"
#include "operations/realize/release.h"
#include "operations/realize/revive.h"
#include "operations/realize/settle.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"

static int no_such_node(json_object *record, const char *name, memories_error **error)
{
    error_set(error, MEMORIES_NOT_FOUND, "%s has no node \"%s\"", record_id(record), name);
    error_hint(error, "list the nodes with `memories status %s`", record_id(record));
    return MEMORIES_NOT_FOUND;
}

/* Adds the nodes that the provider calls lost or broken. */
static int add_lost(struct session *session, json_object *names, memories_error **error)
{
    AUTO_JSON json_object *lost = session_find_lost(session, error);
    AUTO_JSON json_object *found = json_keys(lost);
    return !lost ? MEMORIES_FAILED : !found || json_add_all(names, found) ? error_no_memory(error) : 0;
}

/* Adds all nodes of the survivor's role except the survivor, with which the new cluster begins: their data belong to
 * the old cluster and must not come back. */
static int add_forced(struct session *session, const char *survivor, json_object *names, memories_error **error)
{
    json_object *kept = json_find(record_nodes(session->record), "name", survivor);
    if (!kept)
        return no_such_node(session->record, survivor, error);
    json_each(record_nodes(session->record), node)
        if (node != kept && json_says(node, "role", json_get_string(kept, "role")) &&
            json_add_string(names, json_get_string(node, "name")))
            return error_no_memory(error);
    return 0;
}

static int name_replaced(struct session *session, const struct memories_heal_options *options, json_object *names,
                         memories_error **error)
{
    for (size_t i = 0; options->nodes && options->nodes[i]; i++) {
        if (!json_find(record_nodes(session->record), "name", options->nodes[i]))
            return no_such_node(session->record, options->nodes[i], error);
        if (json_add_string(names, options->nodes[i]))
            return error_no_memory(error);
    }
    if (options->force_new_cluster)
        return add_forced(session, options->force_new_cluster, names, error);
    if (options->nodes)
        return 0;
    return FIRST_FAILURE(add_lost(session, names, error), successors_add_unfinished(session, names, error));
}

/* If the topology can't release nodes, nobody else has the data of a lost node. So the caller has to name the node, or
 * allow the loss. */
static int can_replace(struct session *session, const struct memories_heal_options *options, json_object *names,
                       uint32_t flags, memories_error **error)
{
    if (!json_count(names) || session->topology->ops.topology.release)
        return 0;
    AUTO_JSON json_object *holders = replacement_holders(session, names);
    if (!holders)
        return error_no_memory(error);
    if (json_count(holders) == json_count(names)) {
        if (options->nodes || flags & MEMORIES_ALLOW_DATA_LOSS)
            return 0;
        AUTO_JSON json_object *losses = replacement_losses_now(session, error);
        return losses ? replacement_refuse(session, losses, error) : MEMORIES_FAILED;
    }
    error_set(error, MEMORIES_UNSUPPORTED, "topology %s can't replace nodes", session->topology->name);
    error_hint(error, "start the stopped nodes with: memories start %s", session->id);
    return MEMORIES_UNSUPPORTED;
}

/* What is lost with the nodes, as far as that is known without asking the topology. One that releases nodes
 * knows of which data there are copies, and tells the rest itself. New reference. */
static json_object *known_losses(struct session *session, json_object *names, const char *survivor)
{
    AUTO_JSON json_object *losses = json_object_new_array();
    if (!survivor && session->topology->ops.topology.release)
        return STEAL(losses);
    AUTO_JSON json_object *holders = survivor ? json_ref(names) : replacement_holders(session, names);
    const char *reason = survivor ? "the new cluster starts without the data that only this node has"
                                  : "the new node starts without the old node's data, and there is no other copy";
    json_each(holders, holder)
        if (json_add_object(losses, JSON_REF("node", holder), JSON_TEXT("reason", reason)))
            return NULL;
    return holders ? STEAL(losses) : NULL;
}

struct healing {
    struct memories_heal_options options;
    struct session *session;
    json_object *names;   /* of the nodes that are replaced */
    json_object *rebuilt; /* {name: true} of those that keep their data disks */
    json_object *emptied; /* the names of the others */
    json_object *adopted; /* {name: disk} of the options */
    json_object *losses;  /* [{"node", "reason"}] */
    bool is_for_former;   /* no node is replaced: those that were given up earlier are deleted */
};

static void healing_close(struct healing *healing)
{
    json_object_put(healing->names);
    json_object_put(healing->rebuilt);
    json_object_put(healing->emptied);
    json_object_put(healing->adopted);
    json_object_put(healing->losses);
    session_free(healing->session);
}
#define AUTO_HEALING __attribute__((cleanup(healing_close)))

static bool keeps_disks(const struct healing *healing, uint32_t flags)
{
    return !(flags & MEMORIES_FORGET) && !(healing->options.flags & MEMORIES_HEAL_NEW_DISKS) &&
           !healing->options.force_new_cluster;
}

static int pair_disks(struct healing *healing, uint32_t flags, memories_error **error)
{
    static const char hint[] = "run: memories heal ID --node NODE --disk DISK";
    const char *const *nodes = healing->options.nodes, *const *disks = healing->options.disks;
    if (!disks || !*disks)
        return 0;
    if (!keeps_disks(healing, flags))
        return error_with_hint(error, MEMORIES_INVALID, hint,
                               "a node can't both adopt an existing disk and get a new, empty disk");

    healing->adopted = json_object_new_object();
    for (; nodes && *nodes && *disks && **disks && !json_get(healing->adopted, *nodes); nodes++, disks++)
        if (json_set_string(healing->adopted, *nodes, *disks))
            return error_no_memory(error);
    if (!nodes || *nodes || *disks)
        return error_with_hint(error, MEMORIES_INVALID, hint, "each named node needs exactly one disk");
    return 0;
}

static int healing_open(struct healing *healing, memories_context *context, const char *id,
                        const struct memories_heal_options *given, uint32_t flags, memories_error **error)
{
    healing->options = memories_heal_options_init();
    if (ARGUMENT_OPTIONS(memories_heal_options, force_new_cluster, &healing->options, given, error) ||
        argument_flags(healing->options.flags, MEMORIES_HEAL_NEW_DISKS, error))
        return MEMORIES_INVALID;
    const char *const *nodes = healing->options.nodes;
    healing->is_for_former = flags & MEMORIES_FORGET && !(nodes && *nodes) && !healing->options.force_new_cluster;
    if (healing->is_for_former && !(flags & MEMORIES_ALLOW_DATA_LOSS))
        return error_with_hint(error, MEMORIES_INVALID, "specify the nodes: memories heal ID --node NODE --forget",
                               "abandoning a node requires the node's name");
    if (healing->options.flags & MEMORIES_HEAL_NEW_DISKS && !(nodes && *nodes))
        return error_with_hint(error, MEMORIES_INVALID, "specify the nodes: memories heal ID --node NODE --new-disk",
                               "giving a node a new disk requires the node's name");
    if (pair_disks(healing, flags, error))
        return MEMORIES_INVALID;
    healing->session = forget_find_session(context, id, flags, error);
    return healing->session ? session_require_open(healing->session, true, error) : MEMORIES_FAILED;
}

/* The disk of a machine that is given up can't be taken from it, and a new cluster must not meet the former one's data.
 */
static int choose_rebuilt(struct healing *healing, uint32_t flags, memories_error **error)
{
    if (healing->adopted) {
        healing->rebuilt = json_name_set(healing->names, NULL);
        return healing->rebuilt ? 0 : error_no_memory(error);
    }

    healing->rebuilt =
        successors_with_data(healing->session, keeps_disks(healing, flags) ? healing->names : NULL, error);
    return healing->rebuilt ? 0 : MEMORIES_FAILED;
}

/* If the recorded disk is gone, the node would else count as one that has lost its data. */
static int refuse_foreign_disks(const struct healing *healing, uint32_t flags, memories_error **error)
{
    if (healing->adopted || !keeps_disks(healing, flags))
        return 0;

    AUTO_JSON json_object *recorded = session_recorded(healing->session, error);
    int failed = recorded ? 0 : MEMORIES_FAILED;
    json_each_while(recorded, machine, !failed)
        if (resource_node(machine) && json_has_string(healing->names, resource_node(machine)))
            failed = attached_disk_check(healing->session, machine, DISK_CHANGES, error);
    return failed;
}

/* Finds the nodes that are replaced. Those whose data are known to be bad come last, and so keep no disks. */
static int healing_choose(struct healing *healing, uint32_t flags, memories_error **error)
{
    struct session *session = healing->session;
    bool is_named = healing->options.nodes || healing->options.force_new_cluster;
    healing->names = json_object_new_array();
    if (session_refuse_deleted(session, error) || session_require_running(session, error) ||
        name_replaced(session, &healing->options, healing->names, error) || choose_rebuilt(healing, flags, error) ||
        refuse_foreign_disks(healing, flags, error) ||
        (!is_named && copies_add_emptied(session, flags & MEMORIES_ALLOW_DATA_LOSS, healing->names, error)))
        return MEMORIES_FAILED;
    healing->emptied = json_except(healing->names, NULL, healing->rebuilt);
    if (!healing->emptied)
        return error_no_memory(error);
    if (can_replace(session, &healing->options, healing->emptied, flags, error))
        return MEMORIES_FAILED;
    healing->losses = known_losses(session, healing->emptied, healing->options.force_new_cluster);
    return healing->losses ? 0 : error_no_memory(error);
}

/* The first node to be replaced that the provider could not read or delete; NULL: none. Borrowed from `recorded`. */
static const char *find_unreached(const struct healing *healing, json_object *recorded, const memories_error *error)
{
    bool is_replacing = pending_get(healing->session->record, PENDING_REPLACING);
    const char *where = error->is_from_creation || error->is_from_converge ? NULL : memories_error_where(error);
    json_each(recorded, resource) {
        const char *node = engine_node_of(healing->session->provider, resource);
        if (node && json_has_string(healing->names, node) &&
            ((is_replacing && text_equals(resource_doubt(resource), operation_name(OPERATION_DELETE))) ||
             (where && text_equals(resource_key(resource), where))))
            return node;
    }
    return NULL;
}

static void offer_way_out(const struct healing *healing, memories_error **error)
{
    struct session *session = healing->session;
    bool has_failed = error && *error && memories_error_code(*error) != MEMORIES_CANCELLED;
    AUTO_JSON json_object *recorded = has_failed ? session_recorded(session, NULL) : NULL;
    const char *node = recorded ? find_unreached(healing, recorded, *error) : NULL;
    memories_error *more = NULL;
    if (!node)
        return;
    error_set(&more, memories_error_code(*error), "%s can't be replaced until its machine is deleted", node);
    error_hint(&more, "if the machine is permanently gone, abandon it with: memories heal %s --node %s --forget",
               session->id, node);
    error_chain(error, more);
}

/* A cluster may need the lost nodes that still have their data for the majority that releases the others. */
static int bring_back_first(struct healing *healing, memories_error **error)
{
    struct session *session = healing->session;
    if (!json_count(healing->emptied) || !session->topology->ops.topology.release)
        return 0;
    session_set_reason(session, FOR_HEAL);
    if (json_first_entry(healing->rebuilt)) {
        AUTO_JSON json_object *left_out = json_name_set(healing->emptied, NULL);
        int failed = left_out ? session_prepare_secrets(session, error) : error_no_memory(error);
        if (failed || (failed = create_all_except(session, left_out, error)))
            return failed;
        json_object_put(STEAL(healing->rebuilt));
        release_expect_reunion(session, true);
    }
    AUTO_ERROR memories_error *problem = NULL; /* if it matters, the topology will say what it lacks */
    return !ship_early(session, &problem) || session_can_go_on(session, problem) ? 0
                                                                                 : error_move(error, STEAL(problem));
}

static memories_deployment *delete_former(struct session *session, memories_error **error)
{
    if (orphans_delete_former(session, error))
        return NULL;
    session_audit(session, "former nodes deleted", NULL);
    return settle_untouched(session, true, error) ? NULL : outcome_of(session->record, error);
}

memories_deployment *memories_heal(memories_context *context, const char *id, const struct memories_heal_options *given,
                                   uint32_t flags, memories_error **error)
{
    AUTO_HEALING struct healing healing = { 0 };
    if (forget_begin_change(context, flags, error) || healing_open(&healing, context, id, given, flags, error) ||
        session_enter(healing.session, error) || protection_refuse_consent(healing.session, flags, error))
        return NULL;
    if (healing.is_for_former)
        return delete_former(healing.session, error);

    AUTO_JSON json_object *before = json_copy(healing.session->record);
    bool is_named = healing.options.nodes || healing.options.force_new_cluster;
    if (healing_choose(&healing, flags, error) ||
        (!is_named &&
         (session_revive_halted(healing.session, healing.names, error) || bring_back_first(&healing, error)))) {
        protection_amend_hints(healing.session, error);
        return NULL;
    }

    AUTO_JSON json_object *config = json_ref(record_config(healing.session->record));
    const struct update update = { .reason = FOR_HEAL,
                                   .config = config,
                                   .replaced = json_count(healing.emptied) ? healing.emptied : NULL,
                                   .rebuilt = healing.rebuilt,
                                   .renewed = healing.options.nodes ? healing.names : NULL,
                                   .adopted = healing.adopted,
                                   .losses = healing.losses,
                                   .forgets = flags & MEMORIES_FORGET,
                                   .force_new_cluster = healing.options.force_new_cluster,
                                   .detail = healing.names };
    memories_error *problem = NULL;
    if (!change_carry_out(healing.session, &update, flags, &problem))
        return outcome_since(healing.session, before, "no node had to be replaced, started or restarted", error);
    if (problem && problem->is_unhealthy) /* it may have finished an update */
        rollback_if_due(healing.session, false, &problem);
    error_move(error, problem);
    if (!update.forgets)
        offer_way_out(&healing, error);
    return NULL;
}

char *memories_plan_heal(memories_context *context, const char *id, const struct memories_heal_options *given,
                         memories_error **error)
{
    AUTO_HEALING struct healing healing = { 0 };
    context_begin(context);
    if (healing_open(&healing, context, id, given, 0, error) ||
        healing_choose(&healing, MEMORIES_ALLOW_DATA_LOSS, error))
        return NULL;
    struct session *session = healing.session;
    session_set_reason(session, FOR_HEAL);
    if (successors_weigh(session, healing.emptied, healing.options.force_new_cluster, healing.losses, error))
        return NULL;
    AUTO_JSON json_object *plan =
        json_build(JSON_TEXT("deployment_id", session->id), JSON_REF("replaced", healing.names),
                   JSON_NEW("keep_data", json_keys(healing.rebuilt)), JSON_REF("data_loss", healing.losses));
    return plan ? json_result(plan, error) : error_null(error);
}
