/* listeners.c - the TCP sockets that listen on a node, see listeners.h */
#include "operations/node/listeners.h"

#include <arpa/inet.h>
#include <endian.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/node/units.h"

/* USER_HZ is 100 on the CPUs that nodes have. */
#define TICK_MS 10

/* the text of listeners.sh */
extern const char script_listeners[];

/* The kernel prints an address as words of 32 bits in the node's byte order, which is little-endian. */
static bool read_address(const char *digits, char text[INET6_ADDRSTRLEN])
{
    struct in6_addr address = { 0 };
    size_t length = strlen(digits);
    if (length != 8 && length != 32)
        return false;
    for (size_t i = 0; i < length / 8; i++) {
        unsigned word = 0;
        sscanf(digits + 8 * i, "%8x", &word);
        address.s6_addr32[i] = htole32(word);
    }
    if (length == 32 && !IN6_IS_ADDR_V4MAPPED(&address))
        return inet_ntop(AF_INET6, &address, text, INET6_ADDRSTRLEN);
    return inet_ntop(AF_INET, &address.s6_addr32[length / 8 - 1], text, INET6_ADDRSTRLEN);
}

static int add_line(json_object *listeners, const char *line)
{
    char service[256], digits[33], address[INET6_ADDRSTRLEN];
    unsigned port, queued;
    long long ticks;
    if (sscanf(line, "cpu %255s %15lld", service, &ticks) == 2)
        return json_set_int(json_get(listeners, "cpu_ms"), service, ticks * TICK_MS);

    const char *inner = text_after(line, "inner "), *rest = inner ? inner : text_after(line, "socket ");
    if (!rest || sscanf(rest, "%255s %32[0-9A-F]:%4x %8x", service, digits, &port, &queued) != 4 ||
        !read_address(digits, address))
        return 0;

    json_object *socket = json_add_new_object(json_ensure_array(listeners, inner ? "in_containers" : "sockets"));
    return json_fill(socket, JSON_TEXT("service", strcmp(service, "?") ? service : NULL), JSON_TEXT("address", address),
                     JSON_INT("port", port), JSON_INT("queued", queued)) ||
           (inner && json_set_bool(socket, "in_container", true));
}

json_object *listeners_parse(char *output)
{
    AUTO_JSON json_object *listeners = json_object_new_object();
    int failed = !json_set_new_array(listeners, "sockets") || !json_set_new_object(listeners, "cpu_ms");
    while (!failed && output)
        failed = add_line(listeners, strsep(&output, "\n"));
    return failed ? NULL : STEAL(listeners);
}

json_object *listeners_ask(struct session *session, json_object *resources, const char *node)
{
    const char *units = units_are_used(session) ? units_prefix(session) : "";
    const char *const words[] = { "sh", "-c", script_listeners, "sh", units, NULL };
    struct buffer text = { 0 };
    int failed = units_query(session, resources, node, words, "list its sockets", &text, NULL);
    AUTO_FREE char *output = buffer_take(&text);
    return failed || !output ? NULL : listeners_parse(output);
}
