/* layout.c - the names of a node's directories, units and accounts, see layout.h */
#include "sdk/kit/machine/layout.h"

#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/variadic.h"

#define NAME_LENGTH_MAX 8

const struct layout layout_default = {
    .stem = "memories",
    .configuration = "/etc/memories",
    .data = CLOUD_DATA_DIRECTORY,
    .logs = CLOUD_LOG_DIRECTORY,
    .scripts = CLOUD_SCRIPT_DIRECTORY,
};

int32_t layout_init(struct memories_call *call, const char *name, struct layout *layout)
{
    *layout = layout_default;
    if (!name)
        return MEMORIES_OK;
    if (!*name || strlen(name) > NAME_LENGTH_MAX || name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789")])
        return plugin_fail(call, MEMORIES_INVALID, NULL, "use 1 to 8 lowercase letters and digits",
                           "\"%s\" is not a valid layout name", name);
    snprintf(layout->stem, sizeof layout->stem, "memories_%.8s", name);
    snprintf(layout->readers, sizeof layout->readers, "memories_%.8s_all", name);
    snprintf(layout->configuration, sizeof layout->configuration, "/etc/memories_%.8s", name);
    /* Services and restores change the mode of the data directory, so the one above it keeps others out. */
    snprintf(layout->data, sizeof layout->data, CLOUD_DATA_DIRECTORY "_%.8s/data", name);
    snprintf(layout->logs, sizeof layout->logs, CLOUD_LOG_DIRECTORY "_%.8s", name);
    snprintf(layout->scripts, sizeof layout->scripts, CLOUD_SCRIPT_DIRECTORY "_%.8s", name);
    return MEMORIES_OK;
}

const char *layout_expand(struct memories_call *call, const struct layout *layout, const char *string)
{
    struct buffer text = plugin_buffer(call);
    for (const char *at = string; *at; at++) {
        const char *directory = *at != '%'     ? NULL
                                : at[1] == 'c' ? layout->configuration
                                : at[1] == 'd' ? layout->data
                                : at[1] == 'l' ? layout->logs
                                : at[1] == '%' ? "%"
                                               : NULL;
        if (directory)
            buffer_add(&text, directory);
        else
            buffer_add_bytes(&text, at, 1);
        at += directory != NULL;
    }
    return buffer_text(&text);
}

const char *layout_unit_path(struct memories_call *call, const struct layout *layout, const char *service)
{
    return plugin_format(call, UNIT_DIRECTORY "/%s-%s.service", layout->stem, service);
}

bool layout_hides_variables(const struct layout *layout)
{
    return *layout->readers;
}

const char *layout_variables_path(struct memories_call *call, const struct layout *layout, const char *service)
{
    return plugin_format(call, "%s/variables/%s-%s.service", layout->scripts, layout->stem, service);
}

/* Adds what `pattern` begins with, a mark or the text up to the next one, and returns its length. */
static size_t add_piece(struct buffer *text, const struct layout *layout, const char *pattern)
{
    const struct {
        const char *mark, *value;
    } marks[] = {
        { "@stem@", layout->stem },
        { "@data@", layout->data },
        { "@logs@", layout->logs },
        { "@scripts@", layout->scripts },
    };
    for (size_t i = 0; i < ARRAY_COUNT(marks); i++) {
        if (!strncmp(pattern, marks[i].mark, strlen(marks[i].mark))) {
            buffer_add(text, marks[i].value);
            return strlen(marks[i].mark);
        }
    }
    size_t length = 1 + strcspn(pattern + 1, "@");
    buffer_add_bytes(text, pattern, length);
    return length;
}

void layout_add(struct buffer *text, const struct layout *layout, const char *pattern)
{
    while (*pattern)
        pattern += add_piece(text, layout, pattern);
}

void layout_printf(struct buffer *text, const struct layout *layout, const char *format, ...)
{
    AUTO_BUFFER struct buffer pattern = { 0 };
    VARIADIC_CALL(format, buffer_vprintf, &pattern);
    const char *whole = buffer_text(&pattern);
    text->failed |= !whole;
    layout_add(text, layout, whole ? whole : "");
}

void layout_add_variables(struct buffer *script, const struct layout *layout)
{
    buffer_printf(script,
                  "guests=/var/lib/memories.guests stem=%s readers=%s\nconfiguration=%s data=%s logs=%s scripts=%s\n",
                  layout->stem, layout->readers, layout->configuration, layout->data, layout->logs, layout->scripts);
}
