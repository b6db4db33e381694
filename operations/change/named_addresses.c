/* named_addresses.c - an address that DNS names is kept until the record has moved, see named_addresses.h */
#include "operations/change/named_addresses.h"

#include <netdb.h>

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"
#include "operations/blueprint/kept.h"
#include "operations/bootstrap/notes.h"
#include "operations/pki/sites.h"
#include "operations/session/addresses.h"
#include "operations/session/resources.h"

#define SWITCH "keep_named_addresses"

/* ---- Where names point, by this machine's resolver ---- */

/* Begins as { 0 }. */
struct dns {
    json_object *known; /* {name: [address]}: each name is looked up once */
    bool is_silent;     /* a look-up has failed; it has taken long, so no further one is tried */
};

enum dns_verdict { DNS_ELSEWHERE, DNS_THERE, DNS_UNKNOWN };

/* In place of a wildcard's star: a label that is unlikely to have a record of its own. */
#define ANY_LABEL "memories-wildcard"

/* The addresses, and the name at the end of the CNAME records. New reference; NULL: unknown. */
static json_object *ask(const char *name, int flags)
{
    const struct addrinfo wanted = { .ai_socktype = SOCK_STREAM, .ai_flags = flags };
    struct addrinfo *found = NULL;
    int code = getaddrinfo(name, NULL, &wanted, &found);
    if (code)
        return flags != AI_NUMERICHOST && (code == EAI_NONAME || code == EAI_NODATA) ? json_object_new_array() : NULL;
    AUTO_JSON json_object *addresses = json_object_new_array();
    int failed = found->ai_canonname && !text_equals(found->ai_canonname, name) &&
                 json_add_string(addresses, found->ai_canonname);
    for (const struct addrinfo *one = found; !failed && one; one = one->ai_next) {
        char text[NI_MAXHOST];
        failed = getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof text, NULL, 0, NI_NUMERICHOST) ||
                 json_add_string(addresses, text);
    }
    freeaddrinfo(found);
    return failed ? NULL : STEAL(addresses);
}

/* Borrowed; NULL: unknown. */
static json_object *look_up(struct dns *dns, const char *name)
{
    json_object *addresses = NULL;
    if (json_object_object_get_ex(dns->known, name, &addresses))
        return addresses;
    addresses = ask(name, dns->is_silent ? AI_NUMERICHOST : AI_CANONNAME);
    dns->is_silent |= !addresses;
    if (!dns->known)
        dns->known = json_object_new_object();
    return json_set(dns->known, name, addresses) ? NULL : addresses;
}

/* Whether a name, which may be a wildcard, leads to a host: an address, or a name such as a balancer's. A name without
 * a record is elsewhere. others: addresses that are certainly not the host's. */
static enum dns_verdict dns_points_at(struct dns *dns, const char *name, const char *host, json_object *others)
{
    AUTO_FREE char *asked = text_format("%s%s", *name == '*' ? ANY_LABEL : "", name + (*name == '*'));
    json_object *found = asked ? look_up(dns, asked) : NULL;
    if (!found)
        return DNS_UNKNOWN;
    if (json_has_string(found, host))
        return DNS_THERE;
    if (!json_count(found) || json_has_strings(others, found))
        return DNS_ELSEWHERE;
    json_object *own = look_up(dns, host);
    for (size_t i = 0; i < json_count(own); i++)
        if (json_has(found, json_at(own, i)))
            return DNS_THERE;
    return own ? DNS_ELSEWHERE : DNS_UNKNOWN;
}

/* ---- An address that DNS names is kept until the record has moved ---- */

struct judge {
    struct session *session;
    const struct blueprint *blueprint;
    json_object *recorded;  /* the resources that exist */
    json_object *names;     /* of the sites so far, and those that addresses are kept for */
    json_object *holders;   /* {key: the node that has this address, or null} */
    json_object *addresses; /* what these hold */
    json_object *kept;      /* the answer */
    struct plan *plan;      /* from the recorded resources to the blueprint's */
    struct dns dns;
};

static void judge_clear(struct judge *judge)
{
    json_object_put(judge->recorded);
    json_object_put(judge->names);
    json_object_put(judge->holders);
    json_object_put(judge->addresses);
    json_object_put(judge->kept);
    plan_free(judge->plan);
    json_object_put(judge->dns.known);
}

/* ---- What there is ---- */

static int add_names(json_object *names, json_object *list)
{
    int failed = !names;
    json_each_while(list, element, !failed)
        failed = json_add_missing(names, json_get_array(element, "names"));
    return failed;
}

