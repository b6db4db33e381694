/* maintenance.c - turns the maintenance page on and off, see operations/record/maintenance.h */
#include "operations/record/maintenance.h"

#include <string.h>

#include "common/base/clock.h"
#include "common/base/encoding.h"
#include "common/base/utf8.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"
#include "operations/change/change.h"
#include "operations/change/redesign.h"
#include "operations/converge/admit.h"
#include "operations/realize/realize.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"
#include "operations/status/report.h"

#define MESSAGE_BYTES_MAX 1000
#define CONFIRM_MS 15000
#define POLL_MS 200

/* ---- The page ---- */

static int check_text(const char *what, const char *text, size_t length, memories_error **error)
{
    if (strlen(text) != length || !utf8_is_valid(text, length))
        return error_set(error, MEMORIES_INVALID, "%s is not UTF-8 text", what);
    if (!text[strspn(text, " \t\r\n")])
        return error_set(error, MEMORIES_INVALID, "%s is empty", what);
    return 0;
}

static int add_message(json_object *page, const char *message, memories_error **error)
{
    if (strlen(message) > MESSAGE_BYTES_MAX)
        return error_with_hint(error, MEMORIES_INVALID,
                               "for a longer message, write the text into an HTML file, and use --page FILE",
                               "the message is longer than %d bytes", MESSAGE_BYTES_MAX);
    if (check_text("the message", message, strlen(message), error))
        return MEMORIES_INVALID;
    return json_set_string(page, "message", message) ? error_no_memory(error) : 0;
}

static int add_html(json_object *page, const char *path, memories_error **error)
{
    size_t count = 0;
    AUTO_FREE char *bytes = file_read(path, MAINTENANCE_PAGE_BYTES_MAX, &count, error);
    if (!bytes)
        return MEMORIES_FAILED;

    AUTO_FREE char *html = encoding_read(bytes, &count);
    if (!html)
        return error_no_memory(error);
    if (count > MAINTENANCE_PAGE_BYTES_MAX)
        return error_set(error, MEMORIES_INVALID, "%s is larger than 64 KiB when converted to UTF-8", path);
    if (check_text(path, html, count, error))
        return MEMORIES_INVALID;
    return json_set_string(page, "html", html) ? error_no_memory(error) : 0;
}

/* New reference. */
static json_object *make_page(const char *message, const char *path, memories_error **error)
{
    if (message && path) {
        error_with_hint(error, MEMORIES_INVALID, "use either --message TEXT or --page FILE",
                        "a message can't be added to your own page, only to the built-in maintenance page");
        return NULL;
    }

    AUTO_JSON json_object *page = json_build(JSON_TEXT("since", CLOCK_TEXT(clock_now_ms(), true)));
    if (!page)
        return error_null(error);
    if ((message && add_message(page, message, error)) || (path && add_html(page, path, error)))
        return NULL;
    return STEAL(page);
}

static bool is_same_page(json_object *one, json_object *other)
{
    if (!one || !other)
        return one == other;
    return json_equal(json_get(one, "message"), json_get(other, "message")) &&
           json_equal(json_get(one, "html"), json_get(other, "html"));
}

/* ---- The gateways ---- */

/* New reference. */
static json_object *ask_gateways(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    json_object *nodes = json_get(balancer_of(session->record), "nodes");
    return resources ? gateways_ask(session, nodes, resources, error) : NULL;
}

/* Only an update replaces the gateways' program, and a node runs the new one after a restart. */
static int refuse_older_gateways(const struct session *session, json_object *entries, memories_error **error)
{
    json_each(entries, entry) {
        if (json_says(entry, "gateway", "down") || json_get(entry, "maintenance"))
            continue;
        error_set(error, MEMORIES_UNSUPPORTED, "the gateway on node %s is too old to serve a maintenance page",
                  json_get_string(entry, "node"));
        error_hint(
            error,
            "install the current gateway with `memories update %s`, and then start it with `memories restart %s`",
            session->id, session->id);
        return MEMORIES_UNSUPPORTED;
    }
    return 0;
}

/* A gateway that does not respond reports no page, but may still serve one. */
static bool is_confirmed(const struct session *session, json_object *entries)
{
    return !json_find(entries, "gateway", "down") && maintenance_is_in_force(session->record, entries);
}

