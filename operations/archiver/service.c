/* service.c - gives the nodes' service memories-archive what it needs, and asks how it does; see archiver.h */
#include "operations/archiver/archiver.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "common/product/names.h"
#include "common/product/rules.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archiver/step.h"
#include "operations/backup/backup_output.h"
#include "operations/bootstrap/archive_service.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bundle/bundle.h"
#include "operations/node/archive_status.h"
#include "operations/node/node_command.h"
#include "operations/record/care.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"
#include "operations/session/wait.h"

/* A new machine of a cloud may take its login key after its services have started. */
#define LOGIN_MS 180000
#define AGAIN_MS 5000

static json_object *layout_of(const struct session *session)
{
    return json_get_object(record_spec(session->record), "archive");
}

static void warn(struct session *session, const memories_error *problem)
{
    AUTO_FREE char *reason = error_reason(problem);
    session_printf(session, MEMORIES_EVENT_WARNING, "archive", "backup.archive: %s", reason ? reason : "out of memory");
}

/* ---- Taking it over ---- */

int archiver_put_takeover(json_object *changes, json_object *record, uint32_t flags, memories_error **error)
{
    bool takes = flags & MEMORIES_TAKE_OVER_ARCHIVE;
    bool leaves = flags & MEMORIES_LEAVE_ARCHIVE;
    if (!takes && !leaves)
        return 0;
    if (takes && leaves)
        return error_set(error, MEMORIES_INVALID,
                         "the option to take over the archive can't be combined with the option to leave the archive "
                         "unchanged");
    if (takes && !json_get(record_spec(changes), "archive"))
        return error_with_hint(error, MEMORIES_INVALID, "set the key backup.archive.to to the archive's address",
                               "the configuration has no archive to take over");

    char token[16 + 1];
    int failed = random_hex(token, sizeof token, error);
    if (failed)
        return failed;

    json_object *takeover = takes ? json_object_new_string(token) : json_object_new_boolean(false);
    return !takeover || pending_put(changes, record, PENDING_TAKEOVER, takeover) ? error_no_memory(error) : 0;
}

static const char *takeover_token(json_object *record)
{
    json_object *takeover = pending_get(record, PENDING_TAKEOVER);
    return json_object_is_type(takeover, json_type_string) ? json_object_get_string(takeover) : NULL;
}

/* The token may have replaced --leave-archive, so a copy must not go back to taking over by its name. */
int archiver_cancel_takeover(json_object *changes, json_object *record)
{
    if (!takeover_token(record))
        return 0;

    json_object *leaves = json_object_new_boolean(false);
    return leaves ? pending_put(changes, record, PENDING_TAKEOVER, leaves) : MEMORIES_NO_MEMORY;
}

static int put_takeover_settings(json_object *settings, json_object *record)
{
    if (takeover_token(record))
        return json_set_string(settings, "takeover", takeover_token(record));
    if (pending_get(record, PENDING_TAKEOVER) || later_rule_applies(record_spec(record), RULE_EXPLICIT_TAKEOVER))
        return json_set_bool(settings, "stays_copy", true);
    return 0;
}

/* ---- Supplying it ---- */

static int put_release(struct session *session, json_object *request, memories_error **error)
{
    json_object *header = json_set_new_object(request, "header"), *record = session->record;
    int failed = backup_output_put_header(session, header, error);
    if (failed)
        return failed;
    failed = json_set(json_get(header, "whole"), "archive", json_ref(json_get(request, "access"))) ||
             json_set(header, "layout", json_ref(layout_of(session))) ||
             json_set_int(header, "release", json_get_int(pending_get(record, PENDING_ORIGIN), "number", 1)) ||
             bundle_collect(record_config(record), json_set_new_object(request, "bundles"));
    return failed ? error_no_memory(error) : 0;
}

static json_object *make_request(struct session *session, bool is_strict, memories_error **error)
{
    json_object *origin = json_get(pending_get(session->record, PENDING_RESTORING), "archive_origin");
    AUTO_JSON json_object *request = json_object_new_object();
    if (care_put_archive(request, session->record) || json_set_bool(request, "is_strict", is_strict) ||
        put_takeover_settings(json_get(request, "settings"), session->record) ||
        json_set(request, "origin", json_ref(origin)) ||
        json_set_string(request, "as_root", exec_root_script(session->record)) ||
        json_set_bool(request, "has_accounts", bootstrap_has_users(record_spec(session->record))))
        return error_null(error);
    return put_release(session, request, error) ? NULL : STEAL(request);
}

