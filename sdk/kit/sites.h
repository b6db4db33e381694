/* sites.h - config.network.domain, sites and acme: what balancer_plan makes of them (docs/operating/domains.md) */
#ifndef SDK_KIT_SITES_H
#define SDK_KIT_SITES_H

#include "common/product/sites.h"
#include "sdk/kit/balancer.h"

#define SITE_HTTP_PORT 80
#define SITE_HTTPS_PORT 443

/* ---- Before planning ---- */

bool sites_are_wanted(const struct spec *spec);
/* "config.network.domain" or "config.network.sites", for messages. */
const char *sites_where(const struct spec *spec);
/* Before balancer_takes: a site without `to` leads to this port. Otherwise it needs a topology that offers only one. */
void sites_prefer_port(struct spec *spec, int port);
/* Whether a site leads to this port, if it is offered. */
bool sites_lead_to(const struct spec *spec, int port);

/* ---- The steps of balancer_plan ---- */

/* Checks the configuration's sites, and adds them as spec.load_balancer.sites. */
int32_t sites_read(struct spec *spec, const struct balancer_options *options);
/* Adds their routes to "sites" of the gateways' settings, and their certificates to the plan. */
void sites_add_routes(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                      json_object *settings);
/* After the ports: adds "acme" to the spec and the settings, if there are certificates to order. */
int32_t sites_add_orders(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                         json_object *settings);

/* ---- Afterwards ---- */

/* The sites of a spec's document, borrowed; or NULL. */
json_object *sites_of(json_object *spec);
/* Whether none of the names of such a site reaches its program. */
bool site_only_redirects(json_object *site);
/* The Host for checks of a port: a name of the first site that leads there. NULL if none does. */
const char *sites_host_of(struct spec *spec, int port);

#endif
