/* redesign.c - another configuration designed for a deployment that exists, see redesign.h */
#include "operations/change/redesign.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/blueprint/certificates.h"
#include "operations/blueprint/kept.h"
#include "operations/blueprint/login_plan.h"
#include "operations/blueprint/rebuild.h"
#include "operations/change/last_good.h"
#include "operations/change/membership.h"
#include "operations/change/named_addresses.h"
#include "operations/change/successors.h"
#include "operations/config/config.h"
#include "operations/converge/admit.h"
#include "operations/converge/copies.h"
#include "operations/converge/older_state.h"
#include "operations/converge/preflight.h"
#include "operations/converge/replacement.h"
#include "operations/converge/watch.h"
#include "operations/data/data_disks.h"
#include "operations/data/inventory_report.h"
#include "operations/pki/login_key.h"
#include "operations/preview/plan_details.h"
#include "operations/realize/realize.h"
#include "operations/realize/release.h"
#include "operations/record/software.h"
#include "operations/session/events.h"
#include "operations/session/lineages.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"
#include "operations/session/versions.h"
#include "operations/shared/shared.h"
#include "operations/status/outside_changes.h"
#include "operations/team/sharing.h"
#include "operations/uses/uses.h"

static size_t node_count(json_object *choices)
{
    json_object *nodes = choice_nodes(choices);
    return nodes ? (size_t)json_object_object_length(nodes) : 0;
}

/* How many nodes both choices have. */
static size_t count_staying(json_object *before, json_object *after)
{
    size_t count = 0;
    json_each_member(choice_nodes(after), name, choice)
        count += json_object_object_get_ex(choice_nodes(before), name, NULL);
    return count;
}

/* A topology that can't release nodes can't take in others either. */
static int check_nodes(struct session *session, json_object *before, json_object *after, memories_error **error)
{
    if (node_count(before) == node_count(after) && count_staying(before, after) == node_count(after))
        return 0;
    if (!session->topology->ops.topology.release) {
        error_set(error, MEMORIES_UNSUPPORTED, "the new configuration has other nodes than %s", session->id);
        error_hint(error, "topology %s changes nodes in place; deploy the new configuration beside it instead",
                   session->topology->name);
        return MEMORIES_UNSUPPORTED;
    }
    return session_require_running(session, error);
}

/* ---- The new design ---- */

/* What an update makes of a deployment, before it is on record. */
struct redesign {
    struct session *session;
    struct update update;
    struct blueprint blueprint;
    json_object *unchecked;  /* the next PENDING_UNCHECKED, or NULL */
    json_object *membership; /* of the record, afterwards */
    json_object *lost;       /* names of nodes that are replaced and lose their data, or NULL */
    json_object *losses;     /* [{"node", "reason"}]: what the topology says is lost with the nodes that leave */
    json_object *listed;     /* names of the nodes that the topology counts as members now, or NULL */
    json_object *kept;       /* the addresses that DNS still names (operations/blueprint/kept.h), or NULL */
    json_object *repaired;   /* {key: [input]} of the update's drift, or NULL */
    struct copies_risk risk;
    bool is_abandoned; /* all nodes are replaced and lose their data */
    bool revokes;      /* nodes leave, and their certificates can be revoked */
};

static void redesign_clear(struct redesign *redesign)
{
    blueprint_clear(&redesign->blueprint);
    json_object_put(redesign->membership);
    json_object_put(redesign->unchecked);
    json_object_put(redesign->lost);
    json_object_put(redesign->listed);
    json_object_put(redesign->losses);
    json_object_put(redesign->kept);
    json_object_put(redesign->repaired);
    copies_risk_clear(&redesign->risk);
}

static bool is_asked_config(const struct update *update)
{
    return reasons[update->reason].has_new_config && !update->failure;
}

/* Whether the installed versions design the whole deployment, and not only what the command is about. */
static bool is_new_design(const struct redesign *redesign)
{
    return reasons[redesign->update.reason].has_new_config && !redesign->session->options.keeps_design;
}

