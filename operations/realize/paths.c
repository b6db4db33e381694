/* paths.c - the steps from what exists to each goal, in their order, see paths.h */
#include "operations/realize/paths.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/hooks.h"
#include "operations/backup/restore.h"
#include "operations/blueprint/omitted_parts.h"
#include "operations/converge/converge.h"
#include "operations/converge/older_state.h"
#include "operations/converge/run.h"
#include "operations/converge/traffic.h"
#include "operations/realize/action.h"
#include "operations/realize/create.h"
#include "operations/realize/deletion.h"
#include "operations/realize/leaving.h"
#include "operations/realize/orphans.h"
#include "operations/realize/prepare.h"
#include "operations/realize/realize.h"
#include "operations/realize/restarts.h"
#include "operations/realize/retire.h"
#include "operations/realize/revive.h"
#include "operations/realize/settle.h"
#include "operations/realize/ship.h"
#include "operations/realize/switching.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"
#include "operations/session/secrets.h"
#include "operations/session/versions.h"
#include "operations/shared/shared.h"
#include "operations/transfer/transfer.h"
#include "operations/uses/uses.h"

static int fetch_bundles(struct session *session, memories_error **error)
{
    return shared_fetch_bundles(session->context, record_config(session->record), error);
}

static int drain_archive(struct session *session, memories_error **error)
{
    archiver_drain(session);
    return 0;
}

static int warn_of_omissions(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (omitted_parts_check_record(session->provider, session->record, &problem))
        session_printf(session, MEMORIES_EVENT_WARNING, "stop", "%s in order to start again",
                       memories_error_message(problem));
    return 0;
}

/* The next start restarts all nodes. */
static int drop_restart(struct session *session, memories_error **error)
{
    return pending_restarts_nodes(session->record) ? session_set_pending(session, PENDING_RESTART, NULL, error) : 0;
}

const struct step path_to_running[] = {
    /* Prepare. Nothing changes at the provider yet. */
    { action_drop_if_moot, ALWAYS, .after = { NULL } },
    { ship_foresee, IF_WAITING, .after = { NULL } },
    { versions_note_design, ALWAYS, .after = { NULL } },
    { fetch_bundles, ALWAYS, .after = { NULL } },
    { session_prepare_secrets, ALWAYS, .after = { NULL } },
    { older_state_guard, ALWAYS, .after = { session_prepare_secrets } },
    { uses_note_announced, ALWAYS, .after = { NULL } },
    { leaving_find, ALWAYS, .after = { older_state_guard, uses_note_announced } },

    /* End early, at once or after finishing an interrupted batch. Both steps read pass.has_leaving. */
    { settle_if_rolling, IF_NOT_WAITING | IF_START, .after = { leaving_find, session_prepare_secrets } },
    { settle_after_batch, IF_NOT_WAITING | ELSE_SWITCH_ON,
      .after = { leaving_find, session_prepare_secrets, versions_note_design, fetch_bundles } },

    /* Before nodes restart, while the previous version serves: build, and let open requests finish. */
    { prepare_builds, IF_WAITING,
      .after = { ship_foresee, versions_note_design, fetch_bundles, session_prepare_secrets } },
    { prepare_only_node, IF_WAITING, .after = { prepare_builds } },

    /* Change the machines. Older versions are locked out first. The engine deletes what is not wanted, so leaving nodes
     * are released before it runs. Addresses go into the design and the certificates of new nodes, and a
     * replaced node gives up its address first. */
    { leaving_release, ELSE_SWITCH_ON, .after = { leaving_find, session_prepare_secrets, versions_note_design } },
    { reservation_make, ELSE_SWITCH_ON, .after = { session_prepare_secrets, leaving_release } },
    { create_before_revoking, ELSE_SWITCH_ON,
      .after = { leaving_release, reservation_make, fetch_bundles, prepare_only_node } },
    { create_all, ELSE_SWITCH_ON, .after = { create_before_revoking } },

    /* Give the programs what they need: access from the nodes' addresses, disk space, data and files. A program may
     * have failed for lack of space, and a release command needs its database. */
    { uses_enter, ALWAYS, .after = { create_all } },
    { growth_finish, IF_WAITING, .after = { create_all } },
    { session_revive, IF_WAITING | IF_HEAL, .after = { growth_finish } },
    { session_revive_others, IF_WAITING, .after = { create_all } },
    { restore_fill, ALWAYS, .after = { create_all } },
    { ship_all, IF_WAITING, .after = { ship_foresee, uses_enter, growth_finish, session_revive, restore_fill } },
    { archiver_note_release, IF_WAITING, .after = { ship_all } },
    { restarts_take_turns, IF_WAITING, .after = { ship_all } },
    { session_certify_gateways, ALWAYS, .after = { create_all } },

    /* Wait until the deployment works. The topology gets pass.shipped, and ship_late reads command.converged. */
    { session_converge, IF_WAITING, .after = { ship_all, restarts_take_turns, session_certify_gateways } },
    { ship_late, IF_WAITING, .after = { session_converge } },
    { traffic_await, IF_WAITING, .after = { ship_late, session_revive_others } },
    { hooks_catch_up, IF_WAITING, .after = { session_converge } },
    { transfer_recount, IF_WAITING, .after = { traffic_await } },
    { archiver_supply, IF_WAITING, .after = { archiver_note_release, session_converge } },

    /* Discard what a rollback would need: previous data, keys, tokens and access. */
    { restore_end, ALWAYS, .after = { traffic_await, hooks_catch_up, transfer_recount, archiver_supply } },
    { renew_finish_rotation, IF_WAITING, .after = { ship_late } },
    { session_drop_revoked_tokens, IF_WAITING, .after = { ship_late } },
    { settle_note_working, IF_WAITING, .after = { restore_end, renew_finish_rotation } },
    { retire_shipments, IF_WAITING, .after = { settle_note_working } },
    { uses_leave, IF_WAITING, .after = { settle_note_working } },

    /* Finish other work, whose failure must not roll back an update. */
    { uses_warn_of_users, ALWAYS, .after = { create_all } },
    { older_state_confirm, IF_WAITING, .after = { settle_note_working } },
    { action_catch_up, IF_WAITING, .after = { action_drop_if_moot, settle_note_working, older_state_confirm } },
    { orphans_remove, ALWAYS, .after = { settle_note_working } },
    { orphans_stop_former, IF_WAITING, .after = { settle_note_working } },
    { kept_warn, ALWAYS, .after = { create_all } },

    /* Release the lease, without which no step runs. */
    { settle_unchecked, IF_NOT_WAITING,
      .after = { settle_if_rolling, settle_after_batch, uses_warn_of_users, orphans_remove, kept_warn } },
    { settle_running, IF_WAITING,
      .after = { session_drop_revoked_tokens, retire_shipments, uses_leave, uses_warn_of_users, action_catch_up,
                 orphans_remove, orphans_stop_former, kept_warn } },
    { 0 },
};

