/* console.c - what the nodes have written to their serial consoles, see follow.h */
#include "plugins/common/cloud/inspect/follow.h"

#include <string.h>

#include "common/base/json.h"
#include "common/base/utf8.h"
#include "plugins/common/cloud/objects/objects.h"

/* The bootstrap's lines have this. cloud-init, the kernel or a login prompt may put something before it. */
#define BOOTSTRAP_MARK "memories: "
#define HEADER "==> console <==\n"
#define LINE_MAX_BYTES 2000
#define ESCAPE 0x1B
#define DELETE 0x7F

struct sending {
    struct memories_call *call;
    console_reader *reader;
    void *client;
    size_t lines;     /* the last so many; 0: all */
    bool is_brief;    /* the bootstrap's lines, if there are any */
    const char *time; /* stands before each line */
    bool stopped;     /* nobody listens any more */
};

/* ---- From a terminal's bytes to lines ---- */

/* The length of the control character or escape sequence that begins here (ECMA-48, section 5); 0: it is text. */
static size_t control_bytes(const unsigned char *at, size_t count)
{
    if (count > 1 && at[0] == 0xC2 && at[1] >= 0x80 && at[1] <= 0x9F)
        return 2;
    if (at[0] != ESCAPE)
        return at[0] < ' ' || at[0] == DELETE;
    bool has_parameters = count > 1 && at[1] == '[';
    size_t length = has_parameters ? 2 : 1;
    while (length < count && at[length] >= ' ' && at[length] < (has_parameters ? '@' : '0'))
        length++;
    return length + (length < count && at[length] >= '0' && at[length] < DELETE);
}

/* The lines that are not empty, each with a newline. */
static void add_lines(struct buffer *lines, const char *bytes, size_t count)
{
    size_t begun = 0;
    for (size_t at = 0, length; at <= count; at += length) {
        length = 1;
        if (at == count || bytes[at] == '\n' || bytes[at] == '\r') {
            buffer_add(lines, lines->length > begun ? "\n" : "");
            begun = lines->length;
            continue;
        }
        size_t control = control_bytes((const unsigned char *)bytes + at, count - at);
        length = control ? control : utf8_present_bytes(bytes + at, count - at);
        if (lines->length - begun >= LINE_MAX_BYTES)
            continue;
        if (control)
            buffer_add(lines, bytes[at] == '\t' ? " " : "");
        else if (length == utf8_announced_bytes(bytes[at]))
            buffer_add_bytes(lines, bytes + at, length);
        else
            buffer_add(lines, UTF8_REPLACEMENT);
    }
}

static size_t line_bytes(const char *line)
{
    return strcspn(line, "\n") + 1;
}

static bool line_has(const char *line, const char *part)
{
    return memmem(line, line_bytes(line), part, strlen(part));
}

/* ---- Sending ---- */

static void send_piece(struct sending *sending, const char *node, const char *bytes, size_t count)
{
    if (count && !sending->stopped)
        sending->stopped = plugin_host->stream(sending->call, node, bytes, count);
}

static int32_t send_lines(struct sending *sending, const char *node, const char *lines)
{
    const char *mark = sending->is_brief && strstr(lines, BOOTSTRAP_MARK) ? BOOTSTRAP_MARK : "";
    AUTO_BUFFER struct buffer text = { 0 };
    size_t left = 0;
    for (const char *line = lines; *line; line += line_bytes(line))
        left += line_has(line, mark);
    for (const char *line = lines; *line; line += line_bytes(line)) {
        if (!line_has(line, mark))
            continue;
        if (!sending->lines || left <= sending->lines)
            buffer_printf(&text, "%s%.*s", sending->time, (int)line_bytes(line), line);
        left--;
    }
    if (text.failed)
        return plugin_no_memory(sending->call);
    send_piece(sending, node, HEADER, strlen(HEADER));
    send_piece(sending, node, text.data, text.length);
    return MEMORIES_OK;
}

/* Each node takes a request, so many meet a rate limit. A command that has failed does not wait for that to pass. */
static int32_t read_lines(const struct sending *sending, const char *node, json_object *outputs, struct buffer *lines)
{
    struct follow_patience patience = { 0 };
    struct console console;
    int32_t code;
    do {
        console = (struct console){ 0 };
        code = sending->reader(sending->client, sending->call, outputs, &console);
        add_lines(lines, console.bytes.data, console.bytes.length);
        lines->failed |= console.bytes.failed;
        buffer_clear(&console.bytes);
    } while (!code && console.error.code == MEMORIES_THROTTLED && !sending->is_brief &&
             follow_try_again(sending->call, &patience, console.error.retry_after_ms));
    if (code)
        return code;
    console.error.where = node;
    if (console.error.code)
        return plugin_host->fail(sending->call, &console.error);
    return buffer_text(lines) ? MEMORIES_OK : plugin_no_memory(sending->call);
}

static int32_t send_node(struct sending *sending, const char *node, json_object *outputs)
{
    AUTO_BUFFER struct buffer lines = { 0 };
    const void *round = plugin_round_begin(sending->call);
    int32_t code = read_lines(sending, node, outputs, &lines);
    if (code)
        return code;
    plugin_round_end(sending->call, round);
    return send_lines(sending, node, lines.data);
}

int32_t console_send(struct memories_call *call, json_object *request, console_reader *reader, void *client)
{
    json_object *resources = json_get_array(request, "resources");
    const char *wanted = json_get_string(request, "node");
    bool has_times = json_get_bool(request, "timestamps", false);
    struct sending sending = {
        .call = call,
        .reader = reader,
        .client = client,
        .lines = (size_t)json_get_int(request, "lines", 0),
        .is_brief = json_get_bool(request, "brief", false),
        .time = has_times ? plugin_format(call, "%lld ", (long long)plugin_host->now_ms(call)) : "",
    };
    int32_t code = sending.time ? MEMORIES_OK : plugin_no_memory(call);
    json_each_while(resources, resource, !code && !sending.stopped) {
        json_object *outputs = json_get_object(resource, "outputs");
        const char *node = node_of_key(json_get_string(resource, "key"));
        if (node && outputs && (!wanted || !strcmp(wanted, node)))
            code = send_node(&sending, node, outputs);
    }
    return code;
}
