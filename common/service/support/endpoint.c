/* endpoint.c - HOST:PORT, see endpoint.h */
#include "common/service/support/endpoint.h"

#include <arpa/inet.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define NAME_BYTES_MAX 253
#define DIGITS "0123456789"

bool endpoint_is_host(const char *text)
{
    size_t length = strspn(text, DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-_");
    return length && length <= NAME_BYTES_MAX && !text[length];
}

bool endpoint_parse(const char *text, struct endpoint *endpoint)
{
    const char *colon = strrchr(text, ':');
    if (!colon || colon[1 + strspn(colon + 1, DIGITS)])
        return false;
    bool has_brackets = *text == '[' && colon[-1] == ']';
    size_t length = (size_t)(colon - text) - (has_brackets ? 2 : 0);
    unsigned long port = strtoul(colon + 1, NULL, 10);
    if (length > NAME_BYTES_MAX || port < 1 || port > UINT16_MAX)
        return false;
    *endpoint = (struct endpoint){ .family = has_brackets ? AF_INET6 : AF_INET, .port = (unsigned)port };
    memcpy(endpoint->host, text + has_brackets, length);
    struct in6_addr address;
    if (inet_pton(endpoint->family, endpoint->host, &address) == 1)
        return true;
    endpoint->family = AF_UNSPEC;
    return !has_brackets && endpoint_is_host(endpoint->host);
}

bool endpoint_is_loopback(const struct endpoint *endpoint)
{
    if (endpoint->family == AF_INET)
        return !strncmp(endpoint->host, "127.", strlen("127."));
    return !strcmp(endpoint->host, endpoint->family == AF_INET6 ? "::1" : "localhost");
}
