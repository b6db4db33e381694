/* hosts.c - the content of a node's /etc/hosts, see node_client.h */
#include "plugins/providers/local/node/node_client.h"

#include "common/base/buffer.h"
#include "common/base/json.h"

char *hosts_text(json_object *hosts, const char *hostname, const char *address)
{
    struct buffer text = { 0 };
    buffer_add(&text, "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n");
    json_each_member(hosts, name, known)
        buffer_printf(&text, "%s %s\n", json_object_get_string(known), name);
    if (!json_get(hosts, hostname))
        buffer_printf(&text, "%s %s\n", address ? address : "127.0.1.1", hostname);
    return buffer_take(&text);
}
