/* compatibility.c - what can pass from one configuration to another, see transfer.h */
#include "operations/transfer/transfer.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/backup_tokens.h"

static bool is_topology(struct transfer_side side, const char *name)
{
    return text_equals(side.topology, name);
}

static bool has_workload(struct transfer_side side)
{
    return (is_topology(side, "standalone") || is_topology(side, "swarmed")) && json_get(side.config, "workload");
}

static bool has_server(struct transfer_side side)
{
    bool is_asked_for = json_get(side.config, "server");
    if (is_topology(side, "standalone"))
        return !has_workload(side);
    if (is_topology(side, "swarmed"))
        return is_asked_for || (!has_workload(side) && !json_get(side.config, "services"));
    return is_topology(side, "consensus") && is_asked_for;
}

enum transfer_content transfer_content_of(struct transfer_side from, struct transfer_side to)
{
    if (has_server(from) && has_server(to))
        return TRANSFER_NOTES;
    return has_workload(from) && has_workload(to) ? TRANSFER_FILES : TRANSFER_NOTHING;
}

bool transfer_is_possible(struct transfer_side from, struct transfer_side to)
{
    return transfer_content_of(from, to) != TRANSFER_NOTHING;
}

/* ---- Volumes ---- */

/* A workload's volume is "NAME:/PATH", and that of a swarm's service an object. */
static int add_volumes(json_object *names, json_object *owner)
{
    json_each(json_get_array(owner, "volumes"), volume) {
        bool is_text = json_object_is_type(volume, json_type_string);
        const char *text = is_text ? json_object_get_string(volume) : json_get_string_or(volume, "name", "");
        AUTO_FREE char *name = strndup(text, strcspn(text, ":"));
        if (!name || (*name && !json_has_string(names, name) && json_add_string(names, name)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* Services are a list or a mapping. */
static int add_volumes_of_services(json_object *names, json_object *owner)
{
    int failed = 0;
    json_each(json_get_array(owner, "services"), listed)
        failed |= add_volumes(names, listed);
    json_each_member(json_get_object(owner, "services"), name, mapped)
        failed |= add_volumes(names, mapped);
    return failed;
}

json_object *transfer_workload_volumes(json_object *config)
{
    json_object *workload = json_get(config, "workload");
    AUTO_JSON json_object *names = json_object_new_array();
    if (!names || add_volumes(names, workload) || add_volumes_of_services(names, workload))
        return NULL;

    json_sort_strings(names);
    return STEAL(names);
}

static int add_lost_volumes(struct transfer_side from, struct transfer_side to, json_object *losses)
{
    bool takes_files = transfer_content_of(from, to) == TRANSFER_FILES;
    AUTO_JSON json_object *had = transfer_workload_volumes(from.config);
    AUTO_JSON json_object *wanted = transfer_workload_volumes(takes_files ? to.config : NULL);
    int failed = !had || !wanted || add_volumes_of_services(had, from.config);

    json_each_string_while(had, name, !failed)
        if (!json_has_string(wanted, name))
            failed = json_add_format(losses, "the volume %s", name);
    return failed ? MEMORIES_NO_MEMORY : 0;
}

/* ---- Other losses ---- */

int transfer_add_lost_stores(struct transfer_side from, json_object *losses)
{
    json_object *workload = json_get(from.config, "workload");
    if (json_get(workload, "database") &&
        json_add_string(losses, "the data of workload.database (first move them into a cluster, by `uses`)"))
        return MEMORIES_NO_MEMORY;
    return json_get(workload, "cache") ? json_add_string(losses, "the keys of workload.cache") : 0;
}

int transfer_add_lost_tokens(struct transfer_side from, struct transfer_side to, json_object *losses)
{
    if (transfer_content_of(from, to) != TRANSFER_NOTES)
        return 0;

    AUTO_JSON json_object *had = backup_tokens_granted(from.config), *wanted = backup_tokens_granted(to.config);
    int failed = !had || !wanted;
    json_each_while(had, token, !failed) {
        const char *key = json_get(token, "sha256") ? "sha256" : "name";
        const char *value = json_get_string_or(token, key, "?");
        if (!json_find(wanted, key, value))
            failed =
                json_add_format(losses, "the token with the %s %.64s (server.gateway does not grant it)", key, value);
    }
    return failed ? MEMORIES_NO_MEMORY : 0;
}

json_object *transfer_foresee_losses(struct transfer_side from, struct transfer_side to)
{
    AUTO_JSON json_object *losses = json_object_new_array();
    bool loses_notes = has_server(from) && transfer_content_of(from, to) != TRANSFER_NOTES;
    if (!losses || (loses_notes && json_add_string(losses, "the notes of the Memories Server")))
        return NULL;

    if (transfer_add_lost_stores(from, losses) || transfer_add_lost_tokens(from, to, losses) ||
        add_lost_volumes(from, to, losses))
        return NULL;
    return STEAL(losses);
}
