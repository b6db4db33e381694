/* preflight.c - compares DNS with the deployment's addresses, and tries a challenge; see renewer.h */
#include "node/acme/renewer.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/service/program/sockets.h"
#include "node/acme/lookup.h"
#include "node/acme/parallel_get.h"

#define CHALLENGE_PATH "/.well-known/acme-challenge/"
#define CHALLENGE_PORT 80
#define CHALLENGE_BYTES_MAX 256
#define LISTED_MAX 6

static_assert(LOOKUP_ADDRESSES_MAX <= PARALLEL_GET_TARGETS_MAX, "one parallel_get tries all addresses of a name");

struct check {
    const struct acme_settings *settings;
    struct resolver resolver;
    struct addresses of_balancers; /* of the names among the settings' addresses */
};

static bool is_ipv6(const char *address)
{
    return strchr(address, ':');
}

static bool has_only_ipv6(const struct check *check)
{
    return check->settings->addresses.count && is_ipv6(check->settings->addresses.items[0]);
}

static bool lookup_both(const struct resolver *resolver, const char *name, struct addresses *found)
{
    return lookup(resolver, name, ns_t_a, found) && lookup(resolver, name, ns_t_aaaa, found);
}

static bool is_ours(const struct check *check, const char *host)
{
    for (size_t i = 0; i < check->settings->addresses.count; i++)
        if (!strcasecmp(check->settings->addresses.items[i], host))
            return true;
    for (size_t i = 0; i < check->of_balancers.count; i++)
        if (!strcmp(check->of_balancers.items[i], host))
            return true;
    return false;
}

/* A CDN may redirect to HTTPS, which the authority follows, or turn away only the robots that it does not know. */
static enum finding judge_response(const struct get_target *target, const char *expected)
{
    int status = target->reply.status;
    if (target->is_answered && status == 200 && text_begins_with(target->reply.body.data, expected))
        return FOUND_RIGHT;
    return status == 200 || status == 404 ? FOUND_WRONG : FOUND_DOUBTFUL;
}

static void advise(const struct check *check, const char *name, const struct addresses *found,
                   const struct get_target *worst, struct preflight *result)
{
    const struct text_list *addresses = &check->settings->addresses;
    bool needs_alias = addresses->count && !socket_is_address(addresses->items[0]);
    const char *type = has_only_ipv6(check) ? "AAAA" : "A";
    int status = result->status = worst ? worst->reply.status : 0;
    AUTO_BUFFER struct buffer listed = { 0 };
    char alias[DNS_NAME_BYTES + 32] = "", seen[64] = "does not respond to the node";
    for (size_t i = 0; i < addresses->count && i <= LISTED_MAX; i++)
        buffer_printf(&listed, "%s%s", i ? ", " : "", i < LISTED_MAX ? addresses->items[i] : "...");
    const char *wanted = listed.length ? listed.data : "the deployment's public address";
    if (*found->canonical_name)
        snprintf(alias, sizeof alias, " (a CNAME for %s)", found->canonical_name);
    if (status)
        snprintf(seen, sizeof seen, "%s with HTTP %d", status / 100 == 3 ? "redirects" : "responds", status);
    if (!worst)
        diagnosis_set(&result->obstacle, CAUSE_DNS,
                      "%s%s has no %s record in DNS: create %s %s record that points to %s", name, alias, type,
                      needs_alias ? "a" : "an", needs_alias ? "CNAME" : type, wanted);
    else if (is_ipv6(worst->address) && !has_only_ipv6(check)) /* it may be the node's: the settings have one family */
        diagnosis_set(&result->obstacle, CAUSE_AAAA,
                      "%s has an AAAA record for %s, whose port 80 %s, and the certificate authority prefers IPv6. "
                      "Unless that address belongs to a CDN, %scorrect or delete the AAAA record",
                      name, worst->address, seen,
                      result->leads_here ? ""
                                         : "stop any other server on that port and open the port in the firewall, or ");
    else if (result->finding == FOUND_WRONG)
        diagnosis_set(&result->obstacle, CAUSE_DNS,
                      "%s%s points to %s, but should point to %s: change its DNS record, because at the current "
                      "address another server %s",
                      name, alias, worst->address, wanted, seen);
    else
        diagnosis_set(
            &result->obstacle, CAUSE_DNS,
            "%s%s points to %s, whose port 80 %s. The certificate is ordered anyway, because the certificate "
            "authority may be able to connect. Unless that address is a CDN or a router in front of the node, point "
            "the name to %s",
            name, alias, worst->address, seen, wanted);
}

