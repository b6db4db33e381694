/* ports.c - the ports of deployments that share a host, see sites.h */
#include "sites.h"

#include <stdio.h>
#include <string.h>

#include "firewall.h"

#define OFFSET_STEP 100
#define OFFSET_MAX 20000

struct reservation {
    char line[40];
};

static struct reservation of_listener(json_object *listener, int64_t shift)
{
    const char *protocol = json_get_string(listener, "protocol");
    int64_t port = json_get_int(listener, "port", 0) + shift;
    struct reservation reservation;
    snprintf(reservation.line, sizeof reservation.line, "port %d/%.8s", (int)port, protocol ? protocol : "tcp");
    return reservation;
}

/* It stands for the ports that an update may add, such as a gateway's. */
static struct reservation of_offset(int64_t offset)
{
    struct reservation reservation;
    snprintf(reservation.line, sizeof reservation.line, "the port offset %d", (int)offset);
    return reservation;
}

static int add_reservation(json_object *lines, struct reservation reservation)
{
    return json_add_string(lines, reservation.line);
}

int ports_reserve(json_object *spec, json_object *lines)
{
    AUTO_JSON json_object *listeners = rules_listeners(spec);
    int failed = !lines || !listeners;
    for (size_t i = 0; i < json_count(listeners); i++)
        if (!sites_is_outer(spec, json_at(listeners, i)))
            failed |= add_reservation(lines, of_listener(json_at(listeners, i), 0));
    if (json_get(spec, "port_offset"))
        failed |= add_reservation(lines, of_offset(json_get_int(spec, "port_offset", 0)));
    return failed;
}

static bool is_taken(const struct host *host, const char *layout, struct reservation reservation)
{
    char entry[sizeof reservation.line + 2];
    snprintf(entry, sizeof entry, ",%s,", reservation.line);
    const struct linux_report *guest = host_reserver(host, entry);
    return guest ? !text_equals(guest->layout, layout) : host->listening && strstr(host->listening, entry);
}

static bool is_movable(json_object *listener)
{
    return json_get_bool(listener, "movable", false);
}

bool ports_are_free(json_object *spec, const char *layout, const struct host *host)
{
    AUTO_JSON json_object *listeners = rules_listeners(spec);
    for (size_t i = 0; i < json_count(listeners); i++) {
        json_object *listener = json_at(listeners, i);
        const char *holder = sites_is_outer(spec, listener) ? ROUTER_LAYOUT : layout;
        if (!is_movable(listener) && is_taken(host, holder, of_listener(listener, 0)))
            return false;
    }
    return listeners;
}

static bool has_fixed(json_object *listeners, int64_t port)
{
    for (size_t i = 0; i < json_count(listeners); i++)
        if (!is_movable(json_at(listeners, i)) && json_get_int(json_at(listeners, i), "port", 0) == port)
            return true;
    return false;
}

static bool fits(json_object *spec, const char *layout, const struct host *host, int64_t offset)
{
    json_object *listeners = json_get_array(spec, "listeners");
    int64_t shift = offset - json_get_int(spec, "port_offset", 0);
    for (size_t i = 0; i < json_count(listeners); i++) {
        json_object *listener = json_at(listeners, i);
        if (is_movable(listener) && (has_fixed(listeners, json_get_int(listener, "port", 0) + shift) ||
                                     is_taken(host, layout, of_listener(listener, shift))))
            return false;
    }
    return !is_taken(host, layout, of_offset(offset));
}

/* A node that exists keeps its offset, so with `is_earlier` only new ones can object. */
static bool fits_all(json_object *spec, const char *layout, const struct hosts *hosts, int64_t offset, bool is_earlier)
{
    for (const struct host *host = hosts->list; host < hosts->list + hosts->count; host++)
        if (host->node && (host->is_new || !is_earlier) && !fits(spec, layout, host, offset))
            return false;
    return true;
}

int32_t ports_choose(struct memories_call *call, json_object *request, const char *layout, const struct hosts *hosts,
                     json_object *choices)
{
    json_object *spec = json_get(request, "spec");
    if (!json_get(spec, "port_offset"))
        return MEMORIES_OK;
    int64_t offset = json_get_int(json_get(request, "choices"), "port_offset", -1);
    if (offset < 0 || !fits_all(spec, layout, hosts, offset, true)) {
        offset = 0;
        while (offset <= OFFSET_MAX && !fits_all(spec, layout, hosts, offset, false))
            offset += OFFSET_STEP;
    }
    if (offset > OFFSET_MAX)
        return plugin_fail(call, MEMORIES_CONFLICT, "config.hosts",
                           "use another host, or delete a deployment on this host",
                           "the host has no free ports for one more deployment");
    return json_set_int(choices, "port_offset", offset) ? plugin_no_memory(call) : MEMORIES_OK;
}
