/* entrances.c - addresses, URLs and DNS records in a deployment's result, see run.h */
#include "operations/converge/run.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "operations/blueprint/kept.h"
#include "operations/pki/sites.h"
#include "operations/session/addresses.h"
#include "operations/session/events.h"

/* A name with a CNAME can have no other record, and a host's own name has its record already. */
static int add_records(json_object *records, const char *name, json_object *hosts)
{
    if (json_find(records, "name", name) || json_has_string(hosts, name))
        return 0;
    json_each_string(hosts, host) {
        const char *type = strchr(host, ':') ? "AAAA" : host[strspn(host, "0123456789.")] ? "CNAME" : "A";
        bool is_one_of_many = !strcmp(type, "CNAME") && json_count(hosts) > 1;
        AUTO_FREE char *value = text_format("%s%s", is_one_of_many ? "the address of " : "", host);
        if (!value || json_add_object(records, JSON_TEXT("name", name), JSON_TEXT("type", is_one_of_many ? "A" : type),
                                      JSON_TEXT("value", value)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

json_object *entrances_dns_records(json_object *sites, json_object *hosts)
{
    AUTO_JSON json_object *records = json_object_new_array();
    json_each(sites, site)
        json_each_string(json_get_array(site, "names"), name)
            if (add_records(records, name, hosts))
                return NULL;
    return STEAL(records);
}

static void warn_of_records(struct session *session, const char *verb, json_object *records, json_object *except)
{
    json_each(records, entry)
        if (!json_has(except, entry))
            session_printf(session, MEMORIES_EVENT_WARNING, "balance", "%s the DNS record: %s %s %s", verb,
                           json_get_string(entry, "name"), json_get_string(entry, "type"),
                           json_get_string(entry, "value"));
}

/* Gateways at a host's own ports answer in both families, so its second address gets records too. */
static int put_sites(struct session *session, json_object *sites, json_object *first_hosts, json_object *result)
{
    AUTO_JSON json_object *hosts = json_copy(first_hosts);
    if (balancer_add_second_addresses(session->record, hosts))
        return MEMORIES_NO_MEMORY;
    json_object *former = json_get_array(record_result(session->record), "dns_records");
    AUTO_JSON json_object *records = entrances_dns_records(sites, hosts), *urls = balancer_site_urls(session->record);
    if (records && record_has_worked(session->record)) {
        warn_of_records(session, "create", records, former);
        warn_of_records(session, "remove", former, records);
    } else if (json_count(json_get(json_get(record_config(session->record), "network"), "trusted_proxies"))) {
        session_say(session, MEMORIES_EVENT_PHASE, "balance",
                    "if the site is behind a CDN, enter the address from the DNS record that memories suggests "
                    "as the CDN's origin, and leave the domain's DNS record pointing at the CDN");
    }
    return json_add_missing(urls, json_get_array(result, "endpoints")) ||
           json_set_new(result, "endpoints", STEAL(urls)) || json_set_new(result, "dns_records", STEAL(records));
}

/* Without a balancer nothing else leads clients to another gateway. */
static void warn_of_gateways(struct session *session, json_object *addresses)
{
    json_object *former = json_get_array(record_result(session->record), "gateway_addresses");
    for (size_t i = 0; former && i < json_count(addresses); i++)
        if (!json_has(former, json_at(addresses, i)))
            session_printf(session, MEMORIES_EVENT_WARNING, "balance",
                           "%s now runs a gateway: add this address to your DNS records", json_string_at(addresses, i));
    for (size_t i = 0; i < json_count(former); i++)
        if (!json_has(addresses, json_at(former, i)))
            session_printf(session, MEMORIES_EVENT_WARNING, "balance",
                           "%s no longer runs a gateway: remove this address from your DNS records",
                           json_string_at(former, i));
}

int entrances_put(struct session *session, json_object *resources, json_object *result)
{
    json_object *sites = sites_in(record_spec(session->record));
    if (!sites)
        warn_of_records(session, "remove", json_get_array(record_result(session->record), "dns_records"), NULL);
    if (!resources)
        return 0;
    AUTO_JSON json_object *hosts = balancer_entrances(session, resources);
    const char *address = balancer_address(session, resources);
    json_object *spec = record_spec(session->record);
    AUTO_JSON json_object *targets =
        json_get(spec, KEPT) ? kept_targets(session, spec, record_choices(session->record), resources) : NULL;
    if (!hosts || (address && json_set_string(result, "load_balancer_address", address)) ||
        (sites && put_sites(session, sites, json_count(targets) ? targets : hosts, result)))
        return MEMORIES_NO_MEMORY;
    if (balancer_is_provided(session))
        return 0;
    if (!sites)
        warn_of_gateways(session, hosts);
    return json_set_new(result, "gateway_addresses", STEAL(hosts));
}
