/* losses.c - names what a transfer leaves behind, and what works differently after it; see transfer.h */
#include "operations/transfer/transfer.h"

#include "common/product/notes.h"
#include "common/product/transfer.h"
#include "common/product/workload.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/backup_tokens.h"
#include "operations/blueprint/used.h"
#include "operations/bootstrap/notes.h"
#include "operations/transfer/converter.h"
#include "operations/transfer/places.h"

/* ---- Tokens ---- */

/* The member by which two configurations mean the same token. */
static const char *key_of(json_object *token)
{
    return json_get(token, "sha256") ? "sha256" : "name";
}

/* after: NULL if the new configuration does not grant it. 0 or non-zero. */
typedef int token_visitor(const char *title, json_object *before, json_object *after, json_object *result);

static int compare_tokens(struct transfer_side from, struct transfer_side to, token_visitor *visit, json_object *result)
{
    if (transfer_content_of(from, to) != TRANSFER_NOTES)
        return 0;

    AUTO_JSON json_object *had = backup_tokens_granted(from.config), *wanted = backup_tokens_granted(to.config);
    int failed = !had || !wanted;
    json_each_while(had, token, !failed) {
        const char *key = key_of(token), *value = json_get_string_or(token, key, "?");
        failed = visit(SHORT_TEXT(100, "the token with the %s %.64s", key, value), token, json_find(wanted, key, value),
                       result);
    }
    return failed;
}

static int add_lost_token(const char *title, json_object *before, json_object *after, json_object *losses)
{
    return after ? 0 : json_set_format(losses, title, "%s (not configured in server.gateway)", title);
}

/* New string. */
static char *describe_grant(json_object *token)
{
    const char *right = json_get_string_or(token, "right", SERVER_DEFAULT_RIGHT);
    const char *space = json_get_string_or(token, "space", SERVER_DEFAULT_SPACE);
    if (text_equals(space, "*"))
        return text_format("the access right %s in all spaces", right);
    return text_format("the access right %s in the space %s", right, space);
}

static int note_changed_token(const char *title, json_object *before, json_object *after, json_object *notes)
{
    AUTO_FREE char *had = describe_grant(before), *gets = describe_grant(after);
    if (!had || !gets)
        return MEMORIES_NO_MEMORY;
    if (!after || text_equals(had, gets))
        return 0;

    AUTO_FREE char *text = text_format("%s keeps its value, but will grant %s instead of %s", title, gets, had);
    return notes_warn(notes, "config.server.gateway.tokens", text);
}

/* ---- Used deployments ---- */

/* The id of the entry of `uses` with this name, or with this id, which may be NULL; or NULL. */
static const char *find_used(json_object *used, const char *name, const char *id)
{
    json_object *names = json_get_array(used, "names"), *ids = json_get_array(used, "ids");
    for (size_t i = 0; i < json_count(ids); i++)
        if (text_equals(json_string_at(names, i), name) || text_equals(json_string_at(ids, i), id))
            return json_string_at(ids, i);
    return NULL;
}

/* NULL if it has none, or if that is unknown. */
static const char *database_in(json_object *used, const char *id)
{
    return id ? json_get_string(json_get(json_get(used, "accounts"), id), "name") : NULL;
}

/* A backup of 1.1.0 or earlier has only the configuration's entry. */
static int add_lost_use(struct transfer_side from, struct transfer_side to, json_object *entry, json_object *losses)
{
    const char *name = uses_entry_name(entry), *id = find_used(from.used, name, NULL);
    const char *new_id = find_used(to.used, name, id), *gets = database_in(to.used, new_id);
    const char *had = from.used ? database_in(from.used, id) : json_get_string(entry, "database");
    AUTO_FREE char *kind = text_format("the use of %s", name);
    if (!kind)
        return MEMORIES_NO_MEMORY;

    if (!new_id)
        return json_set_format(losses, kind, "%s, whose data stays in that deployment: add that deployment to `uses`",
                               kind);
    if (!had || text_equals(had, gets))
        return 0;
    return json_set_format(losses, kind,
                           "the database %s of %s, since the application would get %s: write uses: [{name: %s, "
                           "database: %s}]",
                           had, name, gets ? gets : "none", name, had);
}

