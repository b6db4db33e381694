/* request.c - what a route may ask of its request, see request.h */
#include "common/service/http/request.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "common/service/http/exchange.h"

const char *request_header(const struct request *request, const char *name)
{
    return MHD_lookup_connection_value(request->exchange->connection, MHD_HEADER_KIND, name);
}

const char *request_parameter(const struct request *request, const char *name)
{
    for (size_t i = 0; i < request->parameter_count; i++)
        if (!strcmp(request->parameters[i].name, name))
            return request->parameters[i].value;
    return NULL;
}

int request_socket(const struct request *request)
{
    return request->exchange->client->fd;
}

void request_add_header(struct request *request, const char *name, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    char *value = text ? arena_copy(&request->arena, text, strlen(text)) : NULL;
    struct header *header = arena_take(&request->arena, 1, sizeof *header), **last = &request->exchange->headers;
    name = arena_copy(&request->arena, name, strlen(name));
    if (!value || !header || !name) {
        request->answer.failed = true;
        return;
    }
    for (char *at = value; *at; at++)
        if ((unsigned char)*at < ' ')
            *at = ' ';
    while (*last)
        last = &(*last)->next;
    *header = (struct header){ .name = name, .value = value };
    *last = header;
}

struct tally *request_tally(const struct request *request)
{
    return &request->exchange->service->tally;
}
