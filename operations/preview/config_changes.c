/* config_changes.c - what differs between two configurations, see differences.h */
#include "operations/preview/differences.h"

#include <string.h>

#include "common/product/archive_role.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/store/resource.h"
#include "operations/blueprint/secret_values.h"
#include "operations/bootstrap/notes.h"
#include "operations/config/care_keys.h"
#include "operations/record/care.h"
#include "operations/record/defaults.h"
#include "operations/record/maintenance.h"

#define BOOTSTRAP "bootstrap"

/* ---- The keys ---- */

json_object *config_changes_mark_secrets(json_object *config, json_object *old_values, json_object *new_values)
{
    AUTO_JSON json_object *marks = json_object_new_object();
    json_each_member(old_values, name, value) {
        if (secret_is_name(name) && !secret_values_agree(old_values, new_values, name) &&
            json_set_string(marks, name, "(a new value)"))
            return NULL;
    }
    return marks ? secret_values_put(config, marks) : NULL;
}

static json_object *shown_of(const struct session *session, json_object *config, bool reveals, memories_error **error)
{
    return reveals ? json_ref(config) : blueprint_redact(session->topology, session->provider, config, error);
}

/* A deployment has defaults without the key too, so the line shows the values in effect. */
static int describe_defaults(const struct session *session, json_object *lines, json_object *before, json_object *after)
{
    json_object *line = json_find(lines, "input", DEFAULTS_KEY);
    if (!line || config_key_is_taken(DEFAULTS_KEY, session->topology->description, session->provider->description))
        return 0;

    enum defaults previous = defaults_stored(record_spec(before)), next = defaults_stored(record_spec(after));
    if (previous == DEFAULTS_UNKNOWN || next == DEFAULTS_UNKNOWN)
        return 0;
    if (previous != next)
        return json_set_format(line, "text", DEFAULTS_KEY ": %s -> %s", defaults_text(previous), defaults_text(next));

    const char *change = json_get(record_config(after), DEFAULTS_KEY) ? "added" : "removed";
    return json_set_format(line, "text", DEFAULTS_KEY ": the key is %s, and the value stays %s", change,
                           defaults_text(next));
}

json_object *config_changes(const struct session *session, json_object *before, json_object *after, bool reveals,
                            memories_error **error)
{
    AUTO_JSON json_object *lines = json_object_new_array();
    AUTO_JSON json_object *old_config = maintenance_omitted(before);
    AUTO_JSON json_object *new_config = maintenance_omitted(after);
    AUTO_JSON json_object *marked =
        config_changes_mark_secrets(new_config, record_secrets(before), record_secrets(after));
    if (!lines || !old_config || !marked)
        return error_null(error);
    if (json_equal(old_config, marked))
        return STEAL(lines);
    AUTO_JSON json_object *old_shown = shown_of(session, old_config, reveals, error);
    AUTO_JSON json_object *new_shown = old_shown ? shown_of(session, new_config, reveals, error) : NULL;
    if (!new_shown)
        return NULL;
    if (differences_add_keys(lines, (struct version){ old_config, old_shown }, (struct version){ marked, new_shown }))
        return error_null(error);
    return describe_defaults(session, lines, before, after) ? error_null(error) : STEAL(lines);
}

static json_object *care_keys(const struct session *session, json_object *design)
{
    return care_keys_of(record_config(design), session->topology->description, session->provider->description);
}

int config_changes_care(const struct session *session, json_object *before, json_object *after)
{
    AUTO_JSON json_object *old_keys = care_keys(session, before), *new_keys = care_keys(session, after);
    AUTO_JSON json_object *marked =
        config_changes_mark_secrets(new_keys, record_secrets(before), record_secrets(after));
    return old_keys && marked ? !json_equal(old_keys, marked) : -1;
}

bool config_changes_archive(json_object *before, json_object *after)
{
    json_object *archive = care_archive_key(record_config(after));
    AUTO_JSON json_object *marked =
        archive ? config_changes_mark_secrets(archive, record_secrets(before), record_secrets(after)) : NULL;
    return !json_equal(care_archive_key(record_config(before)), marked);
}

static int warn_of_expiry(const struct session *session, json_object *config, json_object *notes)
{
    json_object *before = care_archive_key(record_config(session->record));
    json_object *after = care_archive_key(config);
    if (!json_get(record_spec(session->record), "archive") || !care_archives_share_address(before, after) ||
        care_archive_keep_s(after) >= care_archive_keep_s(before))
        return 0;

    const char *previous = care_archive_keep(before);
    const char *keep = care_archive_keep(after);
    AUTO_FREE char *text = text_format(
        "shortened from %s to %s%s: the archive at %s will delete all history older than %s, which then can't be "
        "restored. The node waits 24 hours first. To undo this before then, run: memories update %s --set "
        "backup.archive.keep=%s",
        previous, keep, json_get(after, "keep") ? "" : " (the default)", json_get_string(after, "to"), keep,
        session->id, previous);
    return notes_warn(notes, "config.backup.archive.keep", text);
}

