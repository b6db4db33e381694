/* spec_ports.c - the ports of nodes whose hosts are shared: spec.listeners and spec.port_offset (see spec.h) */
#include <string.h>

#include "common/base/json.h"
#include "sdk/kit/spec.h"

static bool shares_hosts(const struct spec *spec)
{
    return json_get(spec->request, "port_offset");
}

/* A new one is for its host alone. NULL: no memory. */
static json_object *ensure_listener(struct spec *spec, const char *protocol, int port)
{
    json_object *listeners = json_ensure_array(spec->document, "listeners");
    json_each(listeners, listener)
        if (json_get_int(listener, "port", 0) == port && json_says(listener, "protocol", protocol))
            return listener;
    json_object *listener = json_add_new_object(listeners);
    spec->failed |= json_set_int(listener, "port", port) || json_set_string(listener, "protocol", protocol) ||
                    json_set_string(listener, "access", "host");
    return listener;
}

void spec_listen(struct spec *spec, const char *protocol, int port, const char *source)
{
    if (!shares_hosts(spec))
        return;
    json_object *listener = ensure_listener(spec, protocol, port);
    bool is_network = !strcmp(source, "network"), is_inner = is_network || !strcmp(source, SPEC_OPERATORS);
    bool is_wider = is_network ? json_says(listener, "access", "host") : !json_says(listener, "access", "public");
    if (is_wider)
        spec->failed |= json_set_string(listener, "access", is_inner ? source : "public");
}

void spec_let_ports_move(struct spec *spec)
{
    if (shares_hosts(spec))
        spec->failed |= json_set_int(spec->document, "port_offset", json_get_int(spec->request, "port_offset", 0));
}

int spec_inner_port(const struct spec *spec, int usual)
{
    return usual + (int)json_get_int(spec->document, "port_offset", 0);
}

int spec_use_inner_port(struct spec *spec, int usual)
{
    int port = spec_inner_port(spec, usual);
    json_object *listener = shares_hosts(spec) ? ensure_listener(spec, "tcp", port) : NULL;
    if (json_get(spec->document, "port_offset"))
        spec->failed |= json_set_bool(listener, "movable", true);
    return port;
}
