/* replacement.c - the data that a plan loses with the nodes that it replaces, see replacement.h */
#include "operations/converge/replacement.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/data/data_disks.h"
#include "operations/data/inventory.h"
#include "operations/data/inventory_report.h"
#include "operations/record/migration.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"

/* ---- What is lost ---- */

/* New string. */
static char *reason_of(struct session *session, const struct plan_operation *operation, bool is_gone)
{
    if (!engine_data_disk_node(session->provider, operation->recorded))
        return strdup(operation->reason);
    return text_format(is_gone ? "has a data disk that %s" : "its data disk is replaced (%s)", operation->reason);
}

static json_object *loss_of(struct session *session, const char *node, const struct plan_operation *operation,
                            json_object *data)
{
    bool is_gone = operation->why == REASON_LOST || operation->why == REASON_BROKEN;
    AUTO_FREE char *reason = reason_of(session, operation, is_gone);
    AUTO_JSON json_object *loss = json_object_new_object();
    if (!reason || json_set_new(loss, "paths", inventory_paths(session, operation->recorded, data)))
        return NULL;

    int failed = json_fill(loss, JSON_TEXT("node", node), JSON_TEXT("key", operation->key), JSON_TEXT("reason", reason),
                           JSON_BOOL("gone", is_gone));
    if (!failed && operation->shrinks)
        failed = json_set_bool(loss, "shrinks", true);
    return failed ? NULL : STEAL(loss);
}

/* Unless the topology has named the nodes that received data, all that store data did. */
static bool has_restored_data(json_object *record, json_object *holders, const char *node)
{
    json_object *filled = json_get_array(pending_get(record, PENDING_RESTORING), "filled");
    if (!record_has_unproven_restore(record))
        return false;
    return filled ? json_has_string(filled, node) : json_get(holders, node) != NULL;
}

struct keeping {
    json_object *record;
    json_object *by_node; /* {name: data} */
    json_object *settled; /* {name: …} of the nodes that keep their data disks, or whose loss is told already */
    json_object *present; /* {name: resource} of the recorded nodes */
    bool all;             /* every node has data that the others rely on */
};

static bool loses_data(const struct keeping *keeping, const char *node, const struct plan_operation *operation)
{
    if (!node || json_get(keeping->settled, node) || !(keeping->all || json_get(keeping->by_node, node)))
        return false;
    if (record_may_have_data(keeping->record) || has_restored_data(keeping->record, keeping->by_node, node))
        return true;

    /* after a first deployment that failed, no node has worked and nobody has used the cluster */
    return !keeping->all && operation->why != REASON_LOST && operation->why != REASON_BROKEN;
}

/* The node whose data disk the operation replaces, or deletes while the node stays; else NULL. The disks of nodes that
 * are being replaced were given up before. */
static const char *disk_taken_from(struct session *session, json_object *staying,
                                   const struct plan_operation *operation)
{
    const char *node = operation->recorded ? engine_data_disk_node(session->provider, operation->recorded) : NULL;
    bool is_dropped = node && operation->kind == OPERATION_DELETE && operation->why == REASON_UNWANTED &&
                      !json_has_string(pending_get(session->record, PENDING_REPLACING), node);
    bool has_data = node && json_get(staying, node) && !json_get(session->command.blank_disks, operation->key);
    return has_data && (operation->replaces || is_dropped) ? node : NULL;
}

static int add_loss_once(struct session *session, const char *node, const struct plan_operation *operation,
                         const struct keeping *keeping, json_object *losses)
{
    if (json_find(losses, "node", node))
        return 0;
    return json_add(losses, loss_of(session, node, operation, json_get(keeping->by_node, node)));
}

