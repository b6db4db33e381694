/* site_policy.h - what a site does to its requests and answers: redirects, limits, compression and HSTS */
#ifndef NODE_INGRESS_SITE_POLICY_H
#define NODE_INGRESS_SITE_POLICY_H

#include "common/base/buffer.h"
#include "node/ingress/settings.h"

/* For HAProxy's file: lines of `global`, and those of a route's entry. The entry has the ACL `is_repeated`. */
void site_policy_write_global(struct buffer *text, const struct settings *settings);
void site_policy_write(struct buffer *text, const struct ingress_route *route);

/* For the backend "http-N" of a route that compresses. */
void site_policy_write_exemption(struct buffer *text);

/* The file that these lines name. */
int site_policy_write_script(const char *directory, struct problem *problem);

#endif
