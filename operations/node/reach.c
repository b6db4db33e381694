/* reach.c - which TCP ports of other machines a node reaches, see listeners.h */
#include "operations/node/listeners.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/node/units.h"

/* $1: words of the form ADDRESS/PORT. It prints those that refuse (1) or stay silent (124); other codes tell of a
 * missing tool. Two seconds are enough for a lost packet to be sent again. */
static const char script[] = "for to in $1; do {\n"
                             "    timeout 2 bash --norc -c ': <>\"/dev/tcp/$0\"' \"$to\" 2>/dev/null\n"
                             "    case $? in 1 | 124) echo \"$to\" ;; esac\n"
                             "} & done; wait";

static json_object *parse(char *output)
{
    AUTO_JSON json_object *closed = json_object_new_object();
    while (output) {
        char *port = strsep(&output, "\n"), *address = strsep(&port, "/");
        if (port && json_add(json_ensure_array(json_ensure_object(closed, address), "ports"),
                             json_object_new_int64(strtol(port, NULL, 10))))
            return NULL;
    }
    return STEAL(closed);
}

json_object *reach_ask(struct session *session, json_object *resources, const char *node, json_object *addresses,
                       json_object *ports)
{
    AUTO_BUFFER struct buffer targets = { 0 }, output = { 0 };
    json_each_string(addresses, address)
        json_each(ports, port)
            buffer_printf(&targets, "%s/%d ", address, json_object_get_int(port));
    const char *const words[] = { "sh", "-c", script, "sh", targets.data, NULL };
    return units_query(session, resources, node, words, "connect to the other nodes", &output, NULL)
               ? NULL
               : parse(output.data);
}