/* Any gateway of the deployment answers a token that is made up here, and nobody else does. */
static struct preflight judge(const struct check *check, const char *name, const struct addresses *found)
{
    char path[sizeof CHALLENGE_PATH + 32], expected[CHALLENGE_BYTES_MAX];
    snprintf(path, sizeof path, CHALLENGE_PATH "memories-%08x%08x", arc4random(), arc4random());
    snprintf(expected, sizeof expected, "%s.%s", path + strlen(CHALLENGE_PATH), check->settings->thumbprint);
    AUTO_PARALLEL_GET struct parallel_get get = {
        name, path, CHALLENGE_BYTES_MAX, check->resolver.cancel, PARALLEL_GET_TIMEOUT_MS, .count = found->count
    };
    for (size_t i = 0; i < found->count; i++)
        get.targets[i] = (struct get_target){ .address = found->items[i], .port = CHALLENGE_PORT };
    parallel_get_run(&get);
    struct preflight result = { .finding = found->count ? FOUND_RIGHT : FOUND_NO_RECORD };
    const struct get_target *worst = NULL;
    for (const struct get_target *target = get.targets; target < get.targets + get.count; target++) {
        enum finding finding = judge_response(target, expected);
        if (is_ours(check, target->address) || is_ours(check, found->canonical_name)) {
            result.is_unreached |= finding != FOUND_RIGHT && is_ipv6(target->address) == has_only_ipv6(check);
            finding = FOUND_RIGHT;
        }
        result.leads_here |= finding == FOUND_RIGHT;
        worst = finding < result.finding ? target : worst;
        result.finding = MIN(result.finding, finding);
    }
    if (result.finding != FOUND_RIGHT)
        advise(check, name, found, worst, &result);
    return result;
}

/* systemd-resolved and dnsmasq answer from /etc/hosts, where a host's own name often has such an address. */
static bool has_loopback(const struct addresses *found)
{
    for (size_t i = 0; i < found->count; i++)
        if (text_begins_with(found->items[i], "127.") || !strcmp(found->items[i], "::1"))
            return true;
    return false;
}

struct preflight preflight_run(const struct acme_settings *settings, const char *name, const atomic_int *cancel)
{
    struct check check = { settings, .resolver = { { settings->resolver }, 1, cancel } };
    struct addresses cached = { 0 }, fresh = { 0 };
    struct preflight result = { .finding = FOUND_DOUBTFUL };
    if (!settings->resolver.port)
        check.resolver = lookup_system_resolver(cancel);
    if (!lookup_both(&check.resolver, name, &cached)) {
        diagnosis_set(&result.obstacle, CAUSE_DNS,
                      "the DNS server %s port %u does not respond or returns an error for %s: check the domain's "
                      "name servers, or set another server in network.acme.resolver",
                      check.resolver.servers[0].host, check.resolver.servers[0].port, name);
        return result;
    }
    for (size_t i = 0; i < settings->addresses.count; i++)
        if (!socket_is_address(settings->addresses.items[i]))
            lookup_both(&check.resolver, settings->addresses.items[i], &check.of_balancers);
    result = judge(&check, name, &cached);
    /* A cache keeps a wrong record, or that there was none, for up to hours. The authority has no such cache. */
    if ((result.finding == FOUND_RIGHT && !has_loopback(&cached)) || settings->resolver.port ||
        !lookup_at_source(&check.resolver, name, &fresh) || !memcmp(&fresh, &cached, sizeof fresh))
        return result;
    return judge(&check, name, &fresh);
}
