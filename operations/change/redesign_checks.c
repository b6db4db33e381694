/* redesign_checks.c - what an update must not do to nodes and their data, see redesign_checks.h */
#include "operations/change/redesign_checks.h"

#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/change/successors.h"
#include "operations/converge/copies.h"
#include "operations/converge/preflight.h"
#include "operations/converge/replacement.h"
#include "operations/converge/watch.h"
#include "operations/data/inventory_report.h"
#include "operations/realize/release.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"

/* Refuses a design that replaces nodes which hold data. When the caller allows the loss, these nodes are released like
 * those that heal replaces, and the design is made again for that. */
static int settle_losses(struct redesign *redesign, bool is_allowed, memories_error **error)
{
    struct session *session = redesign->session;
    const struct blueprint *blueprint = &redesign->blueprint;
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *losses =
        recorded ? replacement_losses_of(session, blueprint->spec, blueprint->resources, recorded, error) : NULL;
    if (!json_count(losses))
        return losses ? 0 : MEMORIES_FAILED;

    redesign->lost = json_names(losses, "node");
    if (!redesign->lost)
        return error_no_memory(error);
    int failed = is_allowed ? session_require_running(session, error) : replacement_refuse(session, losses, error);
    if (failed)
        return failed;

    redesign->update.replaced = redesign->lost;
    size_t staying = redesign_count_staying(record_choices(session->record), blueprint->choices);
    return staying == json_count(redesign->lost) ? redesign_abandoned(redesign, error)
                                                 : redesign_with_members(redesign, error);
}

/* A successor may get another address. A provider without the slot `update` could give that address to the other nodes
 * only by replacing them too, which the engine refuses after the first node has been released. */
static int check_remaining(struct redesign *redesign, memories_error **error)
{
    struct session *session = redesign->session;
    const struct blueprint *blueprint = &redesign->blueprint;
    if (session->provider->ops.provider.update || !record_has_worked(session->record))
        return 0;

    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *losses =
        recorded ? replacement_losses_of(session, blueprint->spec, blueprint->resources, recorded, error) : NULL;
    if (!losses)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *others = json_object_new_array();
    json_each(losses, loss) {
        const char *node = json_get_string(loss, "node");
        bool is_asked = json_has_string(redesign->update.replaced, node);
        if (!is_asked && !json_get_bool(loss, "gone", false) && json_add_string(others, node))
            return error_no_memory(error);
    }
    if (!json_count(others))
        return 0;

    AUTO_FREE char *names = json_join(others, NULL, ", ", 3);
    error_set(error, MEMORIES_UNSUPPORTED, "replacing a node of %s would also replace %s, and delete the data there",
              session->id, names ? names : "other nodes");
    error_cause(error, "their setup has to change, and provider %s can't change existing nodes",
                session->provider->name);
    error_hint(error, "ask the provider's author to implement the slot `update`, or deploy again from a backup");
    return MEMORIES_UNSUPPORTED;
}

/* Whether the cluster can be changed so, unless it begins again. */
static int check_change(struct redesign *redesign, bool is_allowed, memories_error **error)
{
    if (!reasons[redesign->update.reason].has_new_config || redesign->is_abandoned)
        return 0;
    int failed = update_check_ask(redesign->session, &redesign->blueprint, error);
    return failed || is_allowed ? failed : update_check_refuse_losses(redesign->blueprint.check, error);
}

/* New nodes would wait in vain for a member whose program is halted, or has ended for good. */
static int check_joining(struct redesign *redesign, memories_error **error)
{
    struct session *session = redesign->session;
    bool grows = json_count(json_get(redesign->blueprint.spec, "nodes")) > json_count(record_nodes(session->record));
    if (!grows || !record_has_worked(session->record) || redesign->update.reason == FOR_ROLL_BACK)
        return 0;
    return watch_refuse_given_up(session, NULL, NULL, error);
}

