/* standalone_ports.c - which service of a standalone serves the web, and what the others publish, see standalone.h */
#include <string.h>

#include "operations/tools/compose/standalone.h"

#define PUBLISHED_MAX 32
/* One of the 64 ports of a workload is left for `web`. */
#define ALL_PUBLISHED_MAX 63
#define HTTP_PORT 80
#define USUAL_NODE_PORT 8080

/* Ports in an image. Those of stores are of databases, caches, search engines and queues. */
#define HTTP_PORTS "80 8080 3000 8000"
#define STORE_PORTS "1433 1521 2181 2379 3306 4222 5432 5672 5984 6379 7687 7700 8123 9042 9092 9200 9300 11211 27017"
#define OTHER_PORTS "21 22 25 53 110 143 389 443 465 587 636 993 995 1025 1883 2222 5005 8443 8883 9229 9230 9443 25565"

/* How likely it is that a port serves the site. */
enum rank { RANK_NONE, RANK_POSSIBLE, RANK_USUAL, RANK_CERTAIN };

struct choice {
    struct import_service *service;
    json_object *port;
    enum rank rank;
};

static bool is_among(int64_t port, const char *ports)
{
    return compose_is_among(SHORT_TEXT(24, "%lld", (long long)port), ports);
}

bool standalone_add_port(struct import_service *service, const struct import_port *port)
{
    struct import *import = service->import;
    if (port->is_udp) {
        import_note(import, port->key,
                    "if clients need the port, import the Compose file for the topology `swarmed` instead",
                    "not imported: only TCP ports are published");
        return false;
    }
    if (json_count(json_get(service->to, "ports")) >= PUBLISHED_MAX ||
        json_object_object_length(import->published) >= ALL_PUBLISHED_MAX) {
        import_note(import, port->key, "configure the program to use fewer ports",
                    "port %lld and later ports are not imported: one service can publish at most %d ports, and "
                    "all services together at most %d",
                    (long long)port->published, PUBLISHED_MAX, ALL_PUBLISHED_MAX);
        return false;
    }

    if (!port->is_local && is_among(port->target, STORE_PORTS))
        import_note(import, port->key,
                    "remove the port from the key `publish`, or prefix it with \"127.0.0.1:\"; other services "
                    "can reach the port even if it is not published",
                    "the port of a database or cache is publicly accessible");

    json_object *entry = import_append(import, service->to, "ports");
    import_check(import, json_fill(entry, JSON_INT("published", port->published), JSON_INT("target", port->target),
                                   JSON_BOOL("is_local", port->is_local)));
    return true;
}

/* ---- The service `web` ---- */

static enum rank rank_of(json_object *port)
{
    int64_t target = json_get_int(port, "target", 0);
    if (json_get_bool(port, "is_local", false) || is_among(target, STORE_PORTS " " OTHER_PORTS))
        return RANK_NONE;
    if (json_get_int(port, "published", 0) == HTTP_PORT)
        return RANK_CERTAIN;
    return is_among(target, HTTP_PORTS) ? RANK_USUAL : RANK_POSSIBLE;
}

/* Among equals, the first one stays. */
static void consider(struct choice *choice, struct import_service *service)
{
    json_each(json_get(service->to, "ports"), port)
        if (rank_of(port) > choice->rank && !service->runs_once)
            *choice = (struct choice){ service, port, rank_of(port) };
}

static void serve(struct import_workload *workload, const struct choice *choice)
{
    json_object *ports = json_set_new_array(workload->to, "ports");
    import_check(workload->import,
                 json_add(ports, json_ref(json_get(choice->port, "published"))) ||
                     json_set(choice->service->to, "port", json_ref(json_get(choice->port, "target"))));
}

