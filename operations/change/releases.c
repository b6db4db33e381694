/* releases.c - the configurations with which a deployment has worked, see releases.h */
#include "operations/change/releases.h"

#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "operations/blueprint/secret_values.h"
#include "operations/blueprint/used.h"
#include "operations/context/care_lock.h"
#include "operations/packing/packing.h"
#include "operations/preview/differences.h"
#include "operations/record/maintenance.h"

/* An origin is read with each record, so it has to stay small. */
#define CHANGES_MAX 20

static json_object *pins_of(json_object *design)
{
    return json_get_object(record_spec(design), "pinned");
}

static bool have_same_config(json_object *release, json_object *design)
{
    AUTO_JSON json_object *one = maintenance_omitted(release), *other = maintenance_omitted(design);
    return one && other && json_equal(one, other);
}

/* The design may have more secrets: values stay on record when nothing refers to them any more. */
bool releases_are_same(json_object *release, json_object *design)
{
    json_object *secrets = record_secrets(release);
    json_each_member(secrets, name, value) {
        if (secret_is_name(name) && !secret_values_agree(secrets, record_secrets(design), name))
            return false;
    }
    return have_same_config(release, design) && json_same_members(pins_of(release), pins_of(design)) &&
           json_same_members(uses_get(record_spec(release), "used"), uses_get(record_spec(design), "used"));
}

int64_t releases_number(json_object *release)
{
    return json_get_int(json_get_object(release, "origin"), "number", 0);
}

/* ---- The recorded one ---- */

static json_object *new_origin(int64_t number, int64_t at_ms, const char *actor, const char *reason)
{
    return json_build(JSON_INT("number", number), JSON_TEXT("at", CLOCK_TEXT(at_ms, false)), JSON_TEXT("actor", actor),
                      JSON_TEXT("reason", reason));
}

/* The last entry of an audit trail that has brought a configuration, or NULL. Borrowed. */
static json_object *find_cause(json_object *trail)
{
    for (size_t i = json_count(trail); i > 0; i--) {
        json_object *entry = json_object_array_get_idx(trail, i - 1);
        const char *event = json_get_string(entry, "event");
        if (!strcmp(event, "deploy") || !strcmp(event, "recover") || !strcmp(event, "update"))
            return entry;
    }
    return NULL;
}

/* A record has no origin until its first change, and after a change by an older version. */
static json_object *infer_origin(struct store *store, json_object *record, memories_error **error)
{
    const char *id = record_id(record);
    AUTO_JSON json_object *last = NULL;
    AUTO_JSON json_object *trail = store_audit_list(store, id, STORE_ALL, error);
    if (!trail || store_release_find(store, id, STORE_LATEST_RELEASE, &last, error))
        return NULL;
    json_object *cause = find_cause(trail);
    int64_t number = releases_number(last) + (last && releases_are_same(last, record) ? 0 : 1), at_ms;
    if (!cause || clock_parse(json_get_string(cause, "at"), &at_ms))
        at_ms = record_created_at_ms(record);
    json_object *origin = new_origin(number, at_ms, json_get_string(cause, "actor"), json_get_string(cause, "event"));
    return origin ? origin : error_null(error);
}

static json_object *recorded_origin(struct store *store, json_object *record, memories_error **error)
{
    json_object *origin = pending_get(record, PENDING_ORIGIN);
    if (!origin)
        return infer_origin(store, record, error);
    origin = json_copy(origin);
    return origin ? origin : error_null(error);
}

/* A member that the record lacks is empty in the release. */
static int keep(json_object *release, int set(json_object *, json_object *), json_object *member)
{
    json_object *value = member ? json_ref(member) : json_object_new_object();
    return value ? set(release, value) : MEMORIES_NO_MEMORY;
}

