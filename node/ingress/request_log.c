/* request_log.c - turns HAProxy's records of requests into lines, see configuration.h */
#include "node/ingress/configuration.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/product/gateway.h"

#define RECORD_BYTES_MAX 2048 /* a pipe takes that in one piece */
#define PIPE_BYTES (1 << 20)
#define BATCH_BYTES (1 << 16)
#define GATHERING_MS 50
#define KEPT_BYTES_OF_IPV4 3
#define KEPT_BYTES_OF_IPV6 6

/* HAProxy escapes all but printable ASCII in these fields, and within braces also " { | and }. The path has no space.
 */
#define RECORD_FORMAT "%%ci %%HM %%HV %%ST %%B %%Ta %%ts%%[var(" MAINTENANCE_MARK_VARIABLE ")] %%hr %%hs %%HPO"
enum field { DETAIL, CLIENT, METHOD, PROTOCOL, STATUS, BYTES, TIME, ENDING, HOST, AGENT, SENDER, PATH, FIELD_COUNT };

void request_log_write_rules(struct buffer *text, enum log_detail detail, int fd)
{
    if (detail != LOG_OFF)
        buffer_printf(text,
                      "    log fd@%d len %d format raw local0\n"
                      "    log-format '%s " RECORD_FORMAT "'\n"
                      "    option dontlognull\n"
                      "    capture request header Host len 255\n"
                      "    capture request header User-Agent len 160\n"
                      "    capture response header Proxy-Status len %zu\n",
                      fd, RECORD_BYTES_MAX, detail == LOG_SHORT ? "short" : "full", sizeof ANSWER_SENDER - 1);
}

/* The text between braces if `*rest` begins with one, and otherwise "". A request that was not parsed has none. */
static char *take_captured(char **rest)
{
    static char none[] = "";
    if (!*rest || **rest != '{')
        return none;
    char *captured = strsep(rest, "}") + 1;
    if (*rest && **rest)
        ++*rest;
    return captured;
}

static bool split(char *record, const char *fields[FIELD_COUNT])
{
    for (enum field field = DETAIL; field <= ENDING; field++)
        fields[field] = strsep(&record, " ");
    char *headers = take_captured(&record);
    fields[HOST] = strsep(&headers, "|");
    fields[AGENT] = headers ? headers : "";
    fields[SENDER] = take_captured(&record);
    fields[PATH] = record;
    return record && (!strcmp(fields[DETAIL], "full") || !strcmp(fields[DETAIL], "short"));
}

static const char *shorten(const char *address, char text[INET6_ADDRSTRLEN])
{
    unsigned char bytes[sizeof(struct in6_addr)];
    int family = strchr(address, ':') ? AF_INET6 : AF_INET;
    size_t kept = family == AF_INET ? KEPT_BYTES_OF_IPV4 : KEPT_BYTES_OF_IPV6;
    if (inet_pton(family, address, bytes) != 1)
        return "-";
    memset(bytes + kept, 0, sizeof bytes - kept);
    return inet_ntop(family, bytes, text, INET6_ADDRSTRLEN);
}

/* The ending is HAProxy's "termination state". Its first letter says who has ended the request: the client (C, or c for
 * a timeout), a rule (L), HAProxy (P), or nobody (-). From D as its second, the target's answer had begun. */
static const char *find_cause(const char *const *fields)
{
    if (strstr(fields[ENDING], MAINTENANCE_MARK))
        return MAINTENANCE_CAUSE;

    char who = *fields[ENDING];
    unsigned status = (unsigned)strtoul(fields[STATUS], NULL, 10);
    const char *own = answers_find_cause(status, who == 'L');
    if (own && !strcmp(fields[SENDER], ANSWER_SENDER))
        return own;
    if (who == 'P' && !status) /* HTTP/2 has no answer for a head that can't be read */
        return answers_find_cause(400, false);
    if (who == 'C' || (who == 'c' && status != 408))
        return "The client did not send the whole request or read the whole response.";
    bool has_failed_early = who && who != '-' && fields[ENDING][1] != 'D';
    if (own && (who == 'L' || who == 'P' || has_failed_early))
        return own;
    if (who == '-')
        return NULL;
    if (who != 'L')
        return "The response was truncated.";
    return status == 308 ? "The gateway redirected the request."
                         : "The gateway responded to the certificate authority's challenge.";
}