static int find_holders(struct judge *judge)
{
    json_object *record = judge->session->record, *kept = kept_get(record_spec(record), "addresses");
    AUTO_JSON json_object *by_node = static_ips_holders(record_choices(record));
    int failed =
        !by_node || !(judge->holders = json_object_new_object()) || !(judge->addresses = json_object_new_array());
    json_each_while(judge->recorded, resource, !failed) {
        const char *key = resource_key(resource);
        if (session_type_is(judge->session, resource, "is_balancer") || json_find(kept, "key", key))
            failed = json_set(judge->holders, key, NULL);
    }
    json_each_member(by_node, node, held)
        failed = failed || json_set_string(judge->holders, json_object_get_string(held), node);
    json_each_member(judge->holders, key, unused) {
        const char *address = kept_address_of(judge->session, json_find(judge->recorded, "key", key));
        failed = failed || (address && json_add_string(judge->addresses, address));
    }
    return failed;
}

/* ---- What the blueprint does to it ---- */

static bool has_balancer(json_object *spec)
{
    return json_get(spec, "load_balancer") && !json_get_bool(json_get(spec, "load_balancer"), "direct", false);
}

static bool is_internal(json_object *spec)
{
    return json_get_bool(json_get(spec, "load_balancer"), "internal", false);
}

static bool is_deleted(const struct judge *judge, const char *key)
{
    array_each(judge->plan->operations, judge->plan->count, operation)
        if (operation->kind == OPERATION_DELETE && operation->why != REASON_BROKEN && text_equals(operation->key, key))
            return true;
    return false;
}

/* Behind a new balancer the gateways would move to other ports, so the sites leave even an address that stays. */
static bool loses_sites(const struct judge *judge, const char *key, const char *node)
{
    json_object *before = record_spec(judge->session->record);
    return node && has_balancer(judge->blueprint->spec) &&
           (!has_balancer(before) || json_find(kept_get(before, "addresses"), "key", key));
}

/* ---- Keeping ---- */

static int keep_resource(const char *key, void *user_data)
{
    struct judge *judge = user_data;
    json_object *resource = json_find(record_resources(judge->session->record), "key", key);
    if (!resource || json_find(judge->blueprint->resources, "key", key) ||
        json_find(json_get(judge->kept, "resources"), "key", key))
        return 0;
    return json_add(json_ensure_array(judge->kept, "resources"), json_ref(resource)) ||
           graph_each_dependency(resource, keep_resource, judge);
}

/* A balancer that is turned off goes on for the sites alone, whose gateways then answer at the nodes too. */
static int keep_balancer(struct judge *judge, json_object *entry)
{
    json_object *after = judge->blueprint->spec;
    if (!sites_in(after))
        return keep_resource(json_get_string(entry, "key"), judge);
    json_object *asked = json_get(json_get(judge->blueprint->config, "network"), "load_balancer");
    json_object *network = json_ensure_object(judge->kept, "network");
    json_object *balancer = json_set_new_object(network, "load_balancer");
    bool was_internal = is_internal(record_spec(judge->session->record));
    if (has_balancer(after))
        return (json_object_is_type(asked, json_type_object) && json_set_all(balancer, asked)) ||
               json_set_bool(balancer, "internal", was_internal) || json_set_bool(entry, "in_the_way", true);
    return json_set_bool(balancer, "internal", was_internal) || !json_set_new_array(balancer, "ports") ||
           json_set_bool(judge->kept, "sites_on_nodes", true) ||
           (json_find_true(json_get(after, "nodes"), "static_ip") && json_set_bool(network, "static_ips", true));
}

/* The node goes on with the address, unless it leaves or becomes private. */
static int keep_node_address(struct judge *judge, json_object *entry, const char *node)
{
    json_object *after = judge->blueprint->spec;
    if (!node || !json_get_bool(json_find(json_get(after, "nodes"), "name", node), "public_ip", false))
        return keep_resource(json_get_string(entry, "key"), judge);
    return json_set_bool(json_ensure_object(judge->kept, "network"), "static_ips", true) ||
           (has_balancer(after) ? json_set_bool(judge->kept, "sites_on_nodes", true)
                                : json_set_bool(entry, "in_the_way", true));
}

