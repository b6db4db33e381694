/* enter.c - the slot `enter` of clouds, see slots.h */
#include "plugins/common/cloud/slots.h"

#include <memories/kit/ssh.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

int32_t cloud_enter(struct memories_call *call, const char *request, const char *user)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of enter");
    if (!document)
        return MEMORIES_INTERNAL;
    json_object *outputs = json_get_object(json_get_object(document, "resource"), "outputs");
    /* A cloud gives an address to one machine after the other: its key is remembered by the machine's id. */
    const struct ssh_login login = {
        .destination = json_get_string(outputs, "address"),
        .user = user,
        .host_key_alias = json_get_string(outputs, "instance_id"),
    };
    return ssh_enter(call, document, &login);
}