json_object *releases_recorded(struct store *store, json_object *record, memories_error **error)
{
    AUTO_JSON json_object *release = json_object_new_object();
    json_object *origin = recorded_origin(store, record, error);
    if (!origin)
        return NULL;
    /* The spec is kept so that the services run under the same accounts as when they worked. */
    if (json_set(release, "origin", origin) || keep(release, record_set_spec, record_spec(record)) ||
        keep(release, record_set_config, record_config(record)) ||
        keep(release, record_set_secrets, record_secrets(record)) ||
        keep(release, record_set_choices, record_choices(record)))
        return error_null(error);
    return STEAL(release);
}

int releases_last(const struct session *session, json_object **release, memories_error **error)
{
    if (!record_is_release(session->record))
        return store_release_find(session->store, session->id, STORE_LATEST_RELEASE, release, error);
    *release = releases_recorded(session->store, session->record, error);
    return *release ? 0 : MEMORIES_FAILED;
}

/* ---- The commit ---- */

static json_object *application_of(json_object *design)
{
    return json_get(json_get(record_config(design), "workload"), "directory");
}

/* The commit of a design's files, if this call has packed them; or NULL. An update that fails goes back to others. */
static json_object *packed_git(const struct session *session, json_object *design)
{
    const struct packing *packing = session->context->packing;
    return packing && json_equal(packing->application, application_of(design)) ? packing->git : NULL;
}

/* A design that was not packed in this call has the files of the release that comes back, or those on record. */
static int find_source(const struct session *session, const struct update *update, json_object **source,
                       memories_error **error)
{
    if (update->restores)
        return store_release_find(session->store, session->id, update->restores, source, error);
    *source = releases_recorded(session->store, session->record, error);
    return *source ? 0 : MEMORIES_FAILED;
}

static int inherit_git(const struct session *session, const struct update *update, json_object *design,
                       json_object *origin, memories_error **error)
{
    AUTO_JSON json_object *source = NULL;
    if (find_source(session, update, &source, error))
        return MEMORIES_FAILED;

    if (!json_equal(application_of(source), application_of(design)))
        return 0;
    json_object *git = json_get(json_get(source, "origin"), "git");
    return json_set_optional_ref(origin, "git", git) ? error_no_memory(error) : 0;
}

static int add_git(const struct session *session, const struct update *update, json_object *design, json_object *origin,
                   memories_error **error)
{
    json_object *git = packed_git(session, design);
    if (!git)
        return inherit_git(session, update, design, origin, error);
    return json_set(origin, "git", json_ref(git)) ? error_no_memory(error) : 0;
}

static bool is_clean(json_object *git)
{
    return !json_get_bool(git, "dirty", true);
}

/* The origin of a release that stays. Its files may have been committed since they were shipped. New reference. */
static json_object *keep_origin(const struct session *session, json_object *release, memories_error **error)
{
    AUTO_JSON json_object *origin = json_copy(json_get(release, "origin"));
    json_object *git = packed_git(session, release);
    bool is_committed_now = is_clean(git) && !is_clean(json_get(origin, "git"));
    if (!origin || (is_committed_now && json_set(origin, "git", json_ref(git))))
        return error_null(error);
    return STEAL(origin);
}

int releases_put_first_origin(const struct session *session, json_object *record)
{
    json_object *git = packed_git(session, record);
    if (!git)
        return 0;

    AUTO_JSON json_object *origin = new_origin(1, clock_now_ms(), store_actor(session->store), "deploy");
    if (json_set(origin, "git", json_ref(git)))
        return MEMORIES_NO_MEMORY;
    return pending_put(record, record, PENDING_ORIGIN, STEAL(origin));
}

/* ---- The next one ---- */

