/* configuration.c - the files that the balancer's HAProxy reads, see configuration.h */
#include "plugins/providers/local/balancer/configuration.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/json.h"
#include "common/product/gateway.h"
#include "plugins/providers/local/local.h"

#define ADDRESS_CHARACTERS "0123456789abcdefABCDEF.:/"
#define PATH_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._~-"

/* HAProxy's numbers in a file of states: management.txt, "show servers state". */
#define STATE_STOPPED 0
#define STATE_RUNNING 2

/* As a cloud's balancer, it tries no connection twice. How long one may be silent is left to the gateways. */
static const char head[] = "global\n"
                           "    nbthread 1\n"
                           "    fd-hard-limit 20000\n"
                           "    stats socket unix@" BALANCER_STATS_SOCKET " mode 600 level user\n"
                           "    server-state-file " BALANCER_STATES_FILE "\n"
                           "\n"
                           "defaults\n"
                           "    mode tcp\n"
                           "    retries 0\n"
                           "    timeout connect 10s\n"
                           "    timeout client 24h\n"
                           "    timeout server 24h\n";

/* A refusal or a bad status counts at once, but a member on a busy machine has time for its answer. */
static const char checks[] = "    http-check expect status 200\n"
                             "    timeout check 5s\n"
                             "    default-server inter 400ms fastinter 200ms fall 3 rise 2\n"
                             "    load-server-state-from-file global\n";

/* The text, if it can stand as one word in the file. */
static const char *word(const char *text, const char *allowed, struct problem *problem)
{
    if (text && *text && !text[strspn(text, allowed)])
        return text;
    problem_set(problem, MEMORIES_INVALID,
                "the value \"%s\" is not valid in the load balancer's configuration: it is empty or contains "
                "a character that is not allowed",
                text ? text : "");
    return "";
}

/* The servers have no port, so that a connection keeps the one that is set here. */
static void write_frontend(struct buffer *text, const char *address, json_object *port, struct problem *problem)
{
    int number = (int)json_get_int(port, "port", 0);
    buffer_printf(text, "\nfrontend port-%d\n    bind %s:%d\n", number, address, number);
    json_object *sources = json_get(port, "source_ranges");
    json_each_string(sources, source)
        buffer_printf(text, "    acl allowed src %s\n", word(source, ADDRESS_CHARACTERS, problem));
    if (json_count(sources))
        buffer_add(text, "    tcp-request connection reject unless allowed\n");
    buffer_printf(text, "    tcp-request connection set-dst-port int(%d)\n", (int)json_get_int(port, "node_port", 0));
    if (json_get(port, "primary_check"))
        buffer_printf(text, "    use_backend primary-%d if { nbsrv(primary-%d) eq 1 }\n", number, number);
    buffer_add(text, "    use_backend everybody if { nbsrv(" BALANCER_BACKEND ") eq 0 }\n"
                     "    default_backend " BALANCER_BACKEND "\n");
}

static void write_steps(struct buffer *text, json_object *check, struct problem *problem)
{
    gateway_begin_steps(text, (unsigned)json_get_int(check, "port", 0), json_get_bool(check, "tls", false));
    json_each(json_get(check, "steps"), step) {
        json_each_member(step, verb, value)
            if (!gateway_add_step(text, verb, json_object_get_string(value)))
                problem_set(problem, MEMORIES_INVALID, "the health check for the primary has an invalid step \"%s\"",
                            verb);
    }
}

/* It saves each query a second proxy. While the primary is not known, the gateways hold new connections. */
static void write_primary(struct buffer *text, const char *source, json_object *port, json_object *members,
                          struct problem *problem)
{
    json_object *check = json_get(port, "primary_check");
    if (!check)
        return;
    buffer_printf(text, "\nbackend primary-%d\n", (int)json_get_int(port, "port", 0));
    if (json_get(check, "steps"))
        write_steps(text, check, problem);
    else
        buffer_printf(text, "    option httpchk GET %s\n    http-check connect default port %d linger\n",
                      word(json_get_string(check, "path"), PATH_CHARACTERS, problem),
                      (int)json_get_int(check, "port", 0));
    buffer_add(text, "    timeout check 5s\n    default-server " GATEWAY_CHECKS " " GATEWAY_PRIMARY_CHECKS "\n");
    json_each_member(members, node, address)
        buffer_printf(text, "    server %s %s:%d source %s\n", word(node, LOCAL_NODE_NAME_CHARACTERS, problem),
                      word(json_object_get_string(address), ADDRESS_CHARACTERS, problem),
                      (int)json_get_int(port, "to", 0), source);
}

/* check_port 0: the servers are not checked. */
static void write_servers(struct buffer *text, const char *source, json_object *members, int check_port,
                          struct problem *problem)
{
    json_each_member(members, node, address) {
        buffer_printf(text, "    server %s %s source %s send-proxy-v2", word(node, LOCAL_NODE_NAME_CHARACTERS, problem),
                      word(json_object_get_string(address), ADDRESS_CHARACTERS, problem), source);
        if (check_port)
            buffer_printf(text, " check port %d", check_port);
        buffer_add(text, "\n");
    }
}

static char *finish(struct buffer *text, struct problem *problem)
{
    if (text->failed && !problem->code)
        problem_no_memory(problem);
    return problem->code ? NULL : buffer_take(text);
}

char *balancer_configuration(json_object *record, struct problem *problem)
{
    json_object *inputs = json_get(record, "inputs"), *members = json_get(record, "members");
    json_object *ports = json_get_array(inputs, "ports");
    AUTO_BUFFER struct buffer text = { 0 };
    const char *address = word(json_get_string(inputs, "private_address"), ADDRESS_CHARACTERS, problem);
    buffer_add(&text, head);
    json_each(ports, port)
        write_frontend(&text, address, port, problem);
    buffer_printf(&text, "\nbackend " BALANCER_BACKEND "\n    balance roundrobin\n    option httpchk GET %s\n%s",
                  word(json_get_string(inputs, "check_path"), PATH_CHARACTERS, problem), checks);
    write_servers(&text, address, members, (int)json_get_int(inputs, "check_port", 0), problem);
    buffer_add(&text, "\nbackend everybody\n    balance roundrobin\n");
    write_servers(&text, address, members, 0, problem);
    json_each(ports, port)
        write_primary(&text, address, port, members, problem);
    return finish(&text, problem);
}

/* Servers are found by their names. Beside the state, each line has the values of a server that has just been
 * configured with a check. */
char *balancer_states(json_object *record, json_object *seen, struct problem *problem)
{
    AUTO_BUFFER struct buffer text = { 0 };
    buffer_add(&text, "1\n");
    json_each_member(json_get(record, "members"), node, address) {
        int state = json_get_bool(json_get(seen, node), "passes", false) ? STATE_RUNNING : STATE_STOPPED;
        buffer_printf(&text, "0 " BALANCER_BACKEND " 0 %s %s %d 0 1 1 0 1 0 0 6 0 0 0 - 0 -\n", node,
                      json_object_get_string(address), state);
    }
    return finish(&text, problem);
}