/* Other work, and the rollback of a failed update, leaves the kept addresses as they were. */
static bool releases_addresses(const struct redesign *redesign)
{
    return is_new_design(redesign) && is_asked_config(&redesign->update);
}

/* membership: what the topology is told of the nodes' past. */
static int plan(const struct redesign *redesign, json_object *membership, struct blueprint *blueprint,
                memories_error **error)
{
    struct session *session = redesign->session;
    const struct update *update = &redesign->update;
    memories_config config = { .file = (char *)update->file, .config = update->config, .secrets = update->secrets };
    blueprint->secrets = json_ref(update->former_secrets ? update->former_secrets : record_secrets(session->record));
    blueprint->reason = session->options.keeps_design ? "rotate" : reasons[update->reason].word;
    /* A configuration that an earlier version has kept without its spec is designed like a new one. */
    blueprint->is_new_config = is_new_design(redesign) && !update->former_spec;
    blueprint->preserved = is_new_design(redesign) ? NULL : session->record;
    blueprint->present = record_spec(session->record);
    blueprint->present_config = reasons[update->reason].has_new_config ? record_config(session->record) : NULL;
    blueprint->revokes = redesign->revokes;
    blueprint->replaced = update->replaced;
    blueprint->renewed = update->renewed;
    blueprint->repaired = redesign->repaired;
    blueprint->given_up = update->forgets ? update->replaced : NULL;
    blueprint->earlier = json_ref(update->former_spec ? update->former_spec : record_spec(session->record));
    blueprint->kept =
        redesign->kept || releases_addresses(redesign) ? redesign->kept : json_get(blueprint->earlier, KEPT);

    int failed = FIRST_FAILURE(last_good_proven_choices(session, update, &blueprint->proven, error),
                               shared_fetch_bundles(session->context, update->config, error),
                               blueprint_begin(session->context, session->topology, session->provider,
                                               &session->environment, &config, membership, blueprint, error));
    if (!failed && (blueprint->is_new_config || is_asked_config(update))) /* an old release has old passwords */
        failed = uses_read(blueprint, session->context, session->name, &config, error);
    if (!failed)
        failed = blueprint_plan_request(&session->environment, &config, blueprint, error);
    if (!failed && update->is_rebuild)
        failed = rebuild_check(blueprint->spec, session->id, error);
    return failed;
}

static bool has_same(json_object *node, json_object *other, const char *path)
{
    const char *name;
    json_object *mine = effect_holder_of(node, path, &name), *others = effect_holder_of(other, path, &name);
    return json_equal(json_get(mine, name), json_get(others, name));
}

static bool asks_same_sizes(json_object *node, json_object *other)
{
    return has_same(node, other, "hardware.storage.root_volume.size") &&
           has_same(node, other, "hardware.storage.data_volume.size") &&
           has_same(node, other, "machine.storage.size") && has_same(node, other, "machine.storage_size");
}

/* {name: true} of the nodes whose disks are to be as the design says, even if that is smaller: those that begin without
 * data, and those for which this very update asks for other sizes. New reference; NULL: no memory. */
static json_object *find_resized(const struct redesign *redesign)
{
    const struct update *update = &redesign->update;
    AUTO_JSON json_object *names = json_name_set(update->replaced, NULL);
    AUTO_JSON json_object *former = json_index(record_nodes(redesign->session->record), "name");
    json_object *nodes = json_get_array(redesign->blueprint.spec, "nodes");
    for (size_t i = 0; redesign->blueprint.is_new_config && update->reason == FOR_UPDATE && i < json_count(nodes);
         i++) {
        json_object *node = json_at(nodes, i), *before = json_get(former, json_get_string(node, "name"));
        if (!asks_same_sizes(node, before) && json_set_bool(names, json_get_string(node, "name"), true))
            return NULL;
    }
    return former ? STEAL(names) : NULL;
}

