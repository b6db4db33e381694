/* hosts.c - the content of a node's /etc/hosts, see hosts.h */
#include "plugins/providers/local/node/hosts.h"

#include <string.h>

#include "common/base/buffer.h"

char *hosts_text(const struct host_name *hosts, size_t count, const char *hostname, const char *address)
{
    struct buffer text = { 0 };
    bool own = false;
    buffer_add(&text, "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n");
    for (size_t i = 0; i < count; i++) {
        buffer_printf(&text, "%s %s\n", hosts[i].address, hosts[i].name);
        own = own || !strcmp(hosts[i].name, hostname);
    }
    if (!own)
        buffer_printf(&text, "%s %s\n", address ? address : "127.0.1.1", hostname);
    return buffer_take(&text);
}
