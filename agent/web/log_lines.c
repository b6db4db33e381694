/* log_lines.c - writes logs to a socket as the page reads them, see routes.h */
#include "agent/web/routes.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/product/log_header.h"

static int write_object(const struct log_writer *writer, json_object *object)
{
    AUTO_FREE char *text = json_write(object, JSON_C_TO_STRING_PLAIN);
    if (!text)
        return MEMORIES_NO_MEMORY;
    size_t length = strlen(text);
    text[length] = '\n';
    return write_all(writer->fd, text, length + 1);
}

int log_write_line(const struct memories_log_line *line, void *writer)
{
    bool is_cut = line->length > LOG_TEXT_BYTES_MAX;
    size_t length = is_cut ? utf8_uncut_bytes(line->text, LOG_TEXT_BYTES_MAX) : line->length;
    AUTO_JSON json_object *object = json_build(JSON_TEXT("node", line->node), JSON_TEXT("log", line->log),
                                               JSON_NEW("text", json_object_new_string_len(line->text, (int)length)));
    return !object || (line->time_ms && json_set_int(object, "time_ms", line->time_ms)) ||
           (is_cut && json_set_bool(object, "is_cut", true)) || write_object(writer, object);
}

static int end_line(struct log_writer *writer)
{
    const struct memories_log_line line = { .node = writer->node,
                                            .log = writer->log,
                                            .text = writer->line.length ? writer->line.data : "",
                                            .length = writer->line.length };
    writer->line.length = 0;
    return writer->line.failed || log_write_line(&line, writer);
}

static int end_open_line(struct log_writer *writer)
{
    return writer->line.length ? end_line(writer) : 0;
}

/* One byte more than is shown is kept of a line, to tell that it was cut. */
static int add_text(struct log_writer *writer, const char *bytes, size_t count)
{
    for (const char *end = bytes + count; bytes < end;) {
        const char *newline = memchr(bytes, '\n', (size_t)(end - bytes));
        size_t part = (size_t)((newline ? newline : end) - bytes);
        buffer_add_bytes(&writer->line, bytes, MIN(part, LOG_TEXT_BYTES_MAX + 1 - writer->line.length));
        if (newline && end_line(writer))
            return 1;
        bytes += part + (newline != NULL);
    }
    return 0;
}

int log_write_text(const char *node, const char *bytes, size_t count, void *argument)
{
    struct log_writer *writer = argument;
    if (!count)
        return 0;
    AUTO_FREE char *log = log_header_name(bytes, count);
    if (!log && !strcmp(node, writer->node))
        return add_text(writer, bytes, count);
    if (end_open_line(writer))
        return 1;
    snprintf(writer->node, sizeof writer->node, "%s", node);
    snprintf(writer->log, sizeof writer->log, "%s", log ? log : "");
    return log ? 0 : add_text(writer, bytes, count);
}

void log_writer_finish(struct log_writer *writer, const memories_error *error)
{
    end_open_line(writer);
    buffer_clear(&writer->line);
    AUTO_FREE char *why = error ? text_of_error(error) : NULL;
    AUTO_JSON json_object *object = why ? json_object_new_object() : NULL;
    if (!json_set_string(object, "error", why))
        write_object(writer, object);
}