/* A new machine lets nobody in for a while. */
static int run_insisting(struct archiver_step *step, memories_error **error)
{
    bool is_new = step->session->options.reason == FOR_DEPLOY;
    AUTO_WAIT struct wait wait = wait_at_most(step->session, is_new ? LOGIN_MS : 0);
    for (;;) {
        AUTO_ERROR memories_error *problem = NULL;
        if (archiver_step_run(step, &problem) != MEMORIES_TRANSIENT || wait_is_over(&wait))
            return error_move(error, STEAL(problem));

        int failed = wait_for_node(&wait, step->login.node, AGAIN_MS, error);
        if (failed)
            return failed;
    }
}

/* Returns on how many it has failed with a warning, or an error's code. */
static int run_on_nodes(struct session *session, const char *name, bool is_strict, memories_error **error)
{
    AUTO_JSON json_object *request = make_request(session, is_strict, error);
    AUTO_JSON json_object *resources = request ? session_refresh(session, error) : NULL;
    int warnings = 0;
    json_each_while(record_nodes(session->record), node, resources) {
        struct archiver_step step = { name, request, session->context, session,
                                      .login = { json_get_string(node, "name"), resources,
                                                 .trust = EXEC_NEW_MACHINE } };
        AUTO_ERROR memories_error *problem = NULL;
        int failed = run_insisting(&step, &problem);
        json_object_put(step.answer);
        if (!failed || failed == MEMORIES_CONFLICT) /* the node is off */
            continue;
        if (failed == MEMORIES_CANCELLED || is_strict) {
            error_where(&problem, "config.backup.archive");
            problem->is_unhealthy = failed != MEMORIES_TRANSIENT;
            return error_move(error, STEAL(problem));
        }
        warn(session, problem);
        warnings++;
    }
    return resources ? warnings : MEMORIES_FAILED;
}

int archiver_note_release(struct session *session, memories_error **error)
{
    if (json_get(layout_of(session), "files") && session->options.reason != FOR_DEPLOY &&
        pending_get(session->record, PENDING_UNTRIED))
        run_on_nodes(session, "release", false, NULL);
    return 0;
}

int archiver_supply(struct session *session, memories_error **error)
{
    if (!layout_of(session))
        return 0;
    bool is_strict = session_traits(session)->is_untried && !pending_get(session->record, PENDING_RESTORING);
    session_say(session, MEMORIES_EVENT_PHASE, "archive", "waiting until the archive is up to date");
    int outcome = run_on_nodes(session, "supply", is_strict, error);
    if (!outcome && takeover_token(session->record))
        return session_set_pending(session, PENDING_TAKEOVER, NULL, error);

    bool is_refused = outcome < 0 && outcome != MEMORIES_TRANSIENT && outcome != MEMORIES_CANCELLED;
    if (is_strict && is_refused && takeover_token(session->record))
        session_set_pending(session, PENDING_TAKEOVER, json_object_new_boolean(false), NULL);
    return MIN(outcome, 0);
}

bool archiver_drain(struct session *session)
{
    if (!layout_of(session))
        return false;
    session_say(session, MEMORIES_EVENT_PHASE, "archive", "sending the last changes to the archive");
    return !run_on_nodes(session, "drain", false, NULL);
}

void archiver_warn_of_deletion(struct session *session)
{
    if (!layout_of(session) || !record_has_worked(session->record))
        return;

    session_printf(session, MEMORIES_EVENT_WARNING, "warning",
                   "the archive at %s is kept, but its passphrase is deleted from the secrets of %s; a restore needs "
                   "another copy of that passphrase",
                   json_get_string(care_archive_key(record_config(session->record)), "to"), session->id);
}

void archiver_withdraw(struct session *session, json_object *spec)
{
    json_each_while(record_nodes(session->record), node, layout_of(session) && !json_get(spec, "archive")) {
        const struct node_command command = { json_get_string(node, "name"), .doing = "remove the archive's keys" };
        AUTO_ERROR memories_error *problem = NULL;
        if (archive_service_run(session, command, "rm -rf \"${MEMORIES_ARCHIVE:?}\"", &problem))
            warn(session, problem);
    }
}