/* A plan that only creates address resources has no operation on their nodes. */
static int add_machine_losses(struct session *session, const struct plan *plan, const struct keeping *keeping,
                              json_object *losses)
{
    array_each(plan->operations, plan->count, operation) {
        if (!operation->replaces || !session_type_is(session, operation->recorded, "ends_with_node"))
            continue;

        const char *node = engine_owner_node(session->provider, operation->recorded);
        if (node && json_get(keeping->present, node) && loses_data(keeping, node, operation) &&
            add_loss_once(session, node, operation, keeping, losses))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* A node with a data disk loses its data with that disk, and not with its machine. */
static int add_losses(struct session *session, json_object *spec, const struct plan *plan, struct keeping *keeping,
                      json_object *losses)
{
    AUTO_JSON json_object *staying = json_index(json_get_array(spec, "nodes"), "name");
    int failed = staying ? 0 : MEMORIES_NO_MEMORY;
    array_each_while(plan->operations, plan->count, operation, !failed) {
        const char *node = disk_taken_from(session, staying, operation);
        if (!node)
            continue;
        json_object_object_del(keeping->settled, node);
        if (loses_data(keeping, node, operation))
            failed = json_add(losses, loss_of(session, node, operation, json_get(keeping->by_node, node)));
        failed |= json_set_bool(keeping->settled, node, true);
    }
    array_each_while(plan->operations, plan->count, operation, !failed) {
        const char *node = operation->node;
        if (operation->replaces && loses_data(keeping, node, operation))
            failed = add_loss_once(session, node, operation, keeping, losses);
    }
    return failed ? failed : add_machine_losses(session, plan, keeping, losses);
}

json_object *replacement_losses(struct session *session, json_object *spec, const struct plan *plan,
                                memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    if (!recorded)
        return NULL;
    AUTO_JSON json_object *by_node = inventory_holders(spec, record_spec(session->record));
    AUTO_JSON json_object *losses = json_object_new_array();
    AUTO_JSON json_object *disks = data_disks_sound(session, recorded);
    AUTO_JSON json_object *present = json_index(recorded, "node");
    struct keeping keeping = {
        .record = session->record,
        .by_node = by_node,
        .settled = disks,
        .present = present,
        .all = !json_get_bool(json_get_object(spec, "rollout"), "replace", true),
    };
    int failed = !by_node || !losses || !disks || !present || add_losses(session, spec, plan, &keeping, losses);
    return failed ? error_null(error) : STEAL(losses);
}

void replacement_make_public(json_object *losses)
{
    json_each(losses, loss)
        json_object_object_del(loss, "shrinks");
}

json_object *replacement_deletions(struct session *session, const struct plan *plan, memories_error **error)
{
    AUTO_JSON json_object *by_node = inventory_holders(record_spec(session->record), NULL);
    AUTO_JSON json_object *deletions = json_object_new_array();
    int failed = !by_node || !deletions;
    array_each_while(plan->operations, plan->count, operation, !failed) {
        json_object *data = operation->node ? json_get(by_node, operation->node) : NULL;
        if (data && operation->kind == OPERATION_DELETE && operation->why == REASON_UNWANTED)
            failed = json_add(deletions, loss_of(session, operation->node, operation, data));
    }
    return failed ? error_null(error) : STEAL(deletions);
}

json_object *replacement_losses_of(struct session *session, json_object *spec, json_object *resources,
                                   json_object *recorded, memories_error **error)
{
    const struct plan_request request = { .desired = resources,
                                          .recorded = recorded,
                                          .resource_types = json_get(session->provider->description, "resource_types"),
                                          .can_update = session->provider->ops.provider.update != NULL };
    AUTO_PLAN struct plan *plan = plan_make(&request, error);
    return plan ? replacement_losses(session, spec, plan, error) : NULL;
}

json_object *replacement_losses_now(struct session *session, memories_error **error)
{
    json_object *spec = record_spec(session->record);
    json_object *wanted = record_resources(session->record);
    AUTO_JSON json_object *present = session_refresh(session, error);
    return present ? replacement_losses_of(session, spec, wanted, present, error) : NULL;
}

json_object *replacement_holders(struct session *session, json_object *names)
{
    AUTO_JSON json_object *by_node = inventory_holders(record_spec(session->record), NULL);
    return by_node ? json_only(names, NULL, by_node) : NULL;
}

/* ---- Who may allow it ---- */

/* "node1 of x" or "node1, node2 and 3 more nodes of x". */
static char *list_nodes(struct session *session, json_object *losses)
{
    enum { shown = 2 };
    size_t count = json_count(losses);
    struct buffer text = { 0 };
    for (size_t i = 0; i < count && i < shown; i++)
        buffer_printf(&text, "%s%s",
                      !i               ? ""
                      : count == shown ? " and "
                                       : ", ",
                      json_get_string(json_object_array_get_idx(losses, i), "node"));
    if (count > shown)
        buffer_printf(&text, " and %zu more node%s", count - shown, count - shown == 1 ? "" : "s");
    buffer_printf(&text, " of %s", session->id);
    return buffer_take(&text);
}

/* `heal` is refused until the restored data have worked. A rollback and a migration give their own advice. */
static int refuse_gone_in_restore(const struct session *session, memories_error **error)
{
    error_cause(error, "the restore has already delivered its data, so a replacement would be empty");
    if (record_has_first_restore(session->record) && !migration_is_unfinished(session->record))
        error_deployment_hint(error, "run `memories delete %s`, and deploy the backup again", session->id);
    return MEMORIES_CONFLICT;
}

static int refuse_gone(struct session *session, json_object *loss, memories_error **error)
{
    const char *node = json_get_string(loss, "node");
    const char *path = json_string_at(json_get_array(loss, "paths"), 0);
    error_set(error, MEMORIES_CONFLICT, "%s of %s %s", node, session->id, json_get_string(loss, "reason"));
    ERROR_MARK(error, needs_heal);
    if (record_has_unproven_restore(session->record))
        return refuse_gone_in_restore(session, error);
    if (session->topology->ops.topology.release) {
        error_deployment_hint(error, "replace the lost node with: memories heal %s", session->id);
        return MEMORIES_CONFLICT;
    }
    error_cause(error, "a replacement for %s starts without its data%s%s", node, path ? ", which was in " : "",
                path ? path : "");
    error_hint(error,
               "to replace the node and discard its data, run `memories heal %s --node %s`, or repeat your "
               "command with --allow-data-loss",
               session->id, node);
    return MEMORIES_CONFLICT;
}

int replacement_refuse(struct session *session, json_object *losses, memories_error **error)
{
    if (!json_count(losses))
        return 0;
    json_object *first = json_object_array_get_idx(losses, 0);
    const char *path = json_string_at(json_get_array(first, "paths"), 0);
    if (json_get_bool(first, "gone", false))
        return refuse_gone(session, first, error);
    AUTO_FREE char *nodes = list_nodes(session, losses);
    error_set(error, MEMORIES_UNSUPPORTED, "the change replaces %s, and the data stored there will be lost",
              nodes ? nodes : session->id);
    error_cause(error, "%s%s%s", json_get_string(first, "reason"), path ? "; the data is in " : "", path ? path : "");
    if (json_get_bool(first, "shrinks", false))
        error_hint(error,
                   "to keep the data, do not make any disk smaller than its current size; to discard the data, add "
                   "--allow-data-loss");
    else
        error_hint(error,
                   "to keep the data, deploy the new configuration alongside %s and move the data over; to discard "
                   "the data, add --allow-data-loss",
                   session->id);
    return MEMORIES_UNSUPPORTED;
}

void replacement_say(struct session *session, json_object *losses)
{
    json_each(losses, loss) {
        const char *reason = json_get_string(loss, "reason");
        bool lacks_subject = reason && (text_after(reason, "is ") || text_after(reason, "has "));
        session_printf(session, MEMORIES_EVENT_WARNING, "loss", "the data stored on %s will be deleted: %s%s",
                       json_get_string(loss, "node"), lacks_subject ? "it " : "", reason);
    }
}

int replacement_allow(struct session *session, memories_error **error)
{
    if (session->topology->ops.topology.release)
        return 0;
    AUTO_JSON json_object *losses = replacement_losses_now(session, error);
    if (!json_count(losses))
        return losses ? 0 : MEMORIES_FAILED;

    AUTO_JSON json_object *nodes = json_name_set(losses, "node");
    inventory_warn_of_deletion(session, nodes);

    json_object *names = json_names(losses, "node");
    return names ? session_set_pending(session, PENDING_REPLACING, names, error) : error_no_memory(error);
}

int replacement_approve(struct session *session, const struct plan *plan, const struct engine_exceptions *except,
                        memories_error **error)
{
    /* Running nodes are changed in turns, each when the whole works again, and without the lost ones it will not. Those
     * whose certificates have ended are changed all at once. */
    if (except->nodes && !except->are_not_lost && plan->unit_count && !session->command.certificates_ended)
        return error_set(error, MEMORIES_CONFLICT, "some nodes of %s no longer exist", session->id);
    /* `delete` is meant to take all data. */
    bool has_data = record_may_have_data(session->record) || record_has_unproven_restore(session->record);
    if (!has_data || record_has_goal(session->record, "deleted"))
        return 0;
    AUTO_JSON json_object *losses = replacement_losses(session, record_spec(session->record), plan, error);
    return losses ? replacement_refuse(session, losses, error) : MEMORIES_NO_MEMORY;
}
