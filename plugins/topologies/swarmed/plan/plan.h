/* plan.h - turns a configuration into a spec */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_PLAN_H
#define PLUGINS_TOPOLOGIES_SWARMED_PLAN_H

#include "plugins/topologies/swarmed/swarmed.h"

/* plan_services.c: config.services, and the server's three if they are wanted, into spec.services with every default
 * written out. *ports gets the ports of `protocol` that the tasks' nodes publish, *count how many; they live until the
 * slot returns. */
int32_t plan_services(struct spec *spec, int managers, int workers, int engine_port);
int32_t plan_published_ports(struct spec *spec, const char *protocol, const int **ports, size_t *count);
/* For messages: the path of a key of config.services[index]. service: that entry, or the spec's. A
 * program of the workload is named as a whole, since its keys differ. */
const char *plan_service_key(struct memories_call *call, json_object *service, size_t index, const char *key);

/* plan_server.c: adds the server's services to spec.services, which has the configuration's own, if it wants them. */
int32_t plan_server(struct spec *spec, int managers, int workers);
/* Whether a spec is that of an earlier release, whose services of the same names kept nothing. */
bool server_is_outdated(json_object *spec);
bool server_has_service(const char *name);
/* After plan_server, for each node. */
void server_mark_node(struct spec *spec, const char *node, json_object *bootstrap);

/* plan_gateway.c: after the network and the nodes: adds the load balancer and its gateways, if they are wanted. */
int32_t plan_gateway(struct spec *spec, int managers, int engine_port);
/* After the other services: adds the gateways by which they reach a used deployment, if that has a route. */
#define ROUTE_PORT 5432
int32_t plan_route(struct spec *spec, int managers);
/* For one of a service's `ports`: whether the gateways have it, in place of the nodes of its tasks. */
bool plan_port_is_balanced(const struct spec *spec, json_object *port);

/* plan_worker.c: adds the services of the worker and the local models, on each node of that role. */
int32_t plan_worker(struct spec *spec, const char *role);

/* plan_files.c: gives a service of the spec the `files` and `secrets` of config.services[index], which is `asked`. */
int32_t plan_files(struct spec *spec, json_object *asked, size_t index, json_object *service);
/* Gives it one of Docker's secrets that only its owner can read, and returns that. */
json_object *plan_secret(struct spec *spec, json_object *service, const char *path, const char *content);

/* image_port.c: a service of the spec has this member if its image decides its port
 * (docs/operating/application/images.md). The builder pins that port among the "tools"; the first function does so for
 * an archive. Non-zero: no memory. */
#define IMAGE_PORT "image_port"
int ports_pin_archive(json_object *service, json_object *configuration, json_object *result);
bool ports_await_builder(struct swarm *swarm);
/* Puts that port into this call's copy of the spec: into the service, its PORT, and the gateways' targets. */
int32_t ports_settle(struct swarm *swarm);

/* pin.c: the slot `converge` with "pin". */
int32_t swarm_pin(struct memories_call *call, json_object *request);

/* plan_engine.c: adds the service that runs dockerd to a node's bootstrap. */
struct engine {
    int port;
    bool is_manager;
    bool is_encrypted;
};
void plan_engine(struct spec *spec, json_object *bootstrap, const struct engine *engine);

#endif