/* If no key differs, what a key names has changed, such as the image behind a tag. */
static int add_changes(const struct session *session, json_object *origin, json_object *last, json_object *design,
                       memories_error **error)
{
    static const char *const members[] = { "input", "text", NULL };
    const struct version old_pins = { pins_of(last), pins_of(last) }, new_pins = { pins_of(design), pins_of(design) };
    AUTO_JSON json_object *lines = config_changes(session, last, design, false, error);
    if (!lines)
        return MEMORIES_FAILED;
    json_object *changes = json_set_new_array(origin, "changes");
    int failed = !changes || (!json_count(lines) && differences_add(lines, "pinned", old_pins, new_pins));
    for (size_t i = 0; !failed && i < json_count(lines) && i < CHANGES_MAX; i++)
        failed = json_take_members(json_add_new_object(changes), json_at(lines, i), members);
    if (!failed && json_count(lines) > CHANGES_MAX)
        failed = json_set_int(origin, "more_changes", (int64_t)json_count(lines) - CHANGES_MAX);
    return failed ? error_no_memory(error) : 0;
}

static json_object *origin_after(const struct session *session, const struct update *update, json_object *last,
                                 json_object *design, memories_error **error)
{
    /* To go back to the last release takes a scaling back, or a configuration that has not worked. */
    if (last && (update->restores == releases_number(last) || releases_are_same(last, design)))
        return keep_origin(session, last, error);
    AUTO_JSON json_object *origin = new_origin(releases_number(last) + 1, clock_now_ms(), store_actor(session->store),
                                               update->restores ? "rollback" : "update");
    if (!origin || (update->restores && json_set_int(origin, "restores", update->restores)))
        return error_null(error);
    if (add_git(session, update, design, origin, error))
        return NULL;
    return last && add_changes(session, origin, last, design, error) ? NULL : STEAL(origin);
}

json_object *releases_next_origin(const struct session *session, const struct update *update, json_object *design,
                                  memories_error **error)
{
    if (reasons[update->reason].has_new_config) {
        AUTO_JSON json_object *last = NULL;
        return releases_last(session, &last, error) ? NULL : origin_after(session, update, last, design, error);
    }
    AUTO_JSON json_object *origin = recorded_origin(session->store, session->record, error);
    if (origin && update->reason == FOR_SCALE && json_set_bool(origin, "scaled", true))
        return error_null(error);
    return STEAL(origin);
}

/* ---- All of them ---- */

json_object *releases_list(struct store *store, json_object *record, memories_error **error)
{
    const char *id = record_id(record);
    AUTO_JSON json_object *answer = json_object_new_object();
    AUTO_JSON json_object *origins = store_release_origins(store, id, error);
    AUTO_JSON json_object *recorded = origins ? recorded_origin(store, record, error) : NULL;
    if (!recorded)
        return NULL;
    size_t count = json_count(origins);
    json_object *last = count ? json_object_array_get_idx(origins, count - 1) : NULL;
    bool is_kept = json_get_int(last, "number", 0) == json_get_int(recorded, "number", 0);
    if (is_kept)
        json_object_array_del_idx(origins, count - 1, 1);
    if (json_set_string(answer, "deployment_id", id) || json_set(answer, "releases", json_ref(origins)))
        return error_null(error);
    int failed = is_kept || record_is_release(record)
                     ? json_set_bool(recorded, "current", true) || json_add(origins, json_ref(recorded))
                     : json_set(answer, "untried", json_ref(recorded));
    return failed ? error_null(error) : STEAL(answer);
}

int releases_report(const struct session *session, json_object *status, memories_error **error)
{
    /* The agent asks too often: without an origin on record, this reads the whole audit trail. */
    if (care_lock_is_ours())
        return 0;

    AUTO_JSON json_object *list = releases_list(session->store, session->record, error);
    if (!list)
        return MEMORIES_FAILED;

    json_object *releases = json_get(list, "releases");
    if (!json_count(releases))
        return 0;

    static const char *const fields[] = { "number", "at", "actor", "git", NULL };
    json_object *last = json_at(releases, json_count(releases) - 1);
    json_object *current = json_set_new_object(status, "current_release");
    return json_take_members(current, last, fields) ? error_no_memory(error) : 0;
}
