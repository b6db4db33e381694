/* service_tail.c - adds the last log lines of a service to an error or a status, see service_tail.h */
#include "operations/logs/service_tail.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/product/gateway.h"
#include "common/product/log_header.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/logs/service_logs.h"
#include "operations/session/filter.h"
#include "operations/session/log_request.h"

#define LINES_SHOWN 10
#define GATEWAY_LINES_READ 1000 /* most are about requests */
#define BYTES_MAX (1u << 20)
/* The lines of each service cost a request to every node. */
#define SERVICES_ASKED_MAX 5

struct words {
    struct buffer text;
    atomic_bool is_full;
};

static int take(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct words *words = user_data;
    struct buffer *text = &words->text;
    AUTO_FREE char *header = log_header_name(bytes, count);
    if (!header)
        buffer_add_bytes(text, bytes, count);
    else if (text->length && text->data[text->length - 1] != '\n')
        buffer_add(text, "\n");
    atomic_store(&words->is_full, text->failed || text->length > BYTES_MAX);
    return atomic_load(&words->is_full);
}

/* The first of the last lines. */
static const char *find_last_lines(const char *text)
{
    const char *at = text + strlen(text);
    while (at > text && at[-1] == '\n')
        at--;
    for (int lines = 0; at > text; at--)
        if (at[-1] == '\n' && ++lines == LINES_SHOWN)
            break;
    return at;
}

/* The same lines without the time before each, a gateway's requests, and a newline at the end. New string. */
static char *strip_lines(const char *lines, bool is_gateway)
{
    struct buffer text = { 0 };
    while (*lines) {
        size_t length = strcspn(lines, "\n");
        size_t time = strspn(lines, "0123456789"); /* the length of the time before each line */
        size_t skipped = time && lines[time] == ' ' ? time + 1 : 0;
        if (!is_gateway || !text_begins_with(lines + skipped, GATEWAY_REQUEST_LINE))
            buffer_printf(&text, "%s%.*s", text.length ? "\n" : "", (int)(length - skipped), lines + skipped);
        lines += length + (lines[length] == '\n');
    }
    return buffer_take(&text);
}

/* New string; NULL if the service has written nothing, or nobody can tell. */
static char *read_last_lines(struct session *session, const char *service)
{
    /* A topology without timestamps can't select one service either. */
    if (!service_logs_has(session) || !json_get_bool(session->topology->description, "log_timestamps", false))
        return NULL;
    bool is_gateway = !strcmp(service, GATEWAY_SERVICE);
    const struct log_request wanted = {
        .lines = is_gateway ? GATEWAY_LINES_READ : LINES_SHOWN, .timestamps = true, .service = service, .one_task = true
    };
    struct words taken = { 0 };
    AUTO_SERVICE_LOGS struct service_logs services = { 0 };
    AUTO_ERROR memories_error *ignored = NULL; /* an error or a status is still useful without the lines */
    if (!service_logs_open(&services, session, &wanted, take, &taken, &ignored))
        service_logs_ask(&services, &taken.is_full, &ignored);
    AUTO_FREE char *words = buffer_take(&taken.text);
    AUTO_FREE char *lines = words ? strip_lines(words, is_gateway) : NULL;
    return lines && *lines ? filter_text(session, strdup(find_last_lines(lines))) : NULL;
}

/* ---- In an error ---- */

static char *print_lines(const char *lines)
{
    struct buffer text = { 0 };
    buffer_add(&text, "its last log lines:");
    while (*lines) {
        size_t length = strcspn(lines, "\n");
        buffer_printf(&text, "\n  %.*s", (int)length, lines);
        lines += length + (lines[length] == '\n');
    }
    return buffer_take(&text);
}

void service_tail_explain(struct session *session, memories_error **error)
{
    const char *service = memories_error_where(*error);
    AUTO_FREE char *lines = service ? read_last_lines(session, service) : NULL;
    AUTO_FREE char *shown = lines ? print_lines(lines) : NULL;
    if (shown)
        error_output(error, "%s", shown);
}

/* ---- In a status ---- */

static bool are_healthy(json_object *members)
{
    json_each(members, member)
        if (!json_get_bool(member, "healthy", true))
            return false;
    return true;
}

int service_tail_report(struct session *session, json_object *status, memories_error **error)
{
    json_object *services = json_get_array(status, "services");
    /* A node that does not answer would keep the status waiting, and is the more likely cause. */
    if (!are_healthy(json_get_array(status, "members")))
        return 0;
    for (size_t i = 0, asked = 0; i < json_count(services) && asked < SERVICES_ASKED_MAX; i++) {
        json_object *service = json_object_array_get_idx(services, i);
        const char *name = json_get_string(service, "name");
        if (!name || !json_get_string(service, "message"))
            continue;
        asked++;
        AUTO_FREE char *lines = read_last_lines(session, name);
        if (lines && json_set_string(service, "last_lines", lines))
            return error_no_memory(error);
    }
    return 0;
}
