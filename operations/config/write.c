/*
 * write.c - writes a tree of json-c objects as YAML, from which parse.c reads the same tree
 *
 * Other programs should read the same too. Most follow YAML 1.1, in which more words are not text (yes, 12:30,
 * 2026-02-25). So a text is written without quotes only if every version of YAML reads it as text.
 */
#include <string.h>
#include <strings.h>
#include <yaml.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/config/config.h"

static int append(void *user_data, unsigned char *bytes, size_t count)
{
    struct buffer *text = user_data;
    buffer_add_bytes(text, (const char *)bytes, count);
    return !text->failed;
}

/* Emits an event. made: whether libyaml had memory to create it. The event is freed in any case. */
static int emit(yaml_emitter_t *yaml, int made, yaml_event_t *event)
{
    return made && yaml_emitter_emit(yaml, event) ? 0 : MEMORIES_NO_MEMORY;
}

static bool is_word(const char *text)
{
    static const char *const words[] = { "true", "false", "yes", "no", "on", "off", "y", "n", "null" };
    for (size_t i = 0; i < ARRAY_COUNT(words); i++)
        if (!strcasecmp(text, words[i]))
            return true;
    return false;
}

static bool has_control(const char *text)
{
    for (; *text; text++)
        if ((unsigned char)*text < ' ' || *text == 0x7F)
            return true;
    return false;
}

/* In all versions of YAML, numbers, dates and times begin with a digit, a sign or a dot, and have no slash. */
static bool is_plain(const char *text)
{
    bool begins_with_letter = (*text >= 'a' && *text <= 'z') || (*text >= 'A' && *text <= 'Z') || *text == '/';
    bool is_text = begins_with_letter ? !is_word(text) : *text >= '0' && *text <= '9' && strchr(text, '/');
    return is_text && !has_control(text);
}

/* Whether the text can be written as a block of lines. Programs differ in how they read spaces at the ends of lines,
 * and first lines that are empty or indented. */
static bool is_lines(const char *text)
{
    bool begins_well = *text != ' ' && *text != '\n';
    for (const char *at = text; *at; at++)
        if ((*at != '\n' && (unsigned char)*at < ' ') || *at == 0x7F || (*at == ' ' && (at[1] == '\n' || !at[1])))
            return false;
    return begins_well && strchr(text, '\n');
}

/* libyaml chooses another style if this one is not possible for the text or its place. */
static int write_text(yaml_emitter_t *yaml, const char *text, bool is_key)
{
    yaml_event_t event;
    yaml_scalar_style_t style = is_plain(text)              ? YAML_PLAIN_SCALAR_STYLE
                                : !is_key && is_lines(text) ? YAML_LITERAL_SCALAR_STYLE
                                                            : YAML_DOUBLE_QUOTED_SCALAR_STYLE;
    int made =
        yaml_scalar_event_initialize(&event, NULL, NULL, (const yaml_char_t *)text, (int)strlen(text), 1, 1, style);
    return emit(yaml, made, &event);
}

/* Writes a word or number as JSON does, except 1e+30: YAML 1.1 reads only 1.0e+30 as a number. */
static int write_plain(yaml_emitter_t *yaml, json_object *value)
{
    const char *text = value ? json_object_to_json_string(value) : "null";
    size_t digits = strspn(text, "-0123456789");
    bool needs_point = text[digits] == 'e' && json_object_is_type(value, json_type_double);
    AUTO_FREE char *whole = text_format("%.*s%s%s", (int)digits, text, needs_point ? ".0" : "", text + digits);
    yaml_event_t event;
    int made = whole && yaml_scalar_event_initialize(&event, NULL, NULL, (const yaml_char_t *)whole, (int)strlen(whole),
                                                     1, 1, YAML_PLAIN_SCALAR_STYLE);
    return emit(yaml, made, &event);
}

static int write_value(yaml_emitter_t *yaml, json_object *value);

static int write_object(yaml_emitter_t *yaml, json_object *object)
{
    yaml_event_t event;
    int failed =
        emit(yaml, yaml_mapping_start_event_initialize(&event, NULL, NULL, 1, YAML_BLOCK_MAPPING_STYLE), &event);
    json_each_member(object, name, value) {
        failed = failed || write_text(yaml, name, true) || write_value(yaml, value);
    }
    return failed ? failed : emit(yaml, yaml_mapping_end_event_initialize(&event), &event);
}

/* Lists that contain no lists and mappings are written on one line: [a, b]. */
static bool is_flat(json_object *array)
{
    json_each(array, value) {
        bool has_lines = json_object_is_type(value, json_type_string) && strchr(json_object_get_string(value), '\n');
        if (has_lines || json_object_is_type(value, json_type_array) || json_object_is_type(value, json_type_object))
            return false;
    }
    return true;
}

static int write_array(yaml_emitter_t *yaml, json_object *array)
{
    yaml_event_t event;
    yaml_sequence_style_t style = is_flat(array) ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE;
    int failed = emit(yaml, yaml_sequence_start_event_initialize(&event, NULL, NULL, 1, style), &event);
    json_each_while(array, element, !failed)
        failed = write_value(yaml, element);
    return failed ? failed : emit(yaml, yaml_sequence_end_event_initialize(&event), &event);
}

static int write_value(yaml_emitter_t *yaml, json_object *value)
{
    switch (json_object_get_type(value)) {
    case json_type_object:
        return write_object(yaml, value);
    case json_type_array:
        return write_array(yaml, value);
    case json_type_string:
        return write_text(yaml, json_object_get_string(value), false);
    default:
        return write_plain(yaml, value);
    }
}

char *config_write_text(json_object *tree)
{
    yaml_emitter_t yaml;
    yaml_event_t event;
    AUTO_BUFFER struct buffer text = { 0 };
    if (!yaml_emitter_initialize(&yaml))
        return NULL;
    yaml_emitter_set_output(&yaml, append, &text);
    yaml_emitter_set_unicode(&yaml, 1);
    yaml_emitter_set_width(&yaml, -1);
    int failed = emit(&yaml, yaml_stream_start_event_initialize(&event, YAML_UTF8_ENCODING), &event) ||
                 emit(&yaml, yaml_document_start_event_initialize(&event, NULL, NULL, NULL, 1), &event) ||
                 write_value(&yaml, tree) || emit(&yaml, yaml_document_end_event_initialize(&event, 1), &event) ||
                 emit(&yaml, yaml_stream_end_event_initialize(&event), &event);
    yaml_emitter_delete(&yaml);
    return failed ? NULL : buffer_take(&text);
}
