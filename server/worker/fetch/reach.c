/* reach.c - where the requests for one source or model may go, see reach.h */
#include "server/worker/fetch/reach.h"

#include <string.h>
#include <strings.h>

int reach_validate(const struct reach *reach, struct problem *problem)
{
    for (size_t i = 0; i < reach->prefix_count; i++) {
        AUTO_URL struct url prefix;
        const char *wrong = url_parse(reach->prefixes[i], &prefix);
        if (wrong)
            return problem_invalid(problem, NULL, "\"%s\" %s", url_shown(reach->prefixes[i]).text, wrong);
    }
    for (size_t i = 0; i < reach->address_count; i++)
        if (!cidr_parse(reach->addresses[i], &(struct cidr){ 0 }))
            return problem_invalid(problem, "allow_addresses", "\"%s\" is not an IP address or a CIDR like 10.0.0.0/8",
                                   reach->addresses[i]);
    if (reach->authority && !strstr(reach->authority, "-----BEGIN CERTIFICATE-----"))
        return problem_invalid(
            problem, "authority",
            "the value is not a certificate in PEM format; give the certificate's contents, not a path");
    return 0;
}

int reach_check(const struct reach *reach, const char *text, struct problem *problem)
{
    AUTO_URL struct url url;
    const char *wrong = url_parse(text, &url);
    if (wrong)
        return problem_set(problem, 502, "out_of_reach", "%s is not fetched: it %s", url_shown(text).text, wrong);
    for (size_t i = 0; i < reach->prefix_count; i++) {
        AUTO_URL struct url prefix;
        if (!url_parse(reach->prefixes[i], &prefix) && url_is_below(&url, &prefix))
            return 0;
    }
    return problem_set(problem, 502, "out_of_reach",
                       "%s is not fetched: it is not under any URL in the configuration; if you trust this address, "
                       "add its URL prefix to the source's `assets_from`",
                       url_shown(text).text);
}

static bool holds(const char *text, const struct address *address)
{
    struct cidr cidr;
    return cidr_parse(text, &cidr) && cidr_holds(&cidr, address);
}

bool reach_allows_address(const struct reach *reach, const char *host, const char *text)
{
    struct address address;
    if (!address_parse(text, &address))
        return false;
    for (size_t i = 0; i < reach->address_count; i++)
        if (holds(reach->addresses[i], &address))
            return true;
    return address_is_public(&address) || holds(host, &address) ||
           (!strcasecmp(host, "localhost") && address_is_loopback(&address));
}
