/* way_back.c - which release a roll-back goes to, see way_back.h */
#include "operations/change/way_back.h"

#include <inttypes.h>

#include "common/product/archive_role.h"
#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/store/resource.h"
#include "operations/blueprint/secret_values.h"
#include "operations/change/releases.h"
#include "operations/config/config.h"
#include "operations/preview/differences.h"
#include "operations/record/care.h"
#include "operations/record/maintenance.h"
#include "operations/session/events.h"
#include "operations/session/protection.h"
#include "operations/session/topology_request.h"

/* ---- What stays ---- */

static bool was_scaled_after(json_object *origins, int64_t number)
{
    json_each(origins, origin)
        if (json_get_int(origin, "number", 0) > number && json_get_bool(origin, "scaled", false))
            return true;
    return false;
}

static json_object *groups_of(json_object *release)
{
    return json_get_object(json_get_object(record_spec(release), "scaling"), "groups");
}

/* The present number of a group's nodes, within the limits that the release has for it. */
static int64_t count_for(json_object *group, json_object *present_group)
{
    int64_t count = json_get_int(present_group, "count", json_get_int(group, "count", 0));
    int64_t least = json_get_int(group, "min", count), most = json_get_int(group, "max", count);
    return count < least ? least : count > most ? most : count;
}

/* Nodes that the load has called for are needed by the former version too. */
static int keep_counts(const struct session *session, json_object *release, memories_error **error)
{
    AUTO_JSON json_object *last = NULL;
    int failed = releases_last(session, &last, error);
    json_each_member(groups_of(release), name, group) {
        int64_t count = count_for(group, json_get(groups_of(last), name));
        if (!failed && count != json_get_int(group, "count", 0))
            failed = config_set_count(record_config(release), json_get_string(group, "config"), count, error);
    }
    return failed;
}

static bool is_applied(struct session *session, json_object *release)
{
    AUTO_JSON json_object *request = session_topology_request(session, "update", NULL, NULL), *answer = NULL;
    if (!request || !session->topology->ops.topology.converge ||
        json_fill(request, JSON_BOOL("check", true), JSON_BOOL("undo", true), JSON_REF("wanted", record_spec(release))))
        return false;

    return !call_document(session->topology, &session->environment, "converge", request, &answer, NULL) &&
           json_get_bool(answer, "applied", false);
}

/* A configuration that does not fit the data would go into backups, and to new nodes. */
static int keep_irreversible(struct session *session, json_object *release, memories_error **error)
{
    json_object *config = record_config(release);
    bool is_known = false;
    json_each_member(json_get(session->topology->description, "irreversible_keys"), section, keys) {
        json_each_string(keys, key) {
            json_object *value = json_get(json_get(record_config(session->record), section), key);
            if (!value || json_equal(value, json_get(json_get(config, section), key)))
                continue;
            if (!is_known && !is_applied(session, release))
                return 0;

            is_known = true;
            if (json_set(json_ensure_object(config, section), key, json_ref(value)))
                return error_no_memory(error);
            session_printf(session, MEMORIES_EVENT_WARNING, "roll back",
                           "%s.%s is not rolled back, because the data depends on this setting; keep its new value in "
                           "your configuration file",
                           section, key);
        }
    }
    return 0;
}

/* ---- The archive ---- */

/* Without an archive or a schedule, the other keys of `backup` are not valid. */
static void remove_archive(json_object *config)
{
    json_object *backup = json_get(config, "backup");
    if (json_get(backup, "every"))
        json_object_object_del(backup, "archive");
    else
        json_object_object_del(config, "backup");
}

static int copy_archive(json_object *release, json_object *source)
{
    json_object *archive = care_archive_key(record_config(source));
    if (!archive) {
        remove_archive(record_config(release));
        return 0;
    }

    json_each_member(archive, key, value) {
        const char *name = secret_name(json_get_string(archive, key));
        if (name && secret_values_copy(record_secrets(release), record_secrets(source), name))
            return MEMORIES_NO_MEMORY;
    }
    return json_set_new(json_ensure_object(record_config(release), "backup"), "archive", json_copy(archive));
}

static int keep_whole_archive(struct session *session, json_object *release, json_object *last)
{
    json_object *previous = care_archive_key(record_config(release));
    json_object *present = care_archive_key(record_config(last));
    session_say(session, MEMORIES_EVENT_WARNING, "note",
                "backup.archive and its secrets are not rolled back; change them with an update");
    if (previous && present && care_archive_keep_s(previous) > care_archive_keep_s(present))
        session_printf(session, MEMORIES_EVENT_WARNING, "roll back",
                       "backup.archive.keep stays %s, so the archive still deletes all restore points that are "
                       "older than that. To restore the earlier release's longer retention, run: memories update %s "
                       "--set backup.archive.keep=%s",
                       care_archive_keep(present), session->id, care_archive_keep(previous));
    return copy_archive(release, last);
}

static int keep_archive_setting(struct session *session, json_object *release, json_object *last, const char *key)
{
    json_object *previous = care_archive_key(record_config(release));
    json_object *present = care_archive_key(record_config(last));
    json_object *value = json_get(present, key);
    const char *secret = secret_name(json_get_string(present, key));
    bool has_new_secret = secret && !secret_values_agree(record_secrets(release), record_secrets(last), secret);
    if (!has_new_secret && json_equal(value, json_get(previous, key)))
        return 0;

    session_printf(session, MEMORIES_EVENT_WARNING, "note",
                   "backup.archive.%s is not rolled back; change it with an update", key);
    if (has_new_secret && secret_values_copy(record_secrets(release), record_secrets(last), secret))
        return MEMORIES_NO_MEMORY;
    if (value)
        return json_set(previous, key, json_ref(value));

    json_object_object_del(previous, key);
    return 0;
}

