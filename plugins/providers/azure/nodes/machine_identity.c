/* machine_identity.c - a machine's managed identities, see machines.h */
#include "plugins/providers/azure/nodes/machines.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/api/formats.h"

#define USERS "userAssignedIdentities"

/* The value of TAG_IDENTITY: an id may be longer than a tag. NULL: no memory. */
static const char *mark_of(struct memories_call *call, const char *id)
{
    const char *key = id_key(call, id);
    char hash[SHA256_HEX];
    return key && digest_sha256_hex(key, strlen(key), hash) ? plugin_format(call, "%.16s", hash) : NULL;
}

static const char *type_of(bool has_system, bool has_users)
{
    return has_users ? (has_system ? "SystemAssigned, UserAssigned" : "UserAssigned")
                     : (has_system ? "SystemAssigned" : "None");
}

static int add_user(struct memories_call *call, const char *id, json_object *users, json_object *tags)
{
    const char *mark = mark_of(call, id);
    return !mark || !json_set_new_object(users, id) || json_set_string(tags, TAG_IDENTITY, mark);
}

int machine_add_identity(struct memories_call *call, json_object *inputs, json_object *body)
{
    const char *id = json_get_string(inputs, "managed_identity");
    bool logs = json_get_bool(inputs, "logs", false);
    if (!id && !logs)
        return 0;
    json_object *identity = json_set_new_object(body, "identity");
    return json_set_string(identity, "type", type_of(logs, id)) ||
           (id && add_user(call, id, json_set_new_object(identity, USERS), json_get_object(body, "tags")));
}

bool machine_has_identity(json_object *inputs, json_object *machine)
{
    const char *wanted = json_get_string(inputs, "managed_identity");
    json_each_member(json_get_object(json_get_object(machine, "identity"), USERS), id, details)
        if (is_same_id(id, wanted))
            return true;
    return !wanted;
}

/* Puts null, by which a PATCH removes it, for the identity that was assigned earlier and is not wanted any more.
 * *staying: how many others the machine has. */
static int drop_former(struct memories_call *call, const char *wanted, json_object *machine, json_object *users,
                       size_t *staying)
{
    const char *assigned = json_get_string(json_get_object(machine, "tags"), TAG_IDENTITY);
    json_each_member(json_get_object(json_get_object(machine, "identity"), USERS), id, details) {
        const char *mark = mark_of(call, id);
        bool stays = is_same_id(id, wanted) || !text_equals(mark, assigned);
        if (!mark || (!stays && json_object_object_add(users, id, NULL)))
            return MEMORIES_NO_MEMORY;
        *staying += stays;
    }
    return 0;
}

int32_t machine_advance_identity(struct objects *objects, struct object *object, json_object *machine)
{
    const char *wanted = json_get_string(object->inputs, "managed_identity");
    const char *type = json_get_string(json_get_object(machine, "identity"), "type");
    bool had_system = type && strstr(type, "SystemAssigned"), logs = json_get_bool(object->inputs, "logs", false);
    AUTO_JSON json_object *body = json_object_new_object(), *users = json_object_new_object();
    AUTO_JSON json_object *tags = json_object_new_object();
    size_t staying = 0;
    if (!users || !tags || json_set_all(tags, json_get_object(machine, "tags")) ||
        drop_former(objects->call, wanted, machine, users, &staying))
        return plugin_no_memory(objects->call);
    json_object_object_del(tags, TAG_IDENTITY);
    int failed = machine_has_identity(object->inputs, machine) ? 0 : add_user(objects->call, wanted, users, tags);
    bool changes_users = json_object_object_length(users), has_users = staying || wanted;
    if (!failed && !changes_users && (had_system || !logs))
        return MEMORIES_OK;
    json_object *identity = json_set_new_object(body, "identity");
    failed |= json_set_string(identity, "type", type_of(had_system || logs, has_users));
    if (changes_users)
        failed |= json_set(body, "tags", json_ref(tags)) || (has_users && json_set(identity, USERS, json_ref(users)));
    return failed ? plugin_no_memory(objects->call) : object_change(objects, object, "PATCH", NULL, body);
}