const struct step path_to_shipped[] = {
    { fetch_bundles, ALWAYS, .after = { NULL } },
    { session_prepare_secrets, ALWAYS, .after = { NULL } },
    { older_state_guard, ALWAYS, .after = { session_prepare_secrets } },
    { ship_all, ALWAYS, .after = { fetch_bundles, older_state_guard } },
    { 0 },
};

const struct step path_to_stopped[] = {
    /* A dropped action must not come back after a failed stop. The archive needs running nodes. */
    { action_drop_if_moot, ALWAYS, .after = { NULL } },
    { uses_warn_of_users, ALWAYS, .after = { NULL } },
    { warn_of_omissions, ALWAYS, .after = { NULL } },
    { drain_archive, IF_WAITING, .after = { NULL } },
    { traffic_wind_down, IF_WAITING, .after = { action_drop_if_moot, uses_warn_of_users, warn_of_omissions } },
    { switch_off_all, ALWAYS, .after = { traffic_wind_down, drain_archive } },

    /* A cloud reassigns the addresses of stopped nodes, so they lose their access. Replaced machines stop too. */
    { uses_enter, ALWAYS, .after = { switch_off_all } },
    { drop_restart, ALWAYS, .after = { switch_off_all } },
    { session_drop_revoked_tokens, ALWAYS, .after = { switch_off_all } },
    { orphans_stop_former, ALWAYS, .after = { switch_off_all } },

    { settle_stopped, ALWAYS, .after = { uses_enter, drop_restart, session_drop_revoked_tokens, orphans_stop_former } },
    { 0 },
};

const struct step path_to_deleted[] = {
    { action_drop_if_moot, ALWAYS, .after = { NULL } },
    { uses_warn_of_users, ALWAYS, .after = { NULL } },
    { deletion_remove_resources, ALWAYS, .after = { action_drop_if_moot, uses_warn_of_users } },

    /* The record goes last, so that a failed deletion can be resumed. */
    { uses_leave, ALWAYS, .after = { deletion_remove_resources } },
    { deletion_remove_record, ALWAYS, .after = { uses_leave } },
    { 0 },
};
