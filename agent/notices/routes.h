/*
 * routes.h - who is told of what
 *
 * A route is a way to somebody, written without secrets so that it can be saved:
 *
 *     "events"          the events of the deployment that a notice is about
 *     "mail ADDRESS"
 *     "webhook"         the URL of --webhook-file
 *     "webhook ID"      the URL that this deployment has when the notice is sent
 *
 * The URLs are only kept in memory, so after a start those of deployments are unknown until their first visits.
 */
#ifndef AGENT_NOTICES_ROUTES_H
#define AGENT_NOTICES_ROUTES_H

#include "agent/notices/incidents.h"

#define ROUTE_EVENTS "events"

struct routes {
    const struct settings *settings;
    json_object *deployments; /* {id: {"revision", "notify", "is_deleted"}}; NULL before the first */
};

void routes_clear(struct routes *routes);

/* Notes whom the subject's configuration names. Returns whether that is news. */
bool routes_learn(struct routes *routes, struct subject subject);
/* Forgets the deployments that `existing` ({id: anything}) lacks, but for those whose webhook is in `used` ({route:
 * anything}). */
void routes_forget_deleted(struct routes *routes, json_object *existing, json_object *used);

/* Appends to an array the routes of a subject that lead to somebody whom it does not reach yet. What concerns the agent
 * as a whole concerns all its deployments. */
void routes_add(const struct routes *routes, struct subject subject, json_object *array);

/* false: it is not known yet. *url is NULL if there is no such webhook, or none any more. */
bool routes_find_url(const struct routes *routes, const char *route, const char **url);

/* NULL if it is not a route for mail. */
const char *route_address(const char *route);
/* For messages: "the webhook of ID". The caller frees it. */
char *route_describe(const char *route);

#endif
