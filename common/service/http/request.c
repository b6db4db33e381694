/* request.c - what a route may ask of its request, see request.h */
#include "common/service/http/request.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "common/service/http/exchange.h"

const char *request_header(const struct request *request, const char *name)
{
    return MHD_lookup_connection_value(request->exchange->connection, MHD_HEADER_KIND, name);
}

const char *request_parameter(const struct request *request, const char *name)
{
    const struct parameter *found = ARRAY_FIND(request->parameters, request->parameter_count, name, name);
    return found ? found->value : NULL;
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

/* ---- The media types of bulk bodies ---- */

static bool begins_with_type(const char *header, const char *type)
{
    return header && strcspn(header, ",; \t") == strlen(type) && !strncasecmp(header, type, strlen(type));
}

bool bulk_find_format(const char *header, enum bulk_format *format)
{
    static const struct {
        const char *name;
        enum bulk_format format;
    } types[] = {
        { "application/x-ndjson", BULK_JSON_LINES },
        { "application/ndjson", BULK_JSON_LINES },
        { "application/jsonl", BULK_JSON_LINES },
        { "application/geo+json", BULK_GEOJSON },
        { "text/csv", BULK_CSV },
        { "text/tab-separated-values", BULK_CSV },
        { "application/csv", BULK_CSV },
        { "application/vnd.ms-excel", BULK_CSV }, /* what browsers on Windows say of a .csv */
    };
    for (size_t i = 0; i < ARRAY_COUNT(types); i++) {
        if (begins_with_type(header, types[i].name)) {
            *format = types[i].format;
            return true;
        }
    }
    return false;
}

bool bulk_is_possible(const char *header)
{
    enum bulk_format format;
    return bulk_find_format(header, &format) || begins_with_type(header, "application/json");
}

/* ---- A problem as the body of an answer ---- */

static const char *type_of(int status)
{
    switch (status) {
    case 401:
        return "authentication_error";
    case 403:
        return "permission_error";
    case 429:
        return "rate_limit_error";
    default:
        return status < 500 ? "invalid_request_error" : "server_error";
    }
}

void error_write(struct buffer *buffer, const struct problem *problem)
{
    buffer_printf(buffer, "{\"error\":{\"type\":\"%s\",\"code\":", type_of(problem->status));
    buffer_add_string(buffer, problem->code);
    buffer_add_member(buffer, ",\"message\":", problem->message);
    buffer_add_member(buffer, ",\"param\":", *problem->where ? problem->where : NULL);
    if (problem->option)
        buffer_add_member(buffer, ",\"option\":", problem->option);
    buffer_add(buffer, "}}");
}
