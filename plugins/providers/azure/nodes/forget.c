/*
 * forget.c - secrets leave the user data of machines whose nodes have them
 *
 * User data are changed while a machine runs (learn.microsoft.com/azure/virtual-machines/user-data); the next boot
 * reads what is there then. Tags are written as a whole, so that all machines are looked at first, by one list.
 */
#include "common/base/json.h"
#include "plugins/common/cloud/nodes/user_data.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/nodes/machines.h"
#include "plugins/providers/azure/objects/looks.h"

/* Until this change has ended, Azure shows the machine as updating and refuses other changes. */
static int32_t compose(struct objects *objects, struct object *object, struct rest_request *request)
{
    struct observed observed = { 0 };
    if (!object->seen) {
        object_fail_with(objects, object, MEMORIES_NOT_FOUND, NULL, "Azure does not list the virtual machine");
        return MEMORIES_OK;
    }
    if (!machine_holds_secrets(object->seen)) {
        kind_machine.judge(object->seen, &observed); /* an earlier request has done it */
        object_answer_forgotten(objects, object, observed.state);
        return MEMORIES_OK;
    }
    *request = object_request(objects, object, "PATCH", NULL, json_object_new_object());
    json_object *tags = json_set_new_object(request->body, "tags");
    if (json_set_all(tags, json_get_object(object->seen, "tags")) |
        json_set_string(tags, USER_DATA_MARK, USER_DATA_FORGOTTEN) | !json_set_new_object(request->body, "properties"))
        return plugin_no_memory(objects->call);
    return machine_set_user_data(objects, object, USER_DATA_WITHOUT_SECRETS, request->body);
}

int32_t objects_forget(struct objects *objects)
{
    int32_t code = objects_see(objects, &kind_machine);
    return code ? code : objects_run_errand(objects, &(struct errand){ compose, object_take_change, NULL });
}
