/* gateways.h - keeps the gateways behind a load balancer, and replaces tasks by what these say */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_GATEWAYS_H
#define PLUGINS_TOPOLOGIES_SWARMED_GATEWAYS_H

#include "plugins/topologies/swarmed/swarmed.h"

/* A route is named as in messages: "port 80", "site example.org/api". */
#define PORT_ROUTE "port "
#define SITE_ROUTE "site "
#define ROUTES_MAX (GATEWAY_ROUTES_MAX + GATEWAY_SITES_MAX)

/* gateways.c: their service in the spec, and in Docker's list; NULL: there is none. Borrowed. */
json_object *gateways_service(const struct swarm *swarm);
json_object *gateways_listed(const struct swarm *swarm);
/* Whether a service of the spec has their name. */
bool service_is_gateway(json_object *service);
/* Whether it leads to a used deployment; whether it is that or the gateways. */
bool service_is_route(json_object *service);
bool service_has_gateway_image(json_object *service);
/* Whether it is theirs, and runs lego. */
bool service_orders_certificates(json_object *service);
/* Whether the swarm has their service, or still a task of it. */
bool gateways_exist(const struct swarm *swarm);
/* The time that the balancer needs to follow a gateway. */
int64_t gateways_drain_ms(const struct swarm *swarm);
/* A step of converge: completes their service in the spec by what the request tells of the balancer. */
int32_t gateways_settle(struct swarm *swarm);
/* The names of the routes that lead to a service of the spec, and whose targets the listed gateways check as the spec
 * says. Returns their number. */
size_t gateways_checked_routes(struct swarm *swarm, json_object *service, const char *routes[ROUTES_MAX]);
/* Whether a gateway has a port that the service is to publish. */
bool gateways_hold_port_of(const struct swarm *swarm, json_object *service);
/* Adds to an array where clients reach a service. Non-zero: no memory. */
int gateways_add_addresses(struct swarm *swarm, json_object *service, json_object *addresses);
/* Whether a node that stays is to have LABEL_GATEWAY. */
bool gateways_need_label(const struct swarm *swarm, const struct swarm_node *node);
/* A step of converge: keeps a manager that has rested from work until it knows the other nodes' tasks. */
int32_t gateways_await_gossip(struct swarm *swarm);
/* Ends the gateways of leaving nodes, once these are paused and have lost the label. *draining: the first node that
 * still has one, or NULL. */
int32_t gateways_drain(struct swarm *swarm, const bool *leaving, const struct swarm_node **draining);

/* gateway_reports.c: what a gateway says that is to go on running. */
struct gateway_report {
    const struct swarm_node *node;
    bool is_former;      /* as task_is_former */
    const char *silence; /* why it does not answer; NULL: it does */
    bool hangs;          /* it has taken the connection, and that is all */
    bool is_serving;
    int64_t since_ms;    /* in its state */
    const char *message; /* what is wrong; or NULL */
    struct gateway_route {
        const char *name;
        int64_t working; /* targets that pass the check */
    } routes[ROUTES_MAX];
    size_t route_count;
};
/* Fills swarm->gateways, once in a call, in the order of containers_find. */
int32_t gateway_reports_read(struct swarm *swarm);
/* -1: it has no such route. */
int64_t gateway_report_working(const struct gateway_report *report, const char *route);
/* The worst that a gateway says of a service. */
struct verdict {
    const struct swarm_node *node; /* NULL: none can tell */
    const char *route;
    int64_t working;
    const struct gateway_report *silent; /* one that does not answer; or NULL */
    bool is_served;                      /* some gateway has a working task on some route */
    int64_t reached;                     /* tasks that work for the gateway which has most, on the worst route */
};
int32_t gateway_reports_judge(struct swarm *swarm, json_object *service, struct verdict *verdict);

/* route.c: adds a condition to a status if a task of the route reaches no primary. */
int32_t route_report(struct swarm *swarm, json_object *document);
/* A step of converge: waits a while for all tasks to reach one, and then sets swarm->fault. */
int32_t route_await(struct swarm *swarm);
/* Why the services can't reach the primary now, and what to check; NULL if they can, or if that is unknown. */
const char *route_blockage(struct swarm *swarm);

/* pace.c: makes a definition that is to replace the listed service that of a paced update, if the gateways can judge
 * it; or the slot waits. */
int32_t pace_begin(struct swarm *swarm, json_object *listed, json_object *spec);
bool pace_is_on(json_object *listed);
/* A step of converge: waits while such updates go on, and fails for a version that does not work. */
int32_t pace_advance(struct swarm *swarm);
/* A step of release: takes back the updates whose new version has not been seen to work, and waits for that. */
int32_t pace_take_back(struct swarm *swarm);
/* For how long a task of a service of the spec may run without passing the gateways' check. */
int64_t pace_patience_ms(const struct swarm *swarm, json_object *service);

#endif
