/* plan_details.c - what an update does to the resources, see plan_details.h */
#include "operations/preview/plan_details.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/firewall.h"
#include "operations/blueprint/secret_values.h"
#include "operations/bootstrap/shipment.h"
#include "operations/converge/replacement.h"
#include "operations/preview/differences.h"
#include "operations/preview/service_changes.h"
#include "operations/preview/version_changes.h"
#include "operations/session/events.h"
#include "operations/session/protection.h"
#include "operations/session/resources.h"

/* ---- Values ---- */

json_object *plan_details_inputs(json_object *resources)
{
    AUTO_JSON json_object *index = json_object_new_object();
    json_each(resources, resource)
        if (json_set(index, resource_key(resource), json_ref(resource_inputs(resource))))
            return NULL;
    return STEAL(index);
}

/* Adds "changes" to the operations on resources that exist. before: the blueprint that they were created from. */
static int add_changes(json_object *operations, json_object *provider, const struct blueprint *before,
                       const struct blueprint *shown_before, const struct blueprint *after,
                       const struct blueprint *shown_after)
{
    AUTO_JSON json_object *real_old = plan_details_inputs(before->resources);
    AUTO_JSON json_object *shown_old = plan_details_inputs(shown_before->resources);
    AUTO_JSON json_object *real_new = plan_details_inputs(after->resources);
    AUTO_JSON json_object *shown_new = plan_details_inputs(shown_after->resources);
    int failed = real_old && shown_old && real_new && shown_new ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(operations, operation, !failed) {
        const char *key = json_get_string(operation, "key"), *kind = json_get_string(operation, "operation");
        if ((strcmp(kind, "update") && strcmp(kind, "create")) || !json_get(real_old, key))
            continue;
        json_object *changes = json_set_new_array(operation, "changes");
        failed = differences_add(changes, "", (struct version){ json_get(real_old, key), json_get(shown_old, key) },
                                 (struct version){ json_get(real_new, key), json_get(shown_new, key) });
        if (!failed && !strcmp(kind, "update"))
            failed = bootstrap_effects_add(changes, provider, json_get_object(json_get(real_old, key), "bootstrap"),
                                           json_get_object(json_get(real_new, key), "bootstrap"));
    }
    return failed;
}

/* The changed services. A new value of a secret changes a service too. */
static json_object *changed_services(const struct blueprint *before, const struct blueprint *shown_before,
                                     const struct blueprint *after, const struct blueprint *shown_after,
                                     memories_error **error)
{
    AUTO_JSON json_object *real_old = secret_values_put(before->spec, before->secrets);
    AUTO_JSON json_object *real_new = secret_values_put(after->spec, after->secrets);
    return service_changes((struct version){ real_old, shown_before->spec },
                           (struct version){ real_new, shown_after->spec }, error);
}

/* ---- What is restarted ---- */

/* The running nodes that are changed or replaced, in the order of their turns. A turn begins when the whole deployment
 * works again. */
static json_object *restarts_of(const struct plan *plan, json_object *spec)
{
    AUTO_JSON json_object *restarts = json_object_new_array();
    int64_t together = json_get_int(json_get_object(spec, "rollout"), "max_unavailable", 0);
    array_each(plan->operations, plan->count, operation) {
        if (!operation->unit || operation->kind == OPERATION_DELETE)
            continue;
        if (json_add_object(restarts, JSON_TEXT("node", operation->node), JSON_TEXT("key", operation->key),
                            JSON_INT("turn", together ? (operation->unit - 1) / together + 1 : 1),
                            JSON_BOOL("replaced", operation->kind == OPERATION_CREATE)))
            return NULL;
    }
    return STEAL(restarts);
}

/* ---- All of it ---- */

static int describe_change(struct session *session, const struct plan *plan, const struct blueprint *after,
                           const struct blueprint *shown_after, json_object *details, memories_error **error)
{
    AUTO_BLUEPRINT struct blueprint before = { 0 }, shown_before = { 0 };
    AUTO_JSON json_object *losses = replacement_losses(session, after->spec, plan, error);
    replacement_make_public(losses);
    AUTO_JSON json_object *deleted = losses ? replacement_deletions(session, plan, error) : NULL;
    int failed = deleted ? blueprint_recorded(session->record, &before, error) : MEMORIES_FAILED;
    if (!failed)
        failed = blueprint_show(session->topology, session->provider, session->instance, &session->environment, &before,
                                session->context->reveals, &shown_before, error);
    AUTO_JSON json_object *services =
        failed ? NULL : changed_services(&before, &shown_before, after, shown_after, error);
    AUTO_JSON json_object *restarts = services ? restarts_of(plan, after->spec) : NULL;
    failed = failed || !services ? MEMORIES_FAILED : 0;
    if (!failed && (add_changes(json_get(details, "operations"), session->provider->description, &before, &shown_before,
                                after, shown_after) ||
                    json_fill(details, JSON_REF("data_loss", losses), JSON_REF("deleted_data", deleted),
                              JSON_REF("services", services)) ||
                    !restarts || json_set(details, "restarts", json_ref(restarts))))
        failed = error_no_memory(error);
    return failed;
}

