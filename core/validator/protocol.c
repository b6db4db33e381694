/* protocol.c - a firewall rule's protocol, see protocol.h */
#include "core/validator/protocol.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/suggest.h"
#include "common/base/text.h"

#define PROTOCOL_MAX 255
#define PROTOCOL_ALL (PROTOCOL_MAX + 1)

/* From IANA's "Assigned Internet Protocol Numbers", the protocols that firewalls are asked for. /etc/protocols has them
 * too, but not on every machine, and a configuration has to mean the same everywhere. */
static const struct {
    const char *name;
    int number;
} protocols[] = {
    { "tcp", 6 },    { "udp", 17 },   { "icmp", 1 },    { "all", PROTOCOL_ALL }, { "esp", 50 },  { "ah", 51 },
    { "gre", 47 },   { "sctp", 132 }, { "ipip", 4 },    { "igmp", 2 },           { "ospf", 89 }, { "vrrp", 112 },
    { "l2tp", 115 }, { "ipv6", 41 },  { "icmpv6", 58 }, { "pim", 103 },          { "dccp", 33 }, { "udplite", 136 },
};
/* The first protocols keep their names in the spec, because providers have always known them by name. */
#define NAMED_COUNT 4

/* The number in the text, or -1. */
static int number_of(const char *text)
{
    for (size_t i = 0; i < ARRAY_COUNT(protocols); i++)
        if (!strcmp(protocols[i].name, text))
            return protocols[i].number;
    size_t digits = strspn(text, "0123456789");
    if (!digits || digits > 3 || text[digits] || (*text == '0' && digits > 1))
        return -1;
    int number = atoi(text);
    return number <= PROTOCOL_MAX ? number : -1;
}

bool protocol_valid(const char *text)
{
    return number_of(text) >= 0;
}

bool protocol_has_ports(const char *text)
{
    int number = number_of(text);
    return number == IPPROTO_TCP || number == IPPROTO_UDP;
}

char *protocol_advise(const char *text)
{
    const char *names[ARRAY_COUNT(protocols)];
    for (size_t i = 0; i < ARRAY_COUNT(protocols); i++)
        names[i] = protocols[i].name;
    const char *meant = strcmp(text, "-1") && strcmp(text, "*") ? suggest_name(text, names, ARRAY_COUNT(names)) : "all";
    return meant ? text_format("did you mean \"%s\"?", meant) : NULL;
}

json_object *protocol_resolve(const char *text)
{
    int number = number_of(text);
    for (size_t i = 0; i < NAMED_COUNT; i++)
        if (protocols[i].number == number)
            return json_object_new_string(protocols[i].name);
    return json_object_new_string(SHORT_TEXT(16, "%d", number));
}