/* choices: what the provider has chosen before, and keeps. */
static int design_once(struct redesign *redesign, json_object *choices, json_object *membership, memories_error **error)
{
    struct session *session = redesign->session;
    blueprint_clear(&redesign->blueprint);
    int failed = FIRST_FAILURE(plan(redesign, membership, &redesign->blueprint, error),
                               sharing_put_machine(session, &redesign->blueprint, error),
                               blueprint_lower(session->provider, session->instance, &session->environment, choices,
                                               &redesign->blueprint, error));
    if (failed)
        return failed;
    AUTO_JSON json_object *resized = find_resized(redesign);
    return resized ? data_disks_keep_sizes(session, &redesign->blueprint, resized, error) : error_no_memory(error);
}

/* What gives up an address that DNS names is designed again, so that it keeps it. */
static int design(struct redesign *redesign, json_object *choices, json_object *membership, memories_error **error)
{
    struct session *session = redesign->session;
    bool is_to_judge = !redesign->kept && (releases_addresses(redesign) || redesign->update.reason == FOR_SCALE);
    int failed = design_once(redesign, choices, membership, error);
    if (!failed && is_to_judge)
        failed = named_addresses_judge(session, &redesign->blueprint, &redesign->kept, error);
    if (!failed && is_to_judge && redesign->kept)
        failed = design_once(redesign, choices, membership, error);
    return failed;
}

/* The membership after the update, as far as the topology alone tells, which may also refuse it. New reference. */
static json_object *expect_membership(struct redesign *redesign, json_object *choices, memories_error **error)
{
    AUTO_BLUEPRINT struct blueprint blueprint = { 0 };
    int failed = plan(redesign, record_membership(redesign->session->record), &blueprint, error);
    AUTO_JSON json_object *names = json_name_set(json_get(blueprint.spec, "nodes"), "name");
    json_object_put(STEAL(redesign->listed));
    if (failed || member_list_ask(redesign->session, &redesign->update, blueprint.spec, &redesign->listed, error))
        return NULL;
    json_object *membership =
        names ? membership_after(redesign->session, &redesign->update, choices, names, redesign->listed) : NULL;
    return membership ? membership : error_null(error);
}

/* The topology has to know which nodes join the others, and this depends on the nodes that the provider chooses for. So
 * the membership is expected first, and the provider asked once; only when it has chosen for other nodes than expected,
 * it is asked again. */
static int design_with_members(struct redesign *redesign, memories_error **error)
{
    struct session *session = redesign->session;
    json_object *before = record_membership(session->record);
    AUTO_JSON json_object *choices = membership_choices(session, error);
    AUTO_JSON json_object *expected = choices ? expect_membership(redesign, choices, error) : NULL;
    if (!expected)
        return MEMORIES_FAILED;
    bool has_leaving = json_get_object(expected, "going") || json_count(redesign->update.replaced);
    redesign->revokes = has_leaving && old_keys_can_be_revoked(session);
    /* As long as no node has joined, the topology is asked as for the first deployment. */
    json_object *designed_with = membership_has_same_joined(expected, before) ? before : expected;
    int failed = design(redesign, choices, designed_with, error);
    if (!failed)
        failed = check_nodes(session, record_choices(session->record), redesign->blueprint.choices, error);
    if (failed)
        return failed;
    json_replace(&redesign->membership, membership_after(session, &redesign->update, choices,
                                                         choice_nodes(redesign->blueprint.choices), redesign->listed));
    if (!redesign->membership)
        return error_no_memory(error);
    return membership_has_same_joined(redesign->membership, designed_with)
               ? 0
               : design(redesign, choices, redesign->membership, error);
}

/* ---- Data that an update loses ---- */