/* Whether an update is on record whose shipments have not reached the nodes. No resource shows that. */
static bool lacks_shipments(json_object *record)
{
    if (!json_get_bool(pending_get(record, PENDING_UNTRIED), "new_programs", false) ||
        pending_get(record, PENDING_SHIPPED))
        return false;
    for (size_t i = 0; i < json_count(record_nodes(record)); i++)
        if (shipment_of(json_object_array_get_idx(record_nodes(record), i)))
            return true;
    return false;
}

/* A key may change what the nodes run without changing a resource: providers do not get all of a bootstrap. */
static int describe_config(struct session *session, const struct blueprint *after, json_object *details,
                           memories_error **error)
{
    AUTO_JSON json_object *design = blueprint_design(after);
    AUTO_JSON json_object *keys =
        design ? config_changes(session, session->record, design, session->context->reveals, error) : error_null(error);
    if (!keys)
        return MEMORIES_FAILED;
    bool has_files;
    if (bundle_changes_add(session->context, keys, &has_files))
        return error_no_memory(error);
    json_object *settings = json_get_array(after->check, "settings");
    bool is_unshipped = lacks_shipments(session->record);
    bool has_effect = has_files || is_unshipped || json_count(json_get(details, "operations")) ||
                      json_count(json_get(details, "services")) || json_count(settings) ||
                      (json_get(after->spec, "archive") && config_changes_archive(session->record, design)) ||
                      (json_count(keys) && config_changes_programs(session->record, design));
    int has_care = config_changes_care(session, session->record, design);
    has_effect |= protection_is_in(session, after->config) != protection_is_in(session, record_config(session->record));
    if (has_care < 0 || (has_care && !has_effect && json_set_bool(details, "only_care", true)) ||
        json_fill(details, JSON_OPTIONAL_REF("settings", settings), JSON_REF("config_changes", keys)) ||
        (is_unshipped && json_set_bool(details, "unshipped", true)) ||
        json_set_bool(details, "has_effect", has_effect || has_care) || config_changes_relate(details))
        return error_no_memory(error);
    return 0;
}

json_object *plan_details(struct session *session, const struct blueprint *blueprint, const struct blueprint *shown,
                          json_object *recorded, memories_error **error)
{
    AUTO_JSON json_object *none = json_object_new_array();
    if (!none)
        return error_null(error);
    /* An update of what the agent does leaves the resources as they are, even lost ones. */
    const struct plan_request request = { .desired = blueprint->only_care ? none : blueprint->resources,
                                          .recorded = blueprint->only_care ? none : recorded,
                                          .resource_types = json_get(session->provider->description, "resource_types"),
                                          .stopped = record_has_goal(session->record, "stopped"),
                                          .can_update = session->provider->ops.provider.update != NULL };
    AUTO_PLAN struct plan *plan = plan_make(&request, error);
    if (!plan)
        return NULL;
    AUTO_JSON json_object *details = json_object_new_object();
    int failed = json_set_new(details, "operations", plan_json(plan)) ? error_no_memory(error) : 0;
    if (!failed && recorded)
        failed = FIRST_FAILURE(describe_change(session, plan, blueprint, shown, details, error),
                               describe_config(session, blueprint, details, error));
    if (!failed && version_changes_add(session, blueprint, details))
        failed = error_no_memory(error);
    return failed ? NULL : STEAL(details);
}

/* ---- As events ---- */

/* More lines than this are left to memories_plan_update. */
#define SAID_MAX 40

struct saying {
    struct session *session;
    size_t said;
};

static void say(struct saying *saying, const char *about, const char *name, const char *text)
{
    AUTO_FREE char *line = text_format("%s %s%s%s", about, name, *text ? ": " : "", text);
    if (line && saying->said++ < SAID_MAX)
        session_say(saying->session, MEMORIES_EVENT_PHASE, "change", line);
}

/* NULL if another line says the same. */
static const char *text_of(json_object *line)
{
    return json_get_bool(line, "repeated", false) ? NULL : json_get_string(line, "text");
}

/* They are few already, and must not crowd out the other changes. */
static void say_files(struct session *session, json_object *line)
{
    json_each(json_get_array(json_get_object(line, "files"), "first"), file)
        session_printf(session, MEMORIES_EVENT_PHASE, "change", "%s: %s %s", json_get_string(line, "input"),
                       json_get_string(file, "change"), json_get_string(file, "path"));
}