/* ---- Its status ---- */

static char *describe_problem(json_object *told, bool lags, const char *why)
{
    int64_t until_s = archive_status_seconds(told, "until");
    if (!lags)
        return text_format("the archive: %s", why);
    if (until_s)
        return text_format("the archive is behind, and has received no changes since %s: %s",
                           CLOCK_TEXT(until_s * 1000, false), why);
    if (archive_status_seconds(told, "now"))
        return text_format("can't confirm that the archive contains the deployment's data: %s", why);
    return text_format("problem with the archive: %s; to recover after data loss, use `memories deploy --from`", why);
}

static int report_fault(json_object *status, const char *state, const char *text)
{
    if (json_says(status, "status", "running"))
        return verdict_report(status, PART_ARCHIVE, state, text);
    return FIRST_FAILURE(verdict_warn(status, text), verdict_note(status, PART_ARCHIVE, state, text));
}

static int report_problem(json_object *status, json_object *told, bool lags, const char *why)
{
    AUTO_FREE char *text = describe_problem(told, lags, why);
    if (!lags)
        return verdict_report(status, PART_ARCHIVE, CONDITION_WARNING, text);

    return report_fault(status, archive_status_seconds(told, "now") ? CONDITION_DEGRADED : CONDITION_UNKNOWN, text);
}

static int put_fields(json_object *archive, json_object *told, int64_t at_risk_s)
{
    int64_t until_s = archive_status_seconds(told, "until");
    int64_t verified_s = archive_status_seconds(told, "verified");
    int failed = json_set_optional_string(archive, "damage", json_get_string(told, "fault"));
    if (until_s)
        failed |=
            json_fill(archive, JSON_TEXT("until", CLOCK_TEXT(until_s * 1000, false)), JSON_INT("at_risk_s", at_risk_s));
    if (verified_s)
        failed |= json_set_string(archive, "verified_at", CLOCK_TEXT(verified_s * 1000, false));
    return failed;
}

/* What the node's own verification has found. */
static int report_findings(json_object *status, json_object *told)
{
    const char *fault = json_get_string(told, "fault");
    const char *notice = json_get_string(told, "notice");
    if (notice && report_problem(status, told, false, notice))
        return MEMORIES_NO_MEMORY;
    return fault ? report_fault(status, CONDITION_DEGRADED, fault) : 0;
}

int archiver_report(struct session *session, json_object *resources, json_object *status)
{
    if (!layout_of(session) || !record_has_goal(session->record, "running") || json_says(status, "status", "stopped"))
        return 0;

    AUTO_JSON json_object *told = archive_status_ask(session, resources, status);
    int64_t now_s = archive_status_seconds(told, "now");
    int64_t until_s = archive_status_seconds(told, "until");
    int64_t at_risk_s = MAX(0, now_s - until_s);
    bool lags = archive_status_lags(told);
    const char *why = json_get_string(told, "problem");
    if (!why && lags)
        why = until_s ? "see the log of the service " ARCHIVE_SERVICE : "the archive's first backup is in progress";

    json_object *archive = json_set_new_object(status, "archive");
    const char *address = json_get_string(care_archive_key(record_config(session->record)), "to");
    if (json_fill(archive, JSON_TEXT("address", address), JSON_BOOL("lags", lags),
                  JSON_OPTIONAL_TEXT("problem", why)) ||
        put_fields(archive, told, at_risk_s) || report_findings(status, told))
        return MEMORIES_NO_MEMORY;
    if (why)
        return report_problem(status, told, lags, why);

    int64_t promised_s = archive_status_seconds(told, "promised_s");
    if (until_s && promised_s && at_risk_s > promised_s)
        return report_problem(
            status, told, false,
            SHORT_TEXT(128, "a transfer is slow, so the archive is %lld s behind the live data (the limit is %lld s)",
                       (long long)at_risk_s, (long long)promised_s));
    return json_get(archive, "damage") ? 0 : verdict_note(status, PART_ARCHIVE, CONDITION_OK, NULL);
}
