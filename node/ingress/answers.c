/* answers.c - the table of the gateway's own answers, see configuration.h */
#include "node/ingress/configuration.h"

#include <string.h>

#include "common/base/cleanup.h"

#define RETRY_LATER "Retry-After: 60\r\n"
#define BUFFER_BYTES 16384 /* HAProxy's default */

/* One with a `name` is given by a rule. The others are those of HAProxy's failures. */
static const struct answer {
    unsigned status;
    const char *reason, *error, *cause, *name, *headers;
} answers[] = {
    { 400, "Bad Request", "http_request_error", "The request is malformed, or its headers are larger than 15 KiB.",
      NULL, "" },
    { 404, "Not Found", "destination_not_found", "There is no site at this address.", "no-site", "" },
    { 408, "Request Timeout", "http_request_error", "The request was not received in time.", NULL, "" },
    { 411, "Length Required", "http_request_denied", "This site requires a Content-Length header for a request body.",
      "no-length", "" },
    { 413, "Content Too Large", "http_request_denied", "The body is larger than this site allows.", "too-large", "" },
    { 421, "Misdirected Request", "http_request_error",
      "This host name requires a separate connection: the current connection was opened for "
      "another host name.",
      "misdirected", "" },
    { 429, "Too Many Requests", "http_request_denied",
      "This client address has sent more requests than this site allows.", "too-many", RETRY_LATER },
    { 500, "Internal Server Error", "proxy_internal_error", "The gateway has failed.", NULL, "" },
    { 501, "Not Implemented", "http_request_error", "The gateway does not support this kind of request.", NULL, "" },
    { 502, "Bad Gateway", "connection_terminated", "The application exited while it was handling the request.", "ended",
      "" },
    { 502, "Bad Gateway", "http_response_incomplete",
      "The application closed the connection or was stopped, or its response headers are malformed or too large.", NULL,
      "" },
    { 503, "Service Unavailable", "destination_unavailable", "This site has no certificate yet.", "no-certificate",
      RETRY_LATER },
    { 503, "Service Unavailable", "destination_unavailable",
      "The application is not running, or fails its health check.", NULL, "" },
    { 504, "Gateway Timeout", "http_response_timeout", "The application did not respond in time.", NULL, "" },
};

/* A generation that has begun without a page responds with the cause. */
static const struct answer maintenance_answer = {
    503,           "Service Unavailable", "destination_unavailable; " MAINTENANCE_DETAILS, MAINTENANCE_CAUSE,
    "maintenance", RETRY_LATER,
};

static int write_response(const char *directory, const char *file, const struct answer *answer, const char *html,
                          struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    if (html)
        buffer_add(&body, html);
    else
        buffer_printf(&body, "%s\n", answer->cause);
    if (body.failed)
        return problem_no_memory(problem);

    AUTO_BUFFER struct buffer text = { 0 };
    buffer_printf(&text,
                  "HTTP/1.1 %u %s\r\nContent-Type: %s\r\nContent-Length: %zu\r\nCache-Control: no-store\r\n"
                  "Proxy-Status: " ANSWER_SENDER "; error=%s\r\n%s\r\n%s",
                  answer->status, answer->reason, html ? "text/html; charset=utf-8" : "text/plain", body.length,
                  answer->error, answer->headers, buffer_text(&body));
    return haproxy_write_file(directory, file, &text, problem);
}

int answers_write_files(const char *directory, const struct maintenance *maintenance, struct problem *problem)
{
    for (const struct answer *answer = answers; answer < answers + ARRAY_COUNT(answers); answer++) {
        const char *file = answer->name ? SHORT_TEXT(NAME_MAX, "%s.http", answer->name)
                                        : SHORT_TEXT(NAME_MAX, "%u.http", answer->status);
        if (write_response(directory, file, answer, NULL, problem))
            return problem->status;
    }
    return write_response(directory, "maintenance.http", &maintenance_answer, maintenance->page, problem);
}

/* A response of HAProxy's own has to fit one buffer, beside its head. Every connection gets buffers of this size. */
void answers_write_global(struct buffer *text, const struct maintenance *maintenance)
{
    size_t page_bytes = maintenance->page ? strlen(maintenance->page) : 0;
    buffer_printf(text, "    set-var " MAINTENANCE_VARIABLE " bool(%d)\n", maintenance->page != NULL);
    if (page_bytes > BUFFER_BYTES / 2)
        buffer_printf(text, "    tune.bufsize %zu\n", BUFFER_BYTES + page_bytes);
}

void answers_write_defaults(struct buffer *text)
{
    for (const struct answer *answer = answers; answer < answers + ARRAY_COUNT(answers); answer++)
        if (!answer->name)
            buffer_printf(text, "    errorfile %u %u.http\n", answer->status, answer->status);
}

/* Of two with the same status, the one that is given in that way. */
const char *answers_find_cause(unsigned status, bool is_by_rule)
{
    const char *cause = NULL;
    for (const struct answer *answer = answers; answer < answers + ARRAY_COUNT(answers); answer++)
        if (answer->status == status && (!cause || is_by_rule == (answer->name != NULL)))
            cause = answer->cause;
    return cause;
}