static int warn_of_reused_role(const struct session *session, json_object *config, json_object *notes)
{
    const char *key = services_role_key(session->provider->description);
    const char *role = archive_role_of(config);
    if (!key || !role || !json_says(record_config(session->record), key, role))
        return 0;

    AUTO_FREE char *text =
        text_format("the services previously used the archive's identity (through the key %s), so their cloud "
                    "access tokens can delete the archive for several more hours; give the archive a separate "
                    "identity",
                    key);
    return notes_warn(notes, ARCHIVE_ROLE_WHERE, text);
}

int config_changes_warn_of_archive(const struct session *session, json_object *config, json_object *notes)
{
    return FIRST_FAILURE(warn_of_expiry(session, config, notes), warn_of_reused_role(session, config, notes));
}

bool config_changes_programs(json_object *before, json_object *after)
{
    AUTO_JSON json_object *old_spec = secret_values_put(record_spec(before), record_secrets(before));
    AUTO_JSON json_object *new_spec = secret_values_put(record_spec(after), record_secrets(after));
    AUTO_JSON json_object *old_nodes = json_index(json_get_array(old_spec, "nodes"), "name");
    json_each(json_get_array(new_spec, "nodes"), node) {
        json_object *old_node = json_get(old_nodes, json_get_string(node, "name"));
        if (old_node && !json_equal(json_get(old_node, BOOTSTRAP), json_get(node, BOOTSTRAP)))
            return true;
    }
    return !json_equal(json_get(old_spec, "services"), json_get(new_spec, "services")) ||
           !json_same_members(json_get_object(old_spec, "pinned"), json_get_object(new_spec, "pinned"));
}

/* ---- The keys and the other lines of a plan ---- */

static const char *input_of(json_object *line)
{
    return json_get_string_or(line, "input", "");
}

/* What follows `beginning` in a path, if that ends with a whole key: "", ".a" or "[1]". Otherwise NULL. */
static const char *rest_of(const char *path, const char *beginning)
{
    size_t length = strlen(beginning);
    return !strncmp(path, beginning, length) && strchr(".[", path[length]) ? path + length : NULL;
}

/* ".command[1]" of "workload.command[1]". Dots in brackets belong to a name. */
static const char *last_key(const char *path)
{
    const char *last = path;
    int depth = 0;
    for (const char *at = path; *at; at++) {
        depth += (*at == '[') - (*at == ']');
        if (*at == '.' && !depth)
            last = at;
    }
    return last;
}

/* A topology copies many keys into the bootstrap, under the same name. The old value may differ: it may be a default.
 */
static bool repeats_key(json_object *line, json_object *keys)
{
    const char *name = last_key(input_of(line));
    json_each(keys, key)
        if (!strcmp(last_key(input_of(key)), name) && json_equal(json_get(key, "after"), json_get(line, "after")))
            return true;
    return false;
}

/* An effect on "bootstrap.files[a]" is told as one on "workload.files[a]", if the configuration changes there. */
static int reword_effect(json_object *line, json_object *keys)
{
    const char *text = json_get_string(line, "text") + strlen(BOOTSTRAP);
    AUTO_FREE char *list = strndup(text, strcspn(text, "[:"));
    for (size_t i = 0; list && i < json_count(keys); i++) {
        const char *key = input_of(json_object_array_get_idx(keys, i)), *found = strstr(key, list);
        if (found && rest_of(found, list))
            return json_set_format(line, "text", "%.*s%s", (int)(found - key), key, text);
    }
    return list ? 0 : MEMORIES_NO_MEMORY;
}

static int relate_operation(json_object *lines, json_object *keys)
{
    int failed = 0;
    json_each_while(lines, line, !failed) {
        if (!rest_of(input_of(line), BOOTSTRAP))
            continue;
        if (json_get_bool(line, "effect", false))
            failed = reword_effect(line, keys);
        else if (repeats_key(line, keys))
            failed = json_set_bool(line, "repeated", true);
    }
    return failed;
}

static int mark_below(json_object *keys, const char *path)
{
    int failed = path ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(keys, key, !failed)
        if (rest_of(input_of(key), path))
            failed = json_set_bool(key, "repeated", true);
    return failed;
}

/* The lines of a service are in the words of the file already. One that is removed needs none. */
static int relate_service(json_object *service, json_object *keys)
{
    const char *name = json_get_string(service, "service");
    if (!strcmp(json_get_string(service, "change"), "remove")) {
        AUTO_FREE char *path = text_format("services[%s]", name);
        return mark_below(keys, path);
    }
    int failed = 0;
    json_each_while(json_get_array(service, "changes"), line, !failed) {
        AUTO_FREE char *path = text_format("services[%s].%s", name, input_of(line));
        failed = mark_below(keys, path);
    }
    return failed;
}

int config_changes_relate(json_object *details)
{
    json_object *keys = json_get_array(details, "config_changes"), *settings = json_get_array(details, "settings");
    json_object *operations = json_get_array(details, "operations"), *services = json_get_array(details, "services");
    int failed = 0;
    json_each_while(operations, operation, !failed)
        failed = relate_operation(json_get_array(operation, "changes"), keys);
    json_each_while(services, service, !failed)
        failed = relate_service(service, keys);
    json_each_while(settings, setting, !failed)
        failed = mark_below(keys, input_of(setting));
    return failed;
}