/* ---- Losses ---- */

/* Their programs may write these files only when they stop. */
static int add_stores(json_object *workload, json_object *losses)
{
    if (json_get(workload, "database") &&
        json_set_string(losses, TRANSFER_LOSS_DATABASE,
                        "the data of workload.database (first move the data into a PostgreSQL cluster, and list the "
                        "cluster in `uses`)"))
        return MEMORIES_NO_MEMORY;
    return json_get(workload, "cache")
               ? json_set_string(losses, TRANSFER_LOSS_CACHE, "the data stored in workload.cache")
               : 0;
}

static int add_left_out(json_object *report, json_object *losses)
{
    int failed = 0;
    json_each_member(json_get_object(report, "left_out"), kind, count) {
        const char *advice = json_get_string(json_get(report, "advice"), kind);
        failed |= json_set_format(losses, kind, "the %s (%" PRId64 ")%s%s", kind, json_object_get_int64(count),
                                  advice ? ": " : "", advice ? advice : "");
    }
    return failed;
}

json_object *transfer_list_losses(struct transfer_side from, struct transfer_side to, bool is_new, json_object *report)
{
    AUTO_JSON json_object *losses = json_object_new_object();
    int failed = !losses || add_left_out(report, losses) || add_stores(json_get(from.config, "workload"), losses) ||
                 json_set_all(losses, json_get_object(from.surroundings, "omitted"));
    if (transfer_content_of(from, to) == TRANSFER_FILES)
        failed |= places_add_losses(from, to, losses);

    /* A deployment that exists keeps its own tokens and databases. */
    if (is_new)
        failed |= compare_tokens(from, to, add_lost_token, losses);
    json_each_while(json_get_array(from.config, "uses"), entry, is_new)
        failed |= add_lost_use(from, to, entry, losses);
    return failed ? NULL : STEAL(losses);
}

json_object *transfer_name_losses(json_object *losses)
{
    AUTO_JSON json_object *texts = losses ? json_object_new_array() : NULL;
    json_each_member(losses, kind, text)
        if (json_add(texts, json_ref(text)))
            return NULL;
    return STEAL(texts);
}

int transfer_refuse_unannounced(json_object *losses, json_object *announced, memories_error **error)
{
    json_each_member(losses, kind, text) {
        if (json_has_string(announced, kind))
            continue;

        error_set(error, MEMORIES_CONFLICT,
                  "data that was written since the check at the start of the migration can't be transferred to the "
                  "new deployment");
        error_cause(error, "the new deployment would lack %s", json_object_get_string(text));
        error_hint(error, "add a place to store the newly written data to the configuration, or run the command again "
                          "to list the data that would be lost");
        return MEMORIES_CONFLICT;
    }
    return 0;
}

/* ---- Changes ---- */

/* Nothing tells which files of %d a program has written to its home. Without %d, all of them count as losses. */
static int note_home(struct transfer_side from, struct transfer_side to, json_object *notes)
{
    json_object *workload = json_get(to.config, "workload");
    if (!text_equals(from.topology, "standalone") || images_has_own(workload) || !converter_names_data(to.config) ||
        json_get(json_get(workload, "environment"), "HOME"))
        return 0;

    return notes_warn(notes, "config.workload.environment",
                      "the variable HOME was the data directory (%d), but is /tmp on a swarm; if the programs keep "
                      "files in their home directory, set HOME: \"%d\"");
}

int transfer_note_changes(struct transfer_side from, struct transfer_side to, bool is_new, json_object *notes)
{
    if (transfer_content_of(from, to) == TRANSFER_FILES)
        return FIRST_FAILURE(places_note_unkept(from, to, notes), note_home(from, to, notes));
    return is_new ? compare_tokens(from, to, note_changed_token, notes) : 0;
}