/* Naming a node is consent to the loss of its data, also for an interrupted heal that has named it. */
static int check_unnamed_losses(const struct redesign *redesign, memories_error **error)
{
    const struct update *update = &redesign->update;
    json_object *record = redesign->session->record;
    bool is_unnamed = update->reason == FOR_HEAL && !update->renewed && !update->force_new_cluster;
    bool needs_consent = later_rule_applies(record_spec(record), RULE_HEAL_NEEDS_CONSENT);
    if (!is_unnamed || !needs_consent || !record_may_have_data(record))
        return 0;

    AUTO_JSON json_object *agreed = json_name_set(pending_get(record, PENDING_REPLACING), NULL);
    AUTO_JSON json_object *losses = agreed ? json_except(redesign->losses, "node", agreed) : NULL;
    if (!losses)
        return error_no_memory(error);

    const char *rescue =
        "if the node's disk still exists, copy the data from it; otherwise make sure that you have a backup";
    return copies_require_consent(losses, rescue, error);
}

/* Whether the nodes that leave can do so. */
static int check_leaving(struct redesign *redesign, bool is_allowed, memories_error **error)
{
    const struct update *update = &redesign->update;
    if (redesign->is_abandoned)
        return 0;
    redesign->losses = json_object_new_array();
    if (!redesign->losses)
        return error_no_memory(error);
    bool keeps_data = !update->replaced && !is_allowed;
    int failed = session_release_check(redesign->session, redesign->blueprint.spec, update->replaced,
                                       update->force_new_cluster, keeps_data, redesign->losses, error);
    if (failed || is_allowed)
        return failed;
    /* A node that is given up may only be out of reach for a while, so none of its data go without consent. */
    const char *rescue =
        update->forgets && !update->force_new_cluster
            ? "if the node may become reachable again, wait for it; otherwise make sure that you have a "
              "backup"
            : NULL;
    return FIRST_FAILURE(copies_require_consent(redesign->losses, rescue, error),
                         copies_require_consent(update->losses, rescue, error), check_unnamed_losses(redesign, error));
}

/* Whatever the topology has said: data need a copy that stays. A program that heals by itself can't consent by naming a
 * node. */
static int check_copies(struct redesign *redesign, bool is_allowed, memories_error **error)
{
    struct session *session = redesign->session;
    const struct update *update = &redesign->update;
    int failed = copies_weigh(session, redesign->blueprint.spec, update->replaced,
                              is_allowed && update->reason == FOR_HEAL, &redesign->risk, error);
    if (!failed && !is_allowed)
        failed = copies_require_consent(redesign->risk.losses, NULL, error);
    if (!failed && !is_allowed && session->context->purpose.remark)
        failed = replacement_refuse(session, redesign->risk.losses, error);
    if (!failed && !is_allowed && update->reason == FOR_UPDATE)
        failed = copies_require_saved(session, NULL, error);
    return failed;
}

/* A heal of all nodes, with the loss of their data, leaves none that could release the others. */
static bool heals_all(const struct redesign *redesign, bool is_allowed)
{
    const struct session *session = redesign->session;
    return is_allowed && redesign->update.reason == FOR_HEAL && session->topology->ops.topology.release &&
           json_count(redesign->update.replaced) == json_count(record_nodes(session->record));
}

static struct succession succession_of(struct redesign *redesign)
{
    return (struct succession){ &redesign->blueprint, redesign->update.replaced, redesign->update.rebuilt };
}

static int check_disks(struct redesign *redesign, memories_error **error)
{
    const struct succession succession = succession_of(redesign);
    return preflight_check_disks(redesign->session, &succession, error);
}

/* If a node's image was withdrawn, the provider chooses its successor in a second design. */
static int check_machines(struct redesign *redesign, memories_error **error)
{
    const struct succession succession = succession_of(redesign);
    AUTO_ERROR memories_error *problem = NULL;
    int failed = preflight_check_machines(redesign->session, &succession, &problem);
    if (failed != MEMORIES_CAPACITY)
        return error_move(error, STEAL(problem));

    failed = redesign->is_abandoned ? redesign_abandoned(redesign, error) : redesign_with_members(redesign, error);
    return failed ? failed : preflight_check_machines(redesign->session, &succession, error);
}

