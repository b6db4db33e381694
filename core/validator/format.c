/* format.c - the values of JSON Schema's `format` keyword that memories knows */
#include "core/validator/schema_node.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/digits.h"
#include "common/base/text.h"
#include "core/validator/address.h"
#include "core/validator/protocol.h"

/* ---- Addresses --------------------------------------------------------------------------------------------------- */

static bool fits_cidr(const char *text)
{
    struct address_block block;
    return address_parse(text, &block) == ADDRESS_OK;
}

static char *advise_cidr(const char *text)
{
    struct address_block block;
    char whole[ADDRESS_TEXT_BYTES];
    switch (address_parse(text, &block)) {
    case ADDRESS_NO_PREFIX:
        return text_format("add a prefix length: %s/%s for this single address", text,
                           block.family == AF_INET ? "32" : "128");
    case ADDRESS_BAD_PREFIX:
        return text_format("the prefix length after the slash must be 0 to %s", block.family == AF_INET ? "32" : "128");
    case ADDRESS_HOST_BITS:
        address_text(&block, whole);
        return text_format("a CIDR must begin at the first address of its range: %s", whole);
    default:
        return NULL;
    }
}

static bool fits_ipv4(const char *text)
{
    unsigned char bytes[4];
    return inet_pton(AF_INET, text, bytes) == 1;
}

static bool fits_ipv6(const char *text)
{
    unsigned char bytes[16];
    return inet_pton(AF_INET6, text, bytes) == 1;
}

/* RFC 1123: labels of 1 to 63 letters, digits and hyphens, no hyphen at either end. */
static bool fits_hostname(const char *text)
{
    if (strlen(text) > 253)
        return false;
    for (;;) {
        size_t length = strcspn(text, ".");
        if (!length || length > 63 || text[0] == '-' || text[length - 1] == '-')
            return false;
        for (size_t i = 0; i < length; i++)
            if (!isascii((unsigned char)text[i]) || !(isalnum((unsigned char)text[i]) || text[i] == '-'))
                return false;
        if (!text[length])
            return true;
        text += length + 1;
    }
}

/* ---- Ports ------------------------------------------------------------------------------------------------------- */

/* Reads a port such as "8000" and moves *at after it. -1: there is no port. */
static long parse_port(const char **at)
{
    size_t digits = strspn(*at, "0123456789");
    if (!digits || digits > 5 || (**at == '0' && digits > 1))
        return -1;
    long port = strtol(*at, NULL, 10);
    *at += digits;
    return port <= 65535 ? port : -1;
}

static bool parse_ports(const char *text, long *first, long *last)
{
    *first = parse_port(&text);
    *last = *first;
    if (*first >= 0 && *text == '-') {
        text++;
        *last = parse_port(&text);
    }
    return *first >= 0 && *last >= 0 && !*text;
}

static bool fits_ports(const char *text)
{
    long first, last;
    return parse_ports(text, &first, &last) && first <= last;
}

static char *advise_ports(const char *text)
{
    long first, last;
    return parse_ports(text, &first, &last) ? text_format("the lower port comes first: \"%ld-%ld\"", last, first)
                                            : NULL;
}

/* ---- Times (RFC 3339) -------------------------------------------------------------------------------------------- */

static bool skip(const char **at, char expected)
{
    if (toupper((unsigned char)**at) != expected)
        return false;
    ++*at;
    return true;
}

static bool parse_date(const char **at)
{
    static const int days[] = { 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };
    int year, month, day;
    if (!digits_read(at, 4, &year) || !skip(at, '-') || !digits_read(at, 2, &month) || month < 1 || month > 12 ||
        !skip(at, '-') || !digits_read(at, 2, &day))
        return false;
    bool leap = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
    return day >= 1 && day <= days[month - 1] + (month == 2 && leap);
}

/* "12:34" as minutes of the day, or -1. */
static int parse_minutes(const char **at)
{
    int hour, minute;
    if (!digits_read(at, 2, &hour) || hour > 23 || !skip(at, ':') || !digits_read(at, 2, &minute) || minute > 59)
        return -1;
    return hour * 60 + minute;
}

