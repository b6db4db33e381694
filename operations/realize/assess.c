/* assess.c - collects the conditions of all parts, see assess.h */
#include "operations/realize/assess.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/true_clock.h"
#include "core/store/resource.h"
#include "operations/archiver/archiver.h"
#include "operations/blueprint/certificates.h"
#include "operations/context/unwell.h"
#include "operations/converge/shipping.h"
#include "operations/data/data_check.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"
#include "operations/session/wait.h"
#include "operations/status/inspect.h"
#include "operations/status/programs.h"
#include "operations/status/report.h"
#include "operations/status/roles.h"
#include "operations/uses/uses.h"

/* A workload can pass its health check before its database accepts connections. */
#define DATABASE_START_MS 30000
#define POLL_MS 500

const char *assess_summary(json_object *status)
{
    if (!status)
        return "unknown";

    const char *word = json_get_string_or(status, "status", "running"); /* a topology need not give one */
    if (text_equals(word, "running"))
        return "running";
    return text_equals(word, "starting") ? "starting" : "degraded";
}

void assess_remember(const struct session *session, const char *word)
{
    if (!word || session->plugins.missing || record_is_leased(session->record))
        return;

    bool is_unwell = !text_equals(word, "running") && record_has_goal(session->record, "running");
    unwell_note(session->context->state_dir, session->id, is_unwell);
}

bool assess_is_due(const struct session *session)
{
    json_object *provider = session->provider->description;
    return json_get_bool(provider, "cheap_read", false) || json_get_bool(provider, "read_probes", false) ||
           unwell_is_noted(session->context->state_dir, session->id);
}

/* ---- The parts ---- */

static int report_certificates(struct session *session, json_object *resources, json_object *status)
{
    if (certificates_report(session->secrets, session->id, resources, status, NULL))
        return MEMORIES_NO_MEMORY;

    json_object *report = json_get(status, "certificates");
    const char *warning = json_get_string(report, "warning");
    if (!warning)
        return report ? verdict_note(status, PART_CERTIFICATE, CONDITION_OK, NULL) : 0;

    /* Where clients need these certificates, the service has already failed its check. */
    bool is_cause = json_get_int(report, "days_left", 0) < 0 && !json_says(status, "status", "running");
    return verdict_note(status, PART_CERTIFICATE, is_cause ? CONDITION_DEGRADED : CONDITION_WARNING, warning);
}

static int report_disks(struct session *session, json_object *resources, struct disk_space *begun, json_object *status)
{
    if (begun)
        return disk_space_report(begun, session, resources, status);

    if (!disk_space_is_suspect(session, resources))
        return 0;

    AUTO_DISK_SPACE struct disk_space space = { 0 };
    return FIRST_FAILURE(disk_space_begin(&space, session), disk_space_report(&space, session, resources, status));
}

/* The node may have changed its servers' passwords, and not yet restarted their clients. */
static int report_rotation(const struct session *session, json_object *status)
{
    json_object *record = session->record;
    bool was_shipping = first_shipment(record) && !pending_get(record, PENDING_SHIPPED);
    if (!was_shipping || !record_is_interrupted(record) || !text_equals(record_status(record), "rotating"))
        return 0;

    AUTO_FREE char *why =
        text_format("a rotation was interrupted, so programs may have outdated credentials; finish it "
                    "with `memories resume %s`",
                    session->id);
    return verdict_report(status, PART_SERVICE, CONDITION_UNKNOWN, why);
}

static bool are_all_ready(json_object *resources)
{
    json_each(resources, resource)
        if (resource_is_unseen(resource) || resource_state(resource) != RESOURCE_READY)
            return false;
    return true;
}

json_object *assess_deployment(struct session *session, json_object *resources, unsigned flags,
                               struct disk_space *space, memories_error **error)
{
    AUTO_SITE_PROBE struct site_probe sites = { .session = session };
    struct site_probe *probe = are_all_ready(resources) ? &sites : NULL;
    AUTO_JSON json_object *ports = addresses_list(session, resources, NULL);
    if (!ports || (probe && addresses_begin(probe, ports)))
        return error_null(error);

    const struct units_extra extra = space ? disk_space_extra(space, session) : (struct units_extra){ 0 };
    AUTO_JSON json_object *status =
        inspect_status_with(session, resources, flags | INSPECT_PARTS, space ? &extra : NULL, error);
    if (!status && session->topology->ops.topology.status && !atomic_load(&session->context->cancel))
        assess_remember(session, "unknown");
    if (!status || gateways_report(session, resources, status, error) ||
        addresses_report(session, resources, probe, status, error))
        return NULL;

    int failed =
        FIRST_FAILURE(report_certificates(session, resources, status), members_add_states(session, resources, status),
                      members_add_missing(session, resources, status), report_disks(session, resources, space, status),
                      archiver_report(session, resources, status), uses_report(session, status, NULL),
                      report_rotation(session, status));
    if (failed)
        return error_null(error);

    json_object_object_del(status, "can_roll");
    assess_remember(session, json_get_string(status, "status"));
    return STEAL(status);
}

/* ---- After work ---- */

void assess_warn(struct session *session, json_object *status)
{
    json_each(conditions_of_status(status), condition) {
        const char *message = json_get_string(condition, "message");
        if (message && (!condition_is_healthy(condition) || json_get_bool(condition, "needs_operator", false)))
            session_say(session, MEMORIES_EVENT_WARNING, json_get_string(condition, "part"), message);
    }
}

