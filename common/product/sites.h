/* sites.h - what core and plugins agree on about a deployment's sites (docs/operating/domains.md) */
#ifndef COMMON_PRODUCT_SITES_H
#define COMMON_PRODUCT_SITES_H

/* The content of a gateway's file may be one of these references to what the core makes. The name of a user's secret
 * has no slash. */
#define SITES_SECRET "secret:sites/"
#define SITES_ACCOUNT_KEY SITES_SECRET "account.key"
#define SITES_THUMBPRINT SITES_SECRET "thumbprint"
#define SITES_PEER_KEY SITES_SECRET "peer.key"
#define SITES_DEFAULT_CERTIFICATE SITES_SECRET "default.pem"
/* Formats for the `id` of an entry of the spec's load_balancer.acme.certificates. */
#define SITES_KEY_FORMAT SITES_SECRET "%s.key"
#define SITES_REQUEST_FORMAT SITES_SECRET "%s.csr"
/* After a migration, the request is followed by this text, an ACME directory, a newline, and a chain of that authority.
 */
#define SITES_INHERITED "\nissued by "

/* The keys of config.network, and of a site, that say how gateways treat requests. A topology that honours them repeats
 * them in the spec's load_balancer, and in its sites. */
#define NETWORK_HTTP_KEYS "trusted_proxies", "request_log", "reuse_connections", "http2"
#define SITE_HTTP_KEYS "redirect_to", "max_body_mb", "max_requests_per_minute", "compress"

/* The program that orders certificates, and its package. */
#define SITES_ACME_CLIENT "lego"

#endif