/* All nodes lose their data, so they begin like those of a first deployment. */
static int design_abandoned(struct redesign *redesign, memories_error **error)
{
    json_replace(&redesign->membership, json_object_new_object());
    if (!redesign->membership)
        return error_no_memory(error);
    redesign->is_abandoned = true;
    redesign->update.force_new_cluster = NULL;
    redesign->revokes = old_keys_can_be_revoked(redesign->session);
    return design(redesign, record_choices(redesign->session->record), NULL, error);
}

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
    size_t staying = count_staying(record_choices(session->record), blueprint->choices);
    return staying == json_count(redesign->lost) ? design_abandoned(redesign, error)
                                                 : design_with_members(redesign, error);
}

/* ---- The record ---- */

/* When nodes were last added and removed: scaling by load waits some time after that, whoever did it. */
static json_object *scaled_after(json_object *record, const struct blueprint *blueprint)
{
    size_t before = node_count(record_choices(record)), after = node_count(blueprint->choices);
    json_object *scaled = record_scaled(record);
    int64_t now = clock_now_ms();
    return json_build(JSON_INT("up_ms", after > before ? now : json_get_int(scaled, "up_ms", 0)),
                      JSON_INT("down_ms", after < before ? now : json_get_int(scaled, "down_ms", 0)));
}

static json_object *changes_of(const struct redesign *redesign)
{
    const struct session *session = redesign->session;
    const struct update *update = &redesign->update;
    const struct blueprint *blueprint = &redesign->blueprint;
    AUTO_JSON json_object *changes = json_object_new_object();
    json_object *scaled = scaled_after(session->record, blueprint);
    if (record_set_membership(changes, json_ref(redesign->membership)) || record_set_scaled(changes, scaled) ||
        !scaled || record_set_config(changes, json_ref(update->config)) || blueprint_put(blueprint, changes) ||
        record_set_generation(changes, record_generation(session->record) + 1) ||
        record_set_status(changes, reasons[update->reason].status))
        return NULL;
    return STEAL(changes);
}

static int add_pending(const struct redesign *redesign, json_object *changes)
{
    const struct update *update = &redesign->update;
    json_object *record = redesign->session->record;
    AUTO_JSON json_object *survivor =
        update->force_new_cluster ? json_object_new_string(update->force_new_cluster) : NULL;
    AUTO_JSON json_object *yes = json_object_new_boolean(true);
    return !yes || (update->force_new_cluster && !survivor) ||
           (redesign->is_abandoned ? pending_put(changes, record, PENDING_ABANDONED, json_ref(yes))
                                   : pending_carry_over(changes, record)) ||
           pending_put(changes, record, PENDING_ACTION, json_ref(pending_get(record, PENDING_ACTION))) ||
           pending_put(changes, record, PENDING_REFERENCES, json_ref(pending_get(record, PENDING_REFERENCES))) ||
           pending_put(changes, record, PENDING_RESTORING, json_ref(pending_get(record, PENDING_RESTORING))) ||
           pending_put(changes, record, PENDING_UNCHECKED, json_ref(redesign->unchecked)) ||
           pending_put(changes, record, PENDING_REPLACING, json_ref(update->replaced)) ||
           pending_put(changes, record, PENDING_FORGETTING, json_ref(redesign->session->options.forgetting)) ||
           pending_put(changes, record, PENDING_SURVIVOR, json_ref(survivor)) ||
           (update->restoring && (pending_put(changes, record, PENDING_RESTORING, json_ref(update->restoring)) ||
                                  record_set_goal(changes, "running"))) ||
           session_put_sources(redesign->session, changes);
}

static int add_software(const struct redesign *redesign, json_object *changes)
{
    const struct session *session = redesign->session;
    json_object *record = session->record;
    if (is_new_design(redesign))
        return software_put(changes, record, session->topology, session->provider);
    return pending_put(changes, record, PENDING_SOFTWARE, json_ref(pending_get(record, PENDING_SOFTWARE)));
}