/* "Z" or "+01:30" as minutes east of UTC. */
static bool parse_zone(const char **at, int *east)
{
    *east = 0;
    if (skip(at, 'Z'))
        return true;
    int sign = **at == '-' ? -1 : 1;
    if (!skip(at, '-') && !skip(at, '+'))
        return false;
    *east = parse_minutes(at);
    bool fits = *east >= 0;
    *east *= sign;
    return fits;
}

static bool parse_time(const char **at)
{
    int minutes = parse_minutes(at), second, east;
    if (minutes < 0 || !skip(at, ':') || !digits_read(at, 2, &second) || second > 60)
        return false;
    if (skip(at, '.')) {
        size_t fraction = strspn(*at, "0123456789");
        if (!fraction)
            return false;
        *at += fraction;
    }
    if (!parse_zone(at, &east))
        return false;
    /* a leap second is always the last second of a UTC day */
    return second < 60 || (minutes - east + 2 * 1440) % 1440 == 1439;
}

static bool fits_date_time(const char *text)
{
    return parse_date(&text) && skip(&text, 'T') && parse_time(&text) && !*text;
}

/* ---- Environment variables --------------------------------------------------------------------------------------- */

/* Whether execve(2) accepts the text as the name of a variable, and it does not look like a typing error. */
static bool fits_variable(const char *text)
{
    const char *at = text;
    while (*at && *at != '=' && !isspace((unsigned char)*at) && !iscntrl((unsigned char)*at))
        at++;
    return *text && !*at;
}

static char *advise_variable(const char *text)
{
    const char *equals = strchr(text, '=');
    return equals && equals != text
               ? text_format(
                     "write `%.*s: …`: only the variable's name goes before the colon, and its value goes after "
                     "the colon",
                     (int)(equals - text), text)
               : NULL;
}

/* ---- Files of this machine --------------------------------------------------------------------------------------- */

static bool fits_path(const char *text)
{
    return *text;
}

/* ---- All --------------------------------------------------------------------------------------------------------- */

static const struct format formats[] = {
    { "bundle", "a path", "specify a file or a directory, such as ./app", fits_path, NULL, NAMES_FILE_OR_DIRECTORY },
    { "cidr", "a CIDR block", "a CIDR looks like 10.0.0.0/16", fits_cidr, advise_cidr, NAMES_NOTHING },
    { "date-time", "a time", "a time looks like 2026-02-25T12:34:56Z", fits_date_time, NULL, NAMES_NOTHING },
    { "environment-variable", "the name of an environment variable",
      "a variable's name must not be empty, and must not contain spaces, = or control characters", fits_variable,
      advise_variable, NAMES_NOTHING },
    { "file-bundle", "a path", "specify a file, such as ./app.conf", fits_path, NULL, NAMES_FILE },
    { "hostname", "a host name", "a host name looks like node1.example.org", fits_hostname, NULL, NAMES_NOTHING },
    { "ipv4", "an IPv4 address", "an IPv4 address looks like 10.0.0.1", fits_ipv4, NULL, NAMES_NOTHING },
    { "ipv6", "an IPv6 address", "an IPv6 address looks like fd00::1", fits_ipv6, NULL, NAMES_NOTHING },
    { "port-range", "a port or a range of ports", "write \"22\" or \"8000-8010\"; ports go up to 65535", fits_ports,
      advise_ports, NAMES_NOTHING },
    { "protocol", "a protocol",
      "write tcp, udp, icmp, all, the name of another protocol (esp, gre), or its number, 0 to 255", protocol_valid,
      protocol_advise, NAMES_NOTHING },
};

const struct format *format_find(const char *name)
{
    return ARRAY_FIND(formats, ARRAY_COUNT(formats), name, name);
}

const char *format_names(void)
{
    return "bundle, cidr, date-time, environment-variable, file-bundle, hostname, ipv4, ipv6, port-range, protocol";
}
