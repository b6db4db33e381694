/* dns.c - where names point, see named_addresses.h */
#include "operations/change/named_addresses.h"

#include <netdb.h>

#include "common/base/text.h"
#include "core/base/cleanup.h"
#include "core/base/json.h"

/* In place of a wildcard's star: a label that is unlikely to have a record of its own. */
#define ANY_LABEL "memories-wildcard"

void dns_clear(struct dns *dns)
{
    json_object_put(dns->known);
}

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

enum dns_verdict dns_points_at(struct dns *dns, const char *name, const char *host, json_object *others)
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