static void say_keys(struct saying *saying, json_object *keys)
{
    json_each(keys, key) {
        if (!text_of(key))
            continue;
        say(saying, "change", text_of(key), "");
        if (saying->said <= SAID_MAX)
            say_files(saying->session, key);
    }
}

static void say_changes(struct saying *saying, const char *about, const char *name, json_object *changes)
{
    size_t said = saying->said;
    json_each(changes, change)
        if (text_of(change))
            say(saying, about, name, text_of(change));
    if (saying->said == said)
        say(saying, about, name, "");
}

static void say_restarts(struct saying *saying, json_object *restarts)
{
    struct buffer text = { 0 };
    int64_t turn = 1;
    for (size_t i = 0; i < json_count(restarts); i++) {
        json_object *restart = json_object_array_get_idx(restarts, i);
        bool is_next = json_get_int(restart, "turn", 1) != turn;
        turn = json_get_int(restart, "turn", 1);
        buffer_printf(&text, "%s%s", !i ? "" : is_next ? ", then " : ", ", json_get_string(restart, "node"));
    }
    AUTO_FREE char *order = buffer_take(&text);
    if (order && *order)
        say(saying, "restart", order, "");
}

static void say_software(struct session *session, json_object *changes)
{
    json_each(changes, change) {
        const char *from = json_get_string_or(change, "from", "?"), *to = json_get_string_or(change, "to", "?");
        if (text_equals(from, to))
            continue;
        session_printf(session, MEMORIES_EVENT_PHASE, "change",
                       "change %s: %s -> %s; a rollback does not undo this version change; to undo it, install %s "
                       "and run `memories update%s`",
                       json_get_string(change, "name"), from, to, from,
                       json_get_bool(change, "is_downgrade", false) ? "" : " --allow-downgrade");
    }
}

/* A rollback only discards a longer `keep` that has never worked. */
static void say_archive_warnings(struct session *session, json_object *config)
{
    AUTO_JSON json_object *notes = json_object_new_array();
    if (session->options.reason != FOR_ROLL_BACK && !config_changes_warn_of_archive(session, config, notes))
        session_say_notes(session, notes);
}

/* New notes are said anyway. Open ports are worth a warning in each update. */
static void repeat_firewall_warnings(struct session *session, const struct blueprint *blueprint)
{
    AUTO_JSON json_object *notes = json_object_new_array();
    AUTO_JSON json_object *known = json_object_new_array();
    if (firewall_warn(session->topology, session->provider, blueprint, notes))
        return;

    json_each(notes, note)
        if (json_has(record_notes(session->record), note))
            json_add(known, json_ref(note));
    session_say_notes(session, known);
}

void plan_details_say(struct session *session, const struct blueprint *blueprint)
{
    AUTO_BLUEPRINT struct blueprint shown = { 0 };
    struct saying saying = { session, 0 };
    if (!session->context->on_event)
        return;
    repeat_firewall_warnings(session, blueprint);
    AUTO_JSON json_object *recorded = session_recorded(session, NULL);
    bool is_shown =
        recorded && !blueprint_show(session->topology, session->provider, session->instance, &session->environment,
                                    blueprint, session->context->reveals, &shown, NULL);
    AUTO_JSON json_object *details = is_shown ? plan_details(session, blueprint, &shown, recorded, NULL) : NULL;
    json_object *operations = json_get_array(details, "operations"), *services = json_get_array(details, "services");
    if (!session->options.keeps_design)
        say_software(session, json_get_array(details, "software_changes"));
    say_keys(&saying, json_get_array(details, "config_changes"));
    json_each(json_get_array(json_get(details, "defaults"), "changes"), change)
        say(&saying, "change", "defaults", json_get_string(change, "text"));
    json_each(operations, operation)
        say_changes(&saying, json_get_string(operation, "operation"), json_get_string(operation, "key"),
                    json_get_array(operation, "changes"));
    json_each(services, service) {
        AUTO_FREE char *about = text_format("%s service", json_get_string(service, "change"));
        if (about)
            say_changes(&saying, about, json_get_string(service, "service"), json_get_array(service, "changes"));
    }
    if (saying.said > SAID_MAX) {
        session_printf(session, MEMORIES_EVENT_PHASE, "change", "%zu more changes", saying.said - SAID_MAX);
    }
    saying.said = 0;
    say_restarts(&saying, json_get_array(details, "restarts"));
    replacement_say(session, json_get_array(details, "data_loss"));
    replacement_say(session, json_get_array(details, "deleted_data"));
    say_archive_warnings(session, blueprint->config);
}
