/* balancer.h - the gateways' files, for a topology that runs its gateways itself */
#ifndef SDK_KIT_BALANCER_H
#define SDK_KIT_BALANCER_H

#include <memories/kit/balancer.h>

#include "common/product/gateway.h"
#include "sdk/kit/spec.h"

#define BALANCER_SETTINGS_FILE "gateway.json"

/* A setup has the settings, and then the certificates. */
struct balancer_file {
    const char *path, *content;
    bool is_source; /* `content` refers to a file of the user's, as the `source` of a file in a spec does */
};

/* Replaces a member of "acme" in the plan's settings, if they order certificates. The value is borrowed. */
void balancer_set_acme(struct balancer_setup *plan, struct spec *spec, const char *key, json_object *value);

/* Gives the plan's settings the workload's health check (docs/internals/gateway.md). The value is borrowed. */
void balancer_set_health(struct balancer_setup *plan, struct spec *spec, json_object *health);

/* How long requests wait while nothing can serve them. */
int64_t balancer_hold_s(const struct spec *spec);

/* Before spec_network, if neither a balancer nor a site is wanted: a gateway listens on this port of the nodes all the
 * same. The target of its offer has to be another one. */
void balancer_front_port(struct spec *spec, int port);

/* Whether config.network.load_balancer is set. Sites have gateways without it too. */
bool balancer_is_asked_for(const struct spec *spec);
/* Whether clients connect to the gateways themselves, at the balancer's ports. */
bool balancer_is_direct(const struct spec *spec);
/* Whether they would with config.network.load_balancer too. Such a provider honours spec.redirects. */
bool balancer_is_always_direct(const struct spec *spec);
/* Whether the sites answer at the nodes' own addresses too, although there is a balancer. */
bool balancer_has_sites_on_nodes(const struct spec *spec);
/* Whether, on the nodes, this port of a program that the balancer takes leads to the gateway. */
bool balancer_displaces(const struct spec *spec, int port);
/* For `converge` and `status`: the port at which other machines reach the program that listens on `port`. */
int balancer_bypass(json_object *spec, int port);

/* ---- Within the kit ---- */

/* NULL if the port is not offered, which balancer_refuse_port says. */
const struct balancer_offer *balancer_find_offer(const struct balancer_options *options, int port);
int32_t balancer_refuse_port(struct memories_call *call, const struct balancer_options *options, const char *where,
                             int port);

/* Makes room for all files, and adds that of the settings. */
int32_t balancer_begin_files(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options);
/* They return the file's path. A secret is one of common/product/sites.h. NULL as a text counts as a failed allocation.
 */
const char *balancer_add_file(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                              const char *name, const char *content);
const char *balancer_add_secret(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                                const char *reference);
const char *balancer_write_settings(struct spec *spec, json_object *settings);

/* Adds the configuration's maintenance page, if it has one, to the settings and marks the spec's load_balancer. */
void balancer_add_maintenance(struct spec *spec, json_object *settings);

/* For spec_finish, when all members are known: lets the nodes' gateways fetch certificates from each other. */
void balancer_introduce_peers(struct spec *spec);

#endif