/* Sets "names" to those that may still point at the address. */
static int ask_dns(struct judge *judge, json_object *entry, const char *address)
{
    json_object *names = json_set_new_array(entry, "names");
    bool is_certain = false;
    int failed = !names;
    json_each_string_while(judge->names, name, !failed) {
        enum dns_verdict verdict = dns_points_at(&judge->dns, name, address, judge->addresses);
        is_certain |= verdict == DNS_THERE;
        failed = verdict != DNS_ELSEWHERE && json_add_string(names, name);
    }
    return failed || json_set_bool(entry, "unknown", !is_certain);
}

static int refuse(const struct judge *judge, const char *address, json_object *entry, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT,
              "this change replaces %s, and so releases the address %s, to which the domain name %s %s",
              json_get_string(entry, "key"), address, json_string_at(json_get(entry, "names"), 0),
              json_get_bool(entry, "unknown", false) ? "may point (the DNS lookup failed)" : "points");
    error_hint(error,
               "remove the DNS record first; or release the address anyway: memories update %s --set network." SWITCH
               "=false",
               judge->session->id);
    return MEMORIES_CONFLICT;
}

static int judge_holder(struct judge *judge, const char *key, const char *node, memories_error **error)
{
    const struct blueprint *blueprint = judge->blueprint;
    json_object *before = record_spec(judge->session->record), *holder = json_find(judge->recorded, "key", key);
    const char *address = kept_address_of(judge->session, holder);
    bool is_balancer = address && session_type_is(judge->session, holder, "is_balancer");
    if (!address || json_find(json_get(judge->kept, "addresses"), "key", key) ||
        !(is_deleted(judge, key) || loses_sites(judge, key, node)))
        return 0;
    AUTO_JSON json_object *entry = json_object_new_object();
    const char *to = !sites_in(blueprint->spec) ? NULL : has_balancer(blueprint->spec) ? "balancer" : "nodes";
    if (json_set_string(entry, "key", key) || json_set_string(entry, "to", to) || ask_dns(judge, entry, address))
        return error_no_memory(error);
    if (!json_count(json_get(entry, "names")))
        return 0;
    bool is_replaced = is_deleted(judge, key) && json_find(blueprint->resources, "key", key);
    if (is_replaced && !(is_balancer && to && is_internal(before) != is_internal(blueprint->spec)))
        return refuse(judge, address, entry, error);
    return (is_balancer ? keep_balancer(judge, entry) : keep_node_address(judge, entry, node)) ||
                   json_add(json_ensure_array(judge->kept, "addresses"), STEAL(entry))
               ? error_no_memory(error)
               : 0;
}

int named_addresses_judge(struct session *session, const struct blueprint *blueprint, json_object **kept,
                          memories_error **error)
{
    __attribute__((cleanup(judge_clear))) struct judge judge = { session, blueprint, .names = json_object_new_array() };
    json_object *before = record_spec(session->record);
    *kept = NULL;
    if (add_names(judge.names, sites_in(before)) || add_names(judge.names, kept_get(before, "addresses")))
        return error_no_memory(error);
    if (!json_count(judge.names) || blueprint_is_on_this_machine(session->provider) ||
        !json_get_bool(json_get(blueprint->config, "network"), SWITCH, true))
        return 0;
    if (!(judge.recorded = session_recorded(session, error)))
        return MEMORIES_FAILED;
    const struct plan_request request = { .desired = blueprint->resources,
                                          .recorded = judge.recorded,
                                          .resource_types = json_get(session->provider->description, "resource_types"),
                                          .can_update = session->provider->ops.provider.update != NULL };
    if (!(judge.plan = plan_make(&request, error)))
        return MEMORIES_FAILED;
    judge.kept = blueprint->kept ? json_copy(blueprint->kept) : json_object_new_object();
    int failed = !judge.kept || find_holders(&judge) ? error_no_memory(error) : 0;
    json_each_member(judge.holders, key, node)
        if (!failed)
            failed = judge_holder(&judge, key, json_object_get_string(node), error);
    if (!failed && json_count(json_get(judge.kept, "addresses")) > json_count(json_get(blueprint->kept, "addresses")))
        *kept = STEAL(judge.kept);
    return failed;
}

int named_addresses_note(struct session *session, struct blueprint *blueprint, memories_error **error)
{
    if (!blueprint->kept)
        return 0;
    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *lines = kept_advice(session, blueprint->spec, blueprint->choices, recorded);
    int failed = !recorded || !lines;
    json_each_string_while(lines, line, !failed)
        failed = notes_warn(blueprint->notes, "config.network", line);
    return failed ? error_no_memory(error) : 0;
}