/* Previous keys may have been revoked, and a shorter `keep` would delete the past. */
static int keep_access_and_past(struct session *session, json_object *release, json_object *last)
{
    json_object *previous = care_archive_key(record_config(release));
    json_object *present = care_archive_key(record_config(last));
    if (!previous || !present) {
        session_printf(session, MEMORIES_EVENT_WARNING, "roll back",
                       "this rollback turns backup.archive %s; with defaults: \"1.2\" in the configuration, "
                       "rollbacks leave backup.archive unchanged",
                       previous ? "on" : "off");
        return 0;
    }
    if (!care_archives_share_address(previous, present))
        return 0;

    bool would_shorten = care_archive_keep_s(previous) < care_archive_keep_s(present);
    if (would_shorten && keep_archive_setting(session, release, last, "keep"))
        return MEMORIES_NO_MEMORY;
    return FIRST_FAILURE(keep_archive_setting(session, release, last, "keys"),
                         keep_archive_setting(session, release, last, "role"));
}

static void omit_services_role(struct session *session, json_object *config)
{
    const char *key = services_role_key(session->provider->description);
    if (!key || !archive_role_of(config) || !json_get(config, key))
        return;

    json_object_object_del(config, key);
    session_printf(session, MEMORIES_EVENT_WARNING, "roll back",
                   "%s is not rolled back, because its earlier value would let the services use the archive's "
                   "role (backup.archive.role). If the services need this key, set it in an update that also "
                   "replaces the archive's role with access keys",
                   key);
}

static int keep_archive(struct session *session, json_object *release, memories_error **error)
{
    AUTO_JSON json_object *last = NULL;
    int failed = releases_last(session, &last, error);
    if (failed)
        return failed;

    bool has_archive = json_get(record_spec(release), "archive") || json_get(record_spec(last), "archive");
    if (!has_archive || !config_changes_archive(release, last))
        return 0;

    if (later_rule_applies(record_spec(last), RULE_ROLLBACK_KEEPS_ARCHIVE))
        failed = keep_whole_archive(session, release, last);
    else
        failed = keep_access_and_past(session, release, last);
    if (failed)
        return error_no_memory(error);

    omit_services_role(session, record_config(release));
    return 0;
}

/* ---- Where it leads ---- */

static json_object *refuse_none(const struct session *session, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "%s has no earlier working configuration to roll back to", session->id);
    return NULL;
}

static json_object *refuse_unknown(const struct session *session, int64_t number, memories_error **error)
{
    error_set(error, MEMORIES_NOT_FOUND, "%s has no release %" PRId64, session->id, number);
    error_hint(error, "the last %d releases are kept; list them with: memories releases %s", STORE_RELEASES_MAX,
               session->id);
    return NULL;
}

static json_object *find_kept(struct session *session, int64_t number, memories_error **error)
{
    AUTO_JSON json_object *release = NULL;
    if (store_release_find(session->store, session->id, number, &release, error))
        return NULL;
    if (!release)
        return number == STORE_LATEST_RELEASE ? refuse_none(session, error) : refuse_unknown(session, number, error);
    json_object *secrets = json_ensure_object(release, "secrets");
    if (secret_values_add_missing(secrets, record_secrets(session->record)) ||
        protection_keep(session, record_config(release)) || maintenance_keep(record_config(release), session->record))
        return error_null(error);
    return keep_archive(session, release, error) ? NULL : STEAL(release);
}

json_object *way_back_last_good(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *release = find_kept(session, STORE_LATEST_RELEASE, error);
    if (release && !record_is_release(session->record) && keep_irreversible(session, release, error))
        return NULL;
    return STEAL(release);
}

static json_object *stay(struct session *session, int64_t number, memories_error **error)
{
    session_printf(session, MEMORIES_EVENT_WARNING, "note", "%s is at release %" PRId64 " already%s", session->id,
                   number,
                   pending_get(session->record, PENDING_ROLLED_BACK)
                       ? ", because its last update was rolled back; to roll back further, specify a release number"
                       : "");
    return releases_recorded(session->store, session->record, error);
}

json_object *way_back_to(struct session *session, uint32_t number, memories_error **error)
{
    bool has_worked = record_is_release(session->record);
    if (!number && !has_worked)
        return way_back_last_good(session, error);
    AUTO_JSON json_object *list = releases_list(session->store, session->record, error);
    if (!list)
        return NULL;
    json_object *origins = json_get_array(list, "releases");
    int64_t present = has_worked ? json_get_int(json_at(origins, json_count(origins) - 1), "number", 0) : 0;
    /* Whoever answers a failed update with a roll-back does not mean the release before the one that works. */
    int64_t wanted = number ? number : pending_get(session->record, PENDING_ROLLED_BACK) ? present : present - 1;
    if (!wanted)
        return refuse_none(session, error);
    if (wanted == present)
        return stay(session, present, error);
    AUTO_JSON json_object *release = find_kept(session, wanted, error);
    return !release || (was_scaled_after(origins, wanted) && keep_counts(session, release, error)) ? NULL
                                                                                                   : STEAL(release);
}