/* The name stays, so the service gets a port of the node that Compose has not published. */
static void expose(struct import_workload *workload, const struct import_service *web,
                   const struct import_service *client)
{
    struct import *import = workload->import;
    int port = USUAL_NODE_PORT;
    while (json_get(import->published, SHORT_TEXT(24, "%d/tcp", port)))
        port++;

    import_check(import, json_add(json_set_new_array(workload->to, "ports"), json_object_new_int(port)));
    import_note(
        import, web->key,
        import_format(import,
                      "to keep the service private, rename the service in its definition and in %s, and remove the "
                      "key `workload.ports`",
                      client->key),
        "unlike in Compose, the service is publicly accessible on port %d: a service named " WEB_SERVICE
        " is always public",
        port);
}

/* For a service named `web` that publishes no HTTP. false: it keeps that name. */
static bool give_up_name(struct import_workload *workload, struct import_service *web)
{
    const struct import_service *client = standalone_find_client(workload, web);
    if (client) {
        expose(workload, web, client);
        return false;
    }

    const char *name = services_name(web, WEB_SERVICE "-app");
    import_note(workload->import, web->key,
                "to make the service public, with the node's port and a domain, name it " WEB_SERVICE " again",
                "the service is renamed to %s: a service named " WEB_SERVICE
                " is always public, and this service is private",
                name);
    return true;
}

/* false: it keeps its own name. */
static bool take_name(struct import_workload *workload, struct import_service *service)
{
    struct import *import = workload->import;
    const struct import_service *client = standalone_find_client(workload, service);
    if (client) {
        import_note(import, service->key,
                    "to get a domain and a health check, name the service " WEB_SERVICE
                    " in its definition and wherever it is used; then remove its port number from `publish`, and "
                    "add the number to both `port` and `workload.ports`",
                    "the service gets no domain and no health check: only " WEB_SERVICE
                    " gets them, and %s seems to depend on the current service name",
                    client->key);
        return false;
    }

    import_check(import, json_set_string(service->to, "name", WEB_SERVICE));
    import_note(import, service->key,
                "if the service does not speak HTTP, undo the renaming: restore its name, and list its port "
                "under the key `publish`",
                "the service is renamed to " WEB_SERVICE
                ", so that the service gets the node's port, a domain and the health check");
    return true;
}

/* The port of the service that is named `web` afterwards. Its members are NULL if there is none. */
static struct choice choose_web(struct import_workload *workload)
{
    struct choice choice = { 0 };
    struct import_service *named = standalone_find(workload, WEB_SERVICE);
    if (named)
        consider(&choice, named);
    if (choice.port || (named && !give_up_name(workload, named)))
        return choice;

    for (size_t i = 0; i < workload->count; i++)
        consider(&choice, &workload->services[i]);
    return choice.port && take_name(workload, choice.service) ? choice : (struct choice){ 0 };
}

/* ---- All ports ---- */

static void publish(struct import_service *service, json_object *port)
{
    const char *address = json_get_bool(port, "is_local", false) ? "127.0.0.1:" : "";
    long long published = json_get_int(port, "published", 0), target = json_get_int(port, "target", 0);
    json_object *list = json_ensure_array(service->to, "publish");
    import_check(service->import, json_add_format(list, "%s%lld:%lld", address, published, target));
}

/* The topology sets this variable of `web`, and refuses a value that is not a port. */
static void check_port_variable(struct import_service *service)
{
    struct import *import = service->import;
    json_object *variables = json_get(service->to, "environment");
    const char *text = json_get_string(variables, "PORT");
    int64_t port;
    if (!text || !json_says(service->to, "name", WEB_SERVICE) ||
        (compose_read_integer(text, UINT16_MAX, &port) && port))
        return;

    import_take(import, variables, "PORT");
    import_note_wrong(import, import_format(import, "%s.environment.PORT", service->key), "a number from 1 to 65535");
}

void standalone_settle_ports(struct import_workload *workload)
{
    const struct choice web = choose_web(workload);
    if (web.port)
        serve(workload, &web);

    for (size_t i = 0; i < workload->count; i++) {
        struct import_service *service = &workload->services[i];
        check_port_variable(service);
        json_each(json_get(service->to, "ports"), port)
            if (port != web.port)
                publish(service, port);
    }
}
