/* published.c - names the ports that services publish on nodes, for the core to connect to */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/services/services.h"

static int add_port(struct swarm *swarm, json_object *document, const char *service, json_object *port,
                    json_object *hosts)
{
    const char *hint = plugin_format(swarm->call,
                                     "check that service %s listens at 0.0.0.0:%d, that net.ipv4.ip_forward is 1 on "
                                     "the node, and that no firewall blocks the port",
                                     service, (int)json_get_int(port, "target", 0));
    json_object *entry = json_add_new_object(json_ensure_array(document, "ports_to_check"));
    return !hint || json_fill(entry, JSON_INT("port", json_get_int(port, "published", 0)), JSON_REF("hosts", hosts)) ||
           (json_says(port, "protocol", "udp")
                ? json_set_string(entry, "unchecked", "a UDP port can't be checked by connecting to it")
                : json_set_string(entry, "hint", hint));
}

static int add_service(struct swarm *swarm, json_object *document, const char *name, json_object *ports)
{
    AUTO_JSON json_object *hosts = json_object_new_array();
    struct container *tasks = NULL;
    size_t count = 0;
    int failed = containers_find(swarm, name, &tasks, &count);
    for (size_t i = 0; !failed && i < count; i++)
        failed = tasks[i].node->address && json_add_string(hosts, tasks[i].node->address);
    if (failed || !json_count(hosts))
        return failed;
    json_each_while(ports, port, !failed)
        failed = add_port(swarm, document, name, port, hosts);
    return failed;
}

int services_add_published(struct swarm *swarm, const char *reached, json_object *document)
{
    int failed = 0;
    json_each_while(json_get_array(swarm->spec, "services"), service, !failed) {
        json_object *ports = json_get_array(service, "ports");
        if (json_count(ports) && service != gateways_service(swarm) && !json_says(service, "name", reached))
            failed = add_service(swarm, document, json_get_string(service, "name"), ports);
    }
    return failed;
}
