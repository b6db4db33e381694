/* roles.c - the leader and the followers in a command's result, see roles.h */
#include "operations/status/roles.h"

#include "common/base/text.h"
#include "core/base/json.h"
#include "core/store/members.h"
#include "operations/session/verdict.h"

bool roles_are_recorded(json_object *record)
{
    return json_get_string(record_result(record), "leader_node") != NULL;
}

static int put_followers(json_object *result, json_object *members, const char *leader)
{
    json_object *followers = json_set_new_array(result, "follower_nodes");
    if (!followers)
        return MEMORIES_NO_MEMORY;

    json_each(members, member) {
        const char *name = json_get_string(member, "name");
        if (name && !text_equals(name, leader) && json_add_string(followers, name))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int roles_refresh(json_object *record, json_object *status)
{
    json_object *result = record_result(record);
    const char *leader = json_get_string(status, "leader");
    bool omits_leader = status && !json_object_object_get_ex(status, "leader", NULL); /* the field is optional */
    if (!roles_are_recorded(record) || omits_leader || json_says(result, "leader_node", leader))
        return 0;

    if (!leader && !verdict_is_strict(record))
        return 0; /* programs for earlier releases expect a leader */
    if (!leader) {
        json_object_object_del(result, "leader_node");
        json_object_object_del(result, "follower_nodes");
        return 0;
    }

    if (json_set_string(result, "leader_node", leader))
        return MEMORIES_NO_MEMORY;
    return json_get(result, "follower_nodes") ? put_followers(result, json_get_array(status, "members"), leader) : 0;
}