static int put_on_record(struct redesign *redesign, memories_error **error)
{
    struct session *session = redesign->session;
    AUTO_JSON json_object *changes = changes_of(redesign);
    if (!changes || add_pending(redesign, changes) || add_software(redesign, changes))
        return error_no_memory(error);
    if (reasons[redesign->update.reason].has_new_config && archiver_cancel_takeover(changes, session->record))
        return error_no_memory(error);
    if (archiver_put_takeover(changes, session->record, redesign->update.takeover, error) ||
        successors_put(session, redesign->update.rebuilt, redesign->update.adopted, changes, error))
        return MEMORIES_FAILED;
    session_say_new_notes(session, redesign->blueprint.notes);
    if (reasons[redesign->update.reason].has_new_config)
        plan_details_say(session, &redesign->blueprint);
    update_check_say(session, redesign->blueprint.check);
    replacement_say(session, redesign->update.losses);
    replacement_say(session, redesign->losses);
    int failed = FIRST_FAILURE(lineages_give_up(session, redesign->risk.given_up, error),
                               last_good_replace(session, &redesign->update, &redesign->blueprint, changes, error));
    if (failed)
        return failed;
    archiver_withdraw(session, redesign->blueprint.spec);
    return session_update(session, STEAL(changes), error);
}

/* Another key restarts the nodes, which only an update may do. */
static bool replaces_login_key(const struct redesign *redesign)
{
    return redesign->blueprint.is_new_config && login_is_planned(redesign->blueprint.spec) &&
           login_key_is_lost(redesign->session->secrets);
}

static int replace_login_key(struct session *session, memories_error **error)
{
    return FIRST_FAILURE(login_key_replace(session->secrets, error), shared_save_secrets(session->store, error));
}

