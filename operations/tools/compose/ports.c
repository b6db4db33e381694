/* ports.c - `ports` of a service, see compose.h */
#include <string.h>

#include "operations/tools/compose/compose.h"

#define PORT_MAX 65535
#define RANGE_PORTS_MAX 100
#define PORT_BYTES 64 /* about, in the configuration */

struct range {
    int64_t first, last;
};

/* Cuts what follows the last `separator` off *text, and returns it. NULL: there is none. */
static const char *cut_last(struct import *import, const char **text, char separator)
{
    const char *found = *text ? strrchr(*text, separator) : NULL;
    if (found)
        *text = import_format(import, "%.*s", (int)(found - *text), *text);
    return found ? found + 1 : NULL;
}

struct compose_port ports_read(struct import *import, json_object *entry, const char *key)
{
    const char *rest = compose_text(entry);
    struct compose_port port = { 0 };
    if (!rest) {
        port.host_ip = import_take_text(import, entry, "host_ip");
        port.published = import_take_text(import, entry, "published");
        port.target = import_take_text(import, entry, "target");
        port.protocol = import_take_text(import, entry, "protocol");
        if (compose_is_among(json_get_string(entry, "mode"), "host"))
            import_take(import, entry, "mode");
        leftovers_note(import, entry, key);
        return port;
    }
    port.protocol = cut_last(import, &rest, '/');
    port.target = cut_last(import, &rest, ':');
    if (!port.target) {
        port.target = rest;
        return port;
    }
    port.published = cut_last(import, &rest, ':');
    *(port.published ? &port.host_ip : &port.published) = rest;
    return port;
}

static bool read_range(struct import *import, const char *text, struct range *range)
{
    const char *last = cut_last(import, &text, '-');
    return compose_read_integer(text, PORT_MAX, &range->first) &&
           compose_read_integer(last ? last : text, PORT_MAX, &range->last) && range->first &&
           range->first <= range->last;
}

/* false: the rest of its range would be refused alike. */
static bool publish(struct import_service *service, const struct import_port *port)
{
    struct import *import = service->import;
    const struct import_target *target = import->target;
    const char *name = import_format(import, "%lld/%s", (long long)port->published, port->is_udp ? "udp" : "tcp");
    const char *owner = json_get_string(import->published, name);
    if (!owner && compose_is_among(name, target->reserved_ports))
        owner = target->reserved_by;
    if (owner) {
        import_note(import, port->key,
                    import_format(import, "choose another port to publish, and add it under %s", target->ports_key),
                    "not imported: port %s is used by %s", name, owner);
        return true;
    }

    if (!target->add_port(service, port))
        return false;
    import_check(import, json_set_string(import->published, name, service->key));
    return true;
}

static void publish_range(struct import_service *service, struct import_port port, int64_t last_target)
{
    while (port.target <= last_target && import_spend(service->import, port.key, PORT_BYTES) &&
           publish(service, &port)) {
        port.published++;
        port.target++;
    }
}

static void note_unpublished(struct import *import, const char *key, const char *reason)
{
    const char *hint =
        import_format(import,
                      "other services can still reach the port; for outside clients, add the port under %s, and "
                      "allow those clients under network.security.rules",
                      import->target->ports_key);
    import_note(import, key, hint, "the port is not published: %s", reason);
}

/* A published port is open to everybody. So one that was meant for one address, or was not chosen, stays closed. */
static void carry_port(struct import_service *service, json_object *entry, const char *key)
{
    struct import *import = service->import;
    struct compose_port port = ports_read(import, entry, key);
    bool is_udp = compose_is_among(port.protocol, "udp");
    bool is_local = import->target->has_local_ports && compose_is_among(port.host_ip, "127.0.0.1 ::1 [::1]");
    bool is_for_all = !port.host_ip || !*port.host_ip || compose_is_among(port.host_ip, "0.0.0.0 :: [::]");

    struct range target, published;
    if (!read_range(import, port.target, &target) || (port.protocol && !compose_is_among(port.protocol, "tcp udp")))
        import_note_wrong(import, key, "a port such as 8080:80 or 53:53/udp");
    else if (!is_for_all && !is_local)
        note_unpublished(import, key,
                         "a node can't publish a port on one specific IP address, only on all of its addresses");
    else if (!port.published || !*port.published || !strcmp(port.published, "0"))
        note_unpublished(import, key, "no host port is specified");
    else if (!read_range(import, port.published, &published) || target.last - target.first >= RANGE_PORTS_MAX ||
             (target.last > target.first && target.last - target.first != published.last - published.first))
        import_note_wrong(import, key,
                          "a host port and a container port, or two port ranges of the same length, with at most 100 "
                          "ports each");
    else
        publish_range(service, (struct import_port){ key, published.first, target.first, is_udp, is_local },
                      target.last);
}

void ports_carry(struct import_service *service)
{
    struct import *import = service->import;
    json_object *ports = import_take_list(import, service->from, "ports");
    for (size_t i = 0; i < json_count(ports); i++)
        carry_port(service, json_at(ports, i), import_format(import, "%s.ports[%zu]", service->key, i));
    import_take(import, service->from, "expose"); /* services reach all ports of each other */
}