/* The way back from a configuration that has not worked returns the data to the machines that wrote them. */
static int check_successors(struct redesign *redesign, bool takes_risk, memories_error **error)
{
    struct session *session = redesign->session;
    const struct succession succession = succession_of(redesign);
    bool is_undoing = redesign->update.reason == FOR_ROLL_BACK && pending_get(session->record, PENDING_UNTRIED);
    int failed = check_machines(redesign, error);
    return failed || is_undoing ? failed : preflight_check_data(session, &succession, takes_risk, error);
}

int redesign_check_safety(struct redesign *redesign, const struct update *asked, bool runs, memories_error **error)
{
    struct session *session = redesign->session;
    bool is_allowed = session->options.may_lose_data;

    int failed = check_disks(redesign, error);
    if (!failed)
        failed = asked->replaced ? check_remaining(redesign, error) : settle_losses(redesign, is_allowed, error);
    if (!failed && record_may_have_data(session->record))
        failed = successors_check_left(session, redesign->blueprint.spec, redesign->update.replaced,
                                       is_allowed || asked->reason == FOR_ROLL_BACK, error);
    if (!failed && heals_all(redesign, is_allowed))
        failed = redesign_abandoned(redesign, error);
    if (failed)
        return failed;

    failed = FIRST_FAILURE(check_successors(redesign, is_allowed, error), check_change(redesign, is_allowed, error),
                           check_leaving(redesign, is_allowed, error), check_copies(redesign, is_allowed, error));
    if (!failed && runs)
        failed = check_joining(redesign, error);
    return failed;
}

/* {node: true} of those whose data the checks have found at risk. New reference. */
static json_object *find_nodes_at_risk(const struct redesign *redesign)
{
    json_object *const findings[] = { redesign->update.losses, redesign->losses, redesign->risk.losses,
                                      json_get(redesign->blueprint.check, "data_loss") };
    AUTO_JSON json_object *nodes = json_object_new_object();
    json_each_string(redesign->lost, node)
        json_set_bool(nodes, node, true);
    for (size_t i = 0; i < ARRAY_COUNT(findings); i++)
        json_each(findings[i], loss)
            json_set_bool(nodes, json_get_string_or(loss, "node", ""), true);
    return STEAL(nodes);
}

void redesign_warn_of_risks(const struct redesign *redesign)
{
    AUTO_JSON json_object *nodes = find_nodes_at_risk(redesign);
    if (json_first_entry(nodes))
        inventory_warn_of_deletion(redesign->session, nodes);
}

int redesign_check_protection(const struct redesign *redesign, memories_error **error)
{
    AUTO_JSON json_object *nodes = find_nodes_at_risk(redesign);
    if (nodes && !json_first_entry(nodes))
        return 0;

    AUTO_JSON json_object *names = json_keys(nodes);
    AUTO_FREE char *list = names ? json_join(names, NULL, ", ", 3) : NULL;
    AUTO_FREE char *what = list ? text_format("the loss of data on %s", list) : NULL;
    return what ? protection_refuse(redesign->session, what, error) : error_no_memory(error);
}

/* A plan shows what an update does with MEMORIES_ALLOW_DATA_LOSS. */
static int check_planned_successors(struct redesign *redesign, json_object *present, memories_error **error)
{
    const struct blueprint *blueprint = &redesign->blueprint;
    AUTO_JSON json_object *losses =
        replacement_losses_of(redesign->session, blueprint->spec, blueprint->resources, present, error);
    AUTO_JSON json_object *emptied = json_names(losses, "node");
    if (!losses || !emptied)
        return losses ? error_no_memory(error) : MEMORIES_FAILED;

    const struct succession succession = { .blueprint = &redesign->blueprint, .emptied = emptied };
    return FIRST_FAILURE(check_machines(redesign, error),
                         preflight_check_data(redesign->session, &succession, true, error));
}

int redesign_check_plan(struct redesign *redesign, json_object *present, memories_error **error)
{
    return FIRST_FAILURE(check_disks(redesign, error), check_planned_successors(redesign, present, error),
                         check_change(redesign, true, error));
}
