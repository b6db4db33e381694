/* site_rules.c - the rules and tables for sites, see site_rules.h */
#include "node/ingress/site_rules.h"

#include <string.h>

#include "node/ingress/servers.h"

#define CHALLENGES "/.well-known/acme-challenge/"
#define ANSWER "    http-request return content-type text/plain hdr Cache-Control no-store status "
#define NOT_FOUND ANSWER "404 string \"There is no site at this address.\\n\""

/* Any gateway can answer for any order (RFC 8555, 8.3), also for a name that only the others know yet. */
static void write_challenges(struct buffer *text, const char *thumbprint)
{
    if (thumbprint)
        buffer_printf(text,
                      ANSWER "200 lf-string %%[path,field(4,/)].%s if { path_beg " CHALLENGES " } "
                             "{ path,field(4,/,0) -m reg '^[A-Za-z0-9_-]{1,255}$' }\n",
                      thumbprint);
}

/* Sets txn.name to the client's host if a site has just that name, otherwise to the wildcard for it. Redirects and
 * applications put Host into links, so one such as "shop.example:@elsewhere.example" belongs to no site. */
static void write_naming(struct buffer *text)
{
    buffer_add(text, "    acl is_named var(txn.name),map_str(" SITE_NAMES_FILE ") -m found\n"
                     "    http-request set-var(txn.name) req.fhdr(host),field(1,:),rtrim(.),lower "
                     "if { req.fhdr(host) -m reg '^[A-Za-z0-9_-][A-Za-z0-9_.-]*(:[0-9]*)?$' }\n"
                     "    http-request set-var(txn.name) var(txn.name),regsub(^[^.]+,*) unless is_named\n");
}

void site_rules_write_http(struct buffer *text, const char *thumbprint)
{
    write_challenges(text, thumbprint);
    write_naming(text);
    buffer_add(text, NOT_FOUND " unless is_named\n");
    buffer_add(text, "    http-request redirect code 308 location "
                     "https://%[req.fhdr(host),field(1,:),rtrim(.),lower]%[pathq] "
                     "if { var(txn.name),map_str(" SITE_NAMES_FILE ") -m str 1 }\n");
    buffer_add(text, ANSWER "503 hdr Retry-After 60 string \"This site has no certificate yet.\\n\"\n");
}

/* Challenges come here too if a CDN in front redirects everything to HTTPS. */
void site_rules_write_https(struct buffer *text, const char *thumbprint)
{
    write_challenges(text, thumbprint);
    write_naming(text);
    buffer_add(text, "    http-request set-var(txn.path) path\n"
                     "    use_backend %[var(txn.name),concat(,txn.path,/),map_beg(" SITE_ROUTES_FILE ")]\n"
                     "    default_backend unknown\n"
                     "\nbackend unknown\n"
                     "    mode http\n" NOT_FOUND "\n");
}

void site_rules_write_names(struct buffer *text, const struct sites *sites)
{
    for (size_t i = 0; i < sites->name_count; i++)
        buffer_printf(text, "%s %d\n", sites->names[i].name, sites->names[i].pair != NULL);
}

static void write_route(struct buffer *text, const struct ingress_route *route)
{
    for (size_t i = 0; i < route->name_count; i++)
        buffer_printf(text, "%s%s/ " BACKEND_NAME "\n", route->names[i], route->path, mode_name(MODE_HTTP), route->id);
}

/* The first line that fits counts, so longer paths come first. The slash at their end keeps "/apix" from "/api". */
void site_rules_write_routes(struct buffer *text, const struct settings *settings)
{
    for (size_t length = GATEWAY_PATH_BYTES_MAX + 1; length--;)
        for (size_t i = 0; i < settings->route_count; i++)
            if (route_is_site(&settings->routes[i]) && strlen(settings->routes[i].path) == length)
                write_route(text, &settings->routes[i]);
}
