/* redesign.c - puts a checked design on record, or shows it as a plan, see redesign.h */
#include "operations/change/redesign.h"

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/blueprint/certificates.h"
#include "operations/blueprint/login_plan.h"
#include "operations/change/last_good.h"
#include "operations/change/named_addresses.h"
#include "operations/change/new_design.h"
#include "operations/change/redesign_checks.h"
#include "operations/change/successors.h"
#include "operations/converge/admit.h"
#include "operations/converge/older_state.h"
#include "operations/converge/replacement.h"
#include "operations/pki/login_key.h"
#include "operations/preview/plan_details.h"
#include "operations/realize/realize.h"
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

/* ---- The record ---- */

/* When nodes were last added and removed: scaling by load waits some time after that, whoever did it. */
static json_object *scaled_after(json_object *record, const struct blueprint *blueprint)
{
    size_t before = redesign_count_nodes(record_choices(record)), after = redesign_count_nodes(blueprint->choices);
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
           pending_put(changes, record, PENDING_MIGRATION, json_ref(pending_get(record, PENDING_MIGRATION))) ||
           pending_put(changes, record, PENDING_REFERENCES, json_ref(pending_get(record, PENDING_REFERENCES))) ||
           pending_put(changes, record, PENDING_RESTORING, json_ref(pending_get(record, PENDING_RESTORING))) ||
           pending_put(changes, record, PENDING_UNCHECKED, json_ref(redesign->unchecked)) ||
           pending_put(changes, record, PENDING_REPLACING, json_ref(update->replaced)) ||
           pending_put(changes, record, PENDING_FORGETTING, json_ref(redesign->session->options.forgetting)) ||
           pending_put(changes, record, PENDING_SURVIVOR, json_ref(survivor)) ||
           (update->restoring && (pending_put(changes, record, PENDING_RESTORING, json_ref(update->restoring)) ||
                                  record_set_goal(changes, "running"))) ||
           session_put_sources(redesign->session, changes) || set_values_put(update->set_values, changes, record);
}

static int add_software(const struct redesign *redesign, json_object *changes)
{
    const struct session *session = redesign->session;
    json_object *record = session->record;
    if (redesign_is_new(redesign))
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
    enum secrets_renewal renewal = redesign_is_new(redesign) ? RENEW_WIDE : RENEW_NOTHING;
    bool renewed;
    return FIRST_FAILURE(session_issue_certificates(session, blueprint->spec, blueprint->choices, renewal, error),
                         certificates_date(session->provider, session->secrets, blueprint->resources, &renewed, error));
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

/* ---- The whole ---- */

/* The nodes are asked about the change, so they need valid certificates and have to admit this machine. */
static int design_with_access(struct redesign *redesign, bool runs, memories_error **error)
{
    struct session *session = redesign->session;
    if (!runs)
        return redesign_with_members(redesign, error);

    return FIRST_FAILURE(session_refuse_lost_secrets(session, error), renew_if_expired(session, error),
                         redesign_with_members(redesign, error), session_admit(session, &redesign->blueprint, error));
}

static int refuse_during_restore(const struct session *session, const struct update *update, memories_error **error)
{
    bool replaces_nodes = update->reason == FOR_HEAL && (update->replaced || json_first_entry(update->rebuilt));
    if (replaces_nodes && (restore_can_fill_new_nodes(session) || record_has_proven_restore(session->record)))
        return 0;
    return restore_refuse_pending(session, error);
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
                      design_with_access(&redesign, runs, error), redesign_check_safety(&redesign, update, runs, error),
                      redesign_check_protection(&redesign, error));
    redesign_warn_of_risks(&redesign);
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

static char *plan_text(struct session *session, const struct update *update, const struct blueprint *blueprint,
                       json_object *recorded, memories_error **error)
{
    if (update->set_values && json_add_all(blueprint->notes, update->set_values->notes))
        return error_null(error);
    return session_plan_text(session, blueprint, recorded, error);
}

static char *full_plan_text(struct session *session, const struct update *update, memories_error **error)
{
    struct redesign redesign = { .session = session, .update = *update };
    AUTO_JSON json_object *present = session_refresh(session, error);
    int failed = FIRST_FAILURE(present ? redesign_with_members(&redesign, error) : MEMORIES_FAILED,
                               redesign_check_plan(&redesign, present, error));
    if (!failed && redesign.revokes)
        failed = certificates_expect_revocation(redesign.blueprint.resources, error);
    if (!failed && replaces_login_key(&redesign))
        failed = certificates_expect_login_key(redesign.blueprint.resources, error);
    if (!failed)
        failed = named_addresses_note(session, &redesign.blueprint, error);
    char *text = failed ? NULL : plan_text(session, update, &redesign.blueprint, present, error);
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
    return recorded ? plan_text(session, update, &blueprint, recorded, error) : NULL;
}