static int fail_unconfirmed(const struct session *session, json_object *entries, memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "not all gateways of %s have confirmed that the maintenance page is %s",
              session->id, maintenance_of(session->record) ? "on" : "off");

    json_object *silent = json_find(entries, "gateway", "down");
    if (silent)
        error_cause(error, "the gateway on node %s does not respond", json_get_string(silent, "node"));
    error_hint(error, "the new maintenance setting is saved; check the gateways with: memories status %s", session->id);
    return MEMORIES_FAILED;
}

static int await_gateways(struct session *session, memories_error **error)
{
    AUTO_WAIT struct wait wait = wait_at_most(session, CONFIRM_MS);
    for (;;) {
        AUTO_JSON json_object *entries = ask_gateways(session, error);
        if (!entries)
            return MEMORIES_FAILED;
        if (is_confirmed(session, entries))
            return 0;
        if (wait_is_over(&wait))
            return fail_unconfirmed(session, entries, error);
        if (wait_pause(&wait, POLL_MS, error))
            return MEMORIES_FAILED;
    }
}

/* ---- The change ---- */

/* Work that an earlier command has left unfinished needs the whole path. */
static bool needs_only_shipment(json_object *record)
{
    const char *status = record_status(record);
    return shipment_has_gateway(shipment_of(json_at(record_nodes(record), 0))) && !record_is_under_way(status) &&
           !text_equals(status, "interrupted");
}

static int ship_change(struct session *session, const struct update *update, memories_error **error)
{
    AUTO_FREE char *status = strdup(record_status(session->record));
    if (!status)
        return error_no_memory(error);

    session_set_reason(session, update->reason);
    if (redesign_record(session, update, 0, error))
        return MEMORIES_FAILED;

    session_audit(session, "update", json_ref(update->detail));
    return session_realize_shipments(session, status, error);
}

/* page: NULL for off. */
static int record_and_realize(struct session *session, json_object *page, memories_error **error)
{
    AUTO_JSON json_object *config = maintenance_omitted(session->record);
    AUTO_JSON json_object *detail =
        json_build(JSON_TEXT("message", page ? "maintenance page on" : "maintenance page off"));
    if (!config || !detail || json_set_optional_ref(config, MAINTENANCE_KEY, page))
        return error_no_memory(error);

    session_keep_design(session);
    const struct update update = { .reason = FOR_UPDATE, .config = config, .detail = detail };
    if (needs_only_shipment(session->record))
        return ship_change(session, &update, error);
    return change_carry_out(session, &update, 0, error);
}

static char *describe(const struct session *session, bool has_changed, memories_error **error)
{
    json_object *page = maintenance_of(session->record);
    AUTO_JSON json_object *result =
        json_build(JSON_TEXT("deployment_id", session->id), JSON_TEXT("state", page ? "on" : "off"),
                   JSON_TEXT("since", json_get_string(page, "since")),
                   JSON_TEXT("message", json_get_string(page, "message")), JSON_BOOL("changed", has_changed));
    return result ? json_result(result, error) : error_null(error);
}

static char *set_page(memories_context *context, const char *id, json_object *page, memories_error **error)
{
    AUTO_SESSION struct session *session = session_find(context, id, error);
    if (!session || session_enter(session, error) || session_refuse_deleted(session, error) ||
        session_require_running(session, error))
        return NULL;

    AUTO_JSON json_object *entries = ask_gateways(session, error);
    if (!entries || (page && refuse_older_gateways(session, entries, error)))
        return NULL;

    bool is_recorded = is_same_page(page, maintenance_of(session->record));
    if (is_recorded && is_confirmed(session, entries))
        return describe(session, false, error);

    AUTO_ERROR memories_error *problem = NULL;
    if (!record_and_realize(session, page, &problem))
        return await_gateways(session, error) ? NULL : describe(session, true, error);

    /* A node waits for its gateway, but reports only which step of the update it is in. */
    if (memories_error_code(problem) == MEMORIES_TIMEOUT && json_find(entries, "gateway", "down"))
        fail_unconfirmed(session, entries, error);
    else
        error_move(error, STEAL(problem));
    return NULL;
}

char *memories_maintenance_on(memories_context *context, const char *id, const char *message, const char *page_file,
                              memories_error **error)
{
    if (context_begin_change(context, 0, 0, error))
        return NULL;

    AUTO_JSON json_object *page = make_page(message, page_file, error);
    return page ? set_page(context, id, page, error) : NULL;
}

char *memories_maintenance_off(memories_context *context, const char *id, memories_error **error)
{
    return context_begin_change(context, 0, 0, error) ? NULL : set_page(context, id, NULL, error);
}