/* Nothing that a visitor has sent can pass for another field. */
static void add_word(struct buffer *line, const char *key, const char *value)
{
    buffer_add(line, key);
    if (!*value || !strcmp(value, "<BADREQ>"))
        value = "-";
    for (size_t length; *value; value += length + !!value[length]) {
        length = strcspn(value, " \"");
        buffer_add_bytes(line, value, length);
        if (value[length])
            buffer_add(line, value[length] == ' ' ? "#20" : "#22");
    }
}

static void add_quoted(struct buffer *line, const char *key, const char *value)
{
    buffer_add(line, key);
    buffer_add(line, value);
    buffer_add(line, "\"");
}

void request_log_word(char *record, struct buffer *lines)
{
    const char *fields[FIELD_COUNT];
    char address[INET6_ADDRSTRLEN];
    if (!split(record, fields))
        return;
    const char *cause = find_cause(fields);
    add_word(lines, GATEWAY_REQUEST_LINE "client=",
             *fields[DETAIL] == 's' ? shorten(fields[CLIENT], address) : fields[CLIENT]);
    add_word(lines, " method=", fields[METHOD]);
    add_word(lines, " host=", fields[HOST]);
    add_word(lines, " path=", fields[PATH]);
    add_word(lines, " protocol=", fields[PROTOCOL]);
    add_word(lines, " status=", *fields[STATUS] == '-' ? "" : fields[STATUS]);
    add_word(lines, " bytes=", fields[BYTES]);
    add_word(lines, " ms=", *fields[TIME] == '-' ? "" : fields[TIME]);
    add_quoted(lines, " agent=\"", fields[AGENT]);
    if (cause)
        add_quoted(lines, " cause=\"", cause);
    buffer_add(lines, "\n");
}

/* In pieces of whole lines that a pipe does not split, since the gateway's messages may go to the same one. */
static void write_lines(const struct buffer *lines)
{
    for (size_t done = 0, length; !lines->failed && done < lines->length; done += length) {
        const char *piece = lines->data + done;
        length = lines->length - done < PIPE_BUF ? lines->length - done : PIPE_BUF;
        const char *end = memrchr(piece, '\n', length);
        length = end ? (size_t)(end + 1 - piece) : length;
        if (write_all(STDOUT_FILENO, piece, length))
            return;
    }
}

/* While this thread pauses, HAProxy need not wake it for each request. */
static void *pass_on(void *context)
{
    const struct messages *log = context;
    char batch[BATCH_BYTES];
    size_t held = 0;
    for (ssize_t count; (count = TEMP_FAILURE_RETRY(read(log->from, batch + held, sizeof batch - held))) > 0;) {
        AUTO_BUFFER struct buffer lines = { 0 };
        char *record = batch, *end = batch + held + count;
        for (char *newline; (newline = memchr(record, '\n', (size_t)(end - record))); record = newline + 1) {
            *newline = '\0';
            request_log_word(record, &lines);
        }
        memmove(batch, record, held = (size_t)(end - record));
        write_lines(&lines);
        if (count < BATCH_BYTES / 2)
            poll(NULL, 0, GATHERING_MS);
    }
    return NULL;
}

int request_log_open(struct messages *log, struct problem *problem)
{
    if (messages_open(log, pass_on, problem))
        return problem->status;
    fcntl(log->to, F_SETPIPE_SZ, PIPE_BYTES); /* if that is refused, the usual size does for a quiet site */
    return 0;
}