static bool may_recover(json_object *status, const char *part)
{
    json_each(conditions_of_status(status), condition)
        if (json_says(condition, "part", part) && !condition_is_healthy(condition))
            return !json_get_bool(condition, "needs_operator", false) &&
                   !json_says(condition, "state", CONDITION_UNKNOWN);
    return false;
}

static bool has_become_unavailable(const struct session *session, json_object *status)
{
    return json_says(status, "status", "unavailable") && !json_get_bool(session->command.converged, "degraded", false);
}

/* A program that runs again after its crashes still counts as troubled for a while, although it has converged. */
static bool has_failed_since(const struct session *session, json_object *status)
{
    json_each(json_get(status, "programs"), program)
        if (program_is_in_trouble(program) && !json_says(program, "state", "running"))
            return true;
    return has_become_unavailable(session, status);
}

static json_object *inspect_started(struct session *session, json_object *resources, memories_error **error)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, DATABASE_START_MS);
    for (;;) {
        AUTO_JSON json_object *status =
            inspect_status(session, resources, INSPECT_VERIFY | INSPECT_AFTER_WORK | INSPECT_PARTS, error);
        bool is_opening = may_recover(status, PART_DATABASE) || may_recover(status, PART_CACHE) ||
                          has_become_unavailable(session, status);
        if (!is_opening || wait_is_over(&wait) || wait_pause(&wait, POLL_MS, NULL))
            return STEAL(status);
    }
}

/* Adds the conditions of what a topology stores, which `converge` does not wait for, and of failures since then. */
static int report_stored(struct session *session, json_object *resources, json_object *status)
{
    if (!data_check_is_possible(session))
        return 0;

    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *seen = inspect_started(session, resources, &problem);
    if (!seen) {
        AUTO_FREE char *why = text_format("the data could not be checked: %s", memories_error_message(problem));
        return verdict_report(status, PART_DATA, CONDITION_UNKNOWN, why);
    }

    bool has_failed = has_failed_since(session, seen);
    json_each(conditions_of_status(seen), condition) {
        bool has_converged = json_says(condition, "part", PART_SERVICE) || json_says(condition, "part", PART_NODE);
        if ((has_failed || !has_converged) && verdict_adopt(status, condition))
            return MEMORIES_NO_MEMORY;
    }
    return json_set_optional_ref(status, "leader", json_get(seen, "leader")); /* it writes the archive */
}

static int report_sites(struct session *session, json_object *resources, json_object *status)
{
    json_object *balancer = balancer_of(session->record), *sites = json_get(balancer, "sites");
    if (!json_count(sites))
        return 0;

    AUTO_JSON json_object *gateways = gateways_ask(session, json_get(balancer, "nodes"), resources, NULL);
    AUTO_JSON json_object *items = site_status_take_items(gateways);
    if (!items)
        return MEMORIES_NO_MEMORY;
    return site_status_report(sites, items, clock_true_ms(), verdict_suspicion(session->record), status);
}

/* The waits have already warned of these faults. */
static int report_awaited(const struct session *session, json_object *address_checks, json_object *status)
{
    json_object *converged = session->command.converged;
    const char *reason = json_get_string_or(converged, "degraded_reason", "the topology plugin gave no reason");
    if (json_get_bool(converged, "degraded", false))
        return verdict_report(status, PART_SERVICE, CONDITION_DEGRADED, reason);

    json_object *dead = json_find(address_checks, "result", "failed");
    return dead ? verdict_report(status, PART_SERVICE, CONDITION_DEGRADED, json_get_string(dead, "message")) : 0;
}

json_object *assess_converged(struct session *session, json_object *address_checks, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return NULL;

    AUTO_JSON json_object *status = json_build(JSON_TEXT("status", "running"));
    if (!status || report_stored(session, resources, status) || report_sites(session, resources, status) ||
        report_disks(session, resources, NULL, status) || archiver_report(session, resources, status) ||
        uses_report(session, status, NULL))
        return error_null(error);

    assess_warn(session, status);
    return report_awaited(session, address_checks, status) ? error_null(error) : STEAL(status);
}

static json_object *assess_recovered(struct session *session, json_object *resources, int64_t recovery_ms)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, recovery_ms);
    for (;;) {
        AUTO_JSON json_object *status = assess_deployment(session, resources, 0, NULL, NULL);
        if (!may_recover(status, PART_SERVICE) || wait_is_over(&wait) || wait_pause(&wait, POLL_MS, NULL))
            return STEAL(status);
    }
}

int assess_result(struct session *session, int64_t recovery_ms, memories_error **error)
{
    if (!text_equals(record_status(session->record), "running") || !session->topology->ops.topology.status)
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    AUTO_JSON json_object *status = resources ? assess_recovered(session, resources, recovery_ms) : NULL;
    assess_warn(session, status);
    if (roles_refresh(session->record, status) || record_set_status(session->record, assess_summary(status)))
        return error_no_memory(error);
    return 0;
}

int assess_adopted(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;
    if (!text_equals(record_status(session->record), "running"))
        return 0;
    if (are_all_ready(resources))
        return assess_is_due(session) ? assess_result(session, 0, error) : 0;

    assess_remember(session, "degraded");
    return record_set_status(session->record, "degraded") ? error_no_memory(error) : 0;
}
