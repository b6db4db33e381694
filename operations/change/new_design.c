/* new_design.c - designs an update of a deployment, see new_design.h */
#include "operations/change/new_design.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "operations/blueprint/kept.h"
#include "operations/blueprint/rebuild.h"
#include "operations/change/last_good.h"
#include "operations/change/membership.h"
#include "operations/change/named_addresses.h"
#include "operations/config/config.h"
#include "operations/converge/copies.h"
#include "operations/data/data_disks.h"
#include "operations/realize/release.h"
#include "operations/session/recording.h"
#include "operations/shared/shared.h"
#include "operations/team/sharing.h"
#include "operations/uses/uses.h"

size_t redesign_count_nodes(json_object *choices)
{
    json_object *nodes = choice_nodes(choices);
    return nodes ? (size_t)json_object_object_length(nodes) : 0;
}

size_t redesign_count_staying(json_object *before, json_object *after)
{
    size_t count = 0;
    json_each_member(choice_nodes(after), name, choice)
        count += json_object_object_get_ex(choice_nodes(before), name, NULL);
    return count;
}

/* A topology that can't release nodes can't take in others either. */
static int check_nodes(struct session *session, json_object *before, json_object *after, memories_error **error)
{
    if (redesign_count_nodes(before) == redesign_count_nodes(after) &&
        redesign_count_staying(before, after) == redesign_count_nodes(after))
        return 0;
    if (!session->topology->ops.topology.release) {
        error_set(error, MEMORIES_UNSUPPORTED, "the new configuration has a different set of nodes than %s",
                  session->id);
        error_hint(error,
                   "topology %s only changes existing nodes in place; deploy the new configuration as a "
                   "separate deployment instead",
                   session->topology->name);
        return MEMORIES_UNSUPPORTED;
    }
    return session_require_running(session, error);
}

/* ---- The new design ---- */

void redesign_clear(struct redesign *redesign)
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

bool redesign_is_new(const struct redesign *redesign)
{
    return reasons[redesign->update.reason].has_new_config && !redesign->session->options.keeps_design;
}

/* Other work, and the rollback of a failed update, leaves the kept addresses as they were. */
static bool releases_addresses(const struct redesign *redesign)
{
    return redesign_is_new(redesign) && is_asked_config(&redesign->update);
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
    blueprint->is_new_config = redesign_is_new(redesign) && !update->former_spec;
    blueprint->preserved = redesign_is_new(redesign) ? NULL : session->record;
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
        failed = FIRST_FAILURE(uses_read(blueprint, session->context, session->name, &config, error),
                               uses_postpone_route(session, blueprint, error));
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
int redesign_with_members(struct redesign *redesign, memories_error **error)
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

int redesign_abandoned(struct redesign *redesign, memories_error **error)
{
    json_replace(&redesign->membership, json_object_new_object());
    if (!redesign->membership)
        return error_no_memory(error);
    redesign->is_abandoned = true;
    redesign->update.force_new_cluster = NULL;
    redesign->revokes = old_keys_can_be_revoked(redesign->session);
    return design(redesign, record_choices(redesign->session->record), NULL, error);
}