/* This comes before the record: what is on record must not need certificates that can't be made. */
static int prepare_certificates(struct redesign *redesign, memories_error **error)
{
    struct session *session = redesign->session;
    const struct blueprint *blueprint = &redesign->blueprint;
    enum secrets_renewal renewal = is_new_design(redesign) ? RENEW_WIDE : RENEW_NOTHING;
    bool renewed;
    return FIRST_FAILURE(session_issue_certificates(session, blueprint->spec, blueprint->choices, renewal, error),
                         certificates_date(session->provider, session->secrets, blueprint->resources, &renewed, error));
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
    const char *rescue = update->forgets && !update->force_new_cluster
                             ? "if the node may come back, wait for it; if not, see that you have a backup"
                             : NULL;
    failed = copies_require_consent(redesign->losses, rescue, error);
    return failed ? failed : copies_require_consent(update->losses, rescue, error);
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

/* The nodes are asked about the change, so they need valid certificates and have to admit this machine. */
static int design_with_access(struct redesign *redesign, bool runs, memories_error **error)
{
    struct session *session = redesign->session;
    if (!runs)
        return design_with_members(redesign, error);

    return FIRST_FAILURE(session_refuse_lost_secrets(session, error), renew_if_expired(session, error),
                         design_with_members(redesign, error), session_admit(session, &redesign->blueprint, error));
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

    failed = redesign->is_abandoned ? design_abandoned(redesign, error) : design_with_members(redesign, error);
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

/* asked: the update as the caller has given it. */
static int check_safety(struct redesign *redesign, const struct update *asked, bool runs, memories_error **error)
{
    struct session *session = redesign->session;
    bool is_allowed = session->options.may_lose_data;

    int failed = check_disks(redesign, error);
    if (!failed && !asked->replaced)
        failed = settle_losses(redesign, is_allowed, error);
    if (!failed && record_has_worked(session->record))
        failed = successors_check_left(session, redesign->blueprint.spec, redesign->update.replaced,
                                       is_allowed || asked->reason == FOR_ROLL_BACK, error);
    if (!failed && heals_all(redesign, is_allowed))
        failed = design_abandoned(redesign, error);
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

/* Names the backups of these data, whether or not their loss is allowed. */
static void warn_of_risks(const struct redesign *redesign)
{
    AUTO_JSON json_object *nodes = find_nodes_at_risk(redesign);
    if (json_first_entry(nodes))
        inventory_warn_of_deletion(redesign->session, nodes);
}

/* Without MEMORIES_ALLOW_DATA_LOSS a caller can still consent to a loss, as by naming a node. */
static int check_protection(const struct redesign *redesign, memories_error **error)
{
    AUTO_JSON json_object *nodes = find_nodes_at_risk(redesign);
    if (nodes && !json_first_entry(nodes))
        return 0;

    AUTO_JSON json_object *names = json_keys(nodes);
    AUTO_FREE char *list = names ? json_join(names, NULL, ", ", 3) : NULL;
    AUTO_FREE char *what = list ? text_format("the loss of data on %s", list) : NULL;
    return what ? protection_refuse(redesign->session, what, error) : error_no_memory(error);
}

static int prepare_keys(struct redesign *redesign, bool runs, memories_error **error)
{
    int failed = 0;
    if (replaces_login_key(redesign))
        failed = replace_login_key(redesign->session, error);
    if (!failed && runs)
        failed = prepare_certificates(redesign, error);
    return failed;
}

static int refuse_during_restore(const struct session *session, const struct update *update, memories_error **error)
{
    bool replaces_nodes = update->reason == FOR_HEAL && (update->replaced || json_first_entry(update->rebuilt));
    return replaces_nodes && restore_can_fill_new_nodes(session) ? 0 : restore_refuse_pending(session, error);
}

int redesign_record(struct session *session, const struct update *update, uint32_t flags, memories_error **error)
{
    struct redesign redesign = { .session = session, .update = *update };
    bool runs = record_has_goal(session->record, "running");
    session->options.may_lose_data = flags & MEMORIES_ALLOW_DATA_LOSS;
    session->options.forgetting = update->forgets ? update->replaced : NULL;

    if (update->drift && !(redesign.repaired = outside_changes_inputs(update->drift)))
        return error_no_memory(error);

    int failed =
        FIRST_FAILURE(protection_refuse_consent(session, flags, error), refuse_during_restore(session, update, error),
                      design_with_access(&redesign, runs, error), check_safety(&redesign, update, runs, error),
                      check_protection(&redesign, error));
    warn_of_risks(&redesign);
    if (!failed)
        failed = FIRST_FAILURE(older_state_check(session, flags, &redesign.unchecked, error),
                               prepare_keys(&redesign, runs, error), put_on_record(&redesign, error),
                               outside_changes_undo(session, update->drift, error));
    if (!failed && (flags & MEMORIES_ALLOW_DOWNGRADE))
        failed = versions_accept_downgrade(session, error);

    session->options.forgetting = NULL;
    redesign_clear(&redesign);
    return failed;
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

static char *full_plan_text(struct session *session, const struct update *update, memories_error **error)
{
    struct redesign redesign = { .session = session, .update = *update };
    AUTO_JSON json_object *present = session_refresh(session, error);
    int failed =
        FIRST_FAILURE(present ? design_with_members(&redesign, error) : MEMORIES_FAILED, check_disks(&redesign, error),
                      check_planned_successors(&redesign, present, error), check_change(&redesign, true, error));
    if (!failed && redesign.revokes)
        failed = certificates_expect_revocation(redesign.blueprint.resources, error);
    if (!failed && replaces_login_key(&redesign))
        failed = certificates_expect_login_key(redesign.blueprint.resources, error);
    if (!failed)
        failed = named_addresses_note(session, &redesign.blueprint, error);
    char *text = failed ? NULL : session_plan_text(session, &redesign.blueprint, present, error);
    redesign_clear(&redesign);
    return text;
}

char *redesign_plan_text(struct session *session, const struct update *update, memories_error **error)
{
    AUTO_BLUEPRINT struct blueprint blueprint = { 0 };
    if (care_change_design(session, update, &blueprint, error))
        return NULL;
    if (!blueprint.only_care)
        return full_plan_text(session, update, error);
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    return recorded ? session_plan_text(session, &blueprint, recorded, error) : NULL;
}
