/*
 * parse.c - reads the text of a configuration into json-c objects that remember their lines
 *
 * libyaml reads JSON too, because JSON is a part of YAML 1.2. Keys that are there twice, merge keys and tags are
 * refused, because other programs may read them differently. The files of other programs are read more leniently.
 */
#include <ctype.h>
#include <string.h>
#include <yaml.h>

#include "common/base/array.h"
#include "common/base/encoding.h"
#include "common/base/variadic.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "operations/config/scalar.h"

#define AUTO_EVENT __attribute__((cleanup(yaml_event_delete)))

struct reader {
    yaml_parser_t yaml;
    const char *text;
    size_t bytes;
    const char *name;     /* of the text, for errors */
    bool with_lines;      /* false: the text comes from no file */
    bool is_foreign;      /* see config_parse_foreign */
    size_t values_left;   /* how many more values the tree may have */
    size_t bytes_left;    /* how many more bytes its keys and texts may have, with aliases expanded */
    json_object *anchors; /* name: value */
    memories_error **error;
};

/* ---- Errors ------------------------------------------------------------------------------------------------------ */

/* hint: may be NULL. */
static PRINTF_LIKE(4, 5) int fail(struct reader *reader, yaml_mark_t mark, const char *hint, const char *format, ...)
{
    AUTO_FREE char *said = VARIADIC_TEXT(format);
    if (!said)
        return error_no_memory(reader->error);
    error_set(reader->error, MEMORIES_INVALID, "%s", said);
    error_where(reader->error, "%s:%zu:%zu", reader->name, mark.line + 1, mark.column + 1);
    if (hint)
        error_hint(reader->error, "%s", hint);
    return MEMORIES_INVALID;
}

/* Line and column of a byte. */
static yaml_mark_t mark_of_byte(const struct reader *reader, size_t offset)
{
    yaml_mark_t mark = { 0 };
    for (size_t i = 0; i < offset && i < reader->bytes; i++) {
        if (reader->text[i] == '\n') {
            mark.line++;
            mark.column = 0;
        } else if (((unsigned char)reader->text[i] & 0xC0) != 0x80) {
            mark.column++;
        }
    }
    return mark;
}

/* Whether a tab indents the line. libyaml would only report "a character that cannot start any token". */
static bool tab_indents(const struct reader *reader, size_t line)
{
    const char *at = reader->text, *end = reader->text + reader->bytes;
    for (; line && at < end; at++)
        line -= *at == '\n';
    while (at < end && *at == ' ')
        at++;
    return at < end && *at == '\t';
}

/* Length of a key at the beginning of a text behind which a keyboard of another script, or a text processor, has put
 * something else than ": ", which YAML takes for text; 0: there is none. */
static size_t key_before_odd_colon(const char *text, size_t bytes)
{
    static const char *const colons[] = { ":\xC2\xA0", "\xEF\xBC\x9A" }; /* with a no-break space; full width */
    size_t length = 0;
    while (length < bytes && (isalnum((unsigned char)text[length]) || text[length] == '_'))
        length++;
    for (size_t i = 0; length && i < ARRAY_COUNT(colons); i++)
        if (bytes - length >= strlen(colons[i]) && !memcmp(text + length, colons[i], strlen(colons[i])))
            return length;
    return 0;
}

/* Looks at the line of an error and at the one before: text goes on until a line can't belong to it. */
static bool fail_at_odd_colon(struct reader *reader, size_t line)
{
    const char *at = reader->text, *end = reader->text + reader->bytes;
    for (size_t number = 0; at < end && number <= line; number++) {
        const char *newline = memchr(at, '\n', (size_t)(end - at)), *key = at;
        while (key < end && (*key == ' ' || *key == '-'))
            key++;
        size_t length = number + 1 >= line ? key_before_odd_colon(key, (size_t)(end - key)) : 0;
        if (length) {
            fail(reader, (yaml_mark_t){ .line = number, .column = (size_t)(key - at) }, NULL,
                 "the colon or the space after \"%.*s\" is not a plain ASCII character, so YAML reads the line as text",
                 (int)length, key);
            error_hint(reader->error,
                       "if %.*s is a key, type an ordinary colon and space after it; if the whole value is text, "
                       "put it in quotes",
                       (int)length, key);
            return true;
        }
        at = newline ? newline + 1 : end;
    }
    return false;
}

/* The hint for an error of libyaml that people may not understand; NULL for other errors. */
static const char *advise_syntax(const char *problem)
{
    static const struct advice {
        const char *problem, *hint;
    } hints[] = {
        { "mapping values are not allowed in this context",
          "text that contains a colon followed by a space needs quotes" },
        { "could not find expected ':'", "each line of a mapping must have the form \"key: value\"" },
        { "did not find expected key", "all keys of a mapping must have the same indentation" },
        { "found character that cannot start any token", "text that begins with @, ` or % needs quotes" },
        { "did not find expected alphabetic or numeric character", "text that begins with * or & needs quotes" },
        { "found unexpected end of stream", "a quotation mark is not closed" },
        { "found unknown escape character", "use single quotes: they treat a backslash as plain text" },
    };
    const struct advice *advice = ARRAY_FIND(hints, ARRAY_COUNT(hints), problem, problem);
    return advice ? advice->hint : NULL;
}

static int fail_bytes(struct reader *reader)
{
    yaml_mark_t mark = mark_of_byte(reader, reader->yaml.problem_offset);
    if (strcmp(reader->yaml.problem, "control characters are not allowed") != 0)
        return fail(reader, mark,
                    "save the file as UTF-8; older Windows programs write another encoding, which `iconv -f "
                    "WINDOWS-1252 -t UTF-8` converts",
                    "this is not UTF-8 text");
    unsigned character = (unsigned)reader->yaml.problem_value;
    if (character)
        return fail(reader, mark, SHORT_TEXT(64, "write the character as \"\\u%04x\", in double quotes", character),
                    "found a control character");
    return fail(reader, mark, "if the file is UTF-16 without a byte order mark, save it as UTF-8",
                "found a NUL character");
}

static int fail_syntax(struct reader *reader)
{
    const yaml_parser_t *yaml = &reader->yaml;
    if (yaml->error == YAML_MEMORY_ERROR)
        return error_no_memory(reader->error);
    if (yaml->error == YAML_READER_ERROR)
        return fail_bytes(reader);
    if (yaml->error == YAML_SCANNER_ERROR && tab_indents(reader, yaml->problem_mark.line))
        return fail(reader, yaml->problem_mark, "indent YAML with spaces", "this line is indented with a tab");
    if (fail_at_odd_colon(reader, yaml->problem_mark.line))
        return MEMORIES_INVALID;
    const char *hint = advise_syntax(yaml->problem);
    if (yaml->context && yaml->context_mark.line != yaml->problem_mark.line)
        return fail(reader, yaml->problem_mark, hint, "%s (%s that began on line %zu)", yaml->problem, yaml->context,
                    yaml->context_mark.line + 1);
    return fail(reader, yaml->problem_mark, hint, "%s", yaml->problem);
}

static int next_event(struct reader *reader, yaml_event_t *event)
{
    return yaml_parser_parse(&reader->yaml, event) ? 0 : fail_syntax(reader);
}

static void set_line(const struct reader *reader, json_object *value, size_t line)
{
    if (reader->with_lines)
        config_set_line(value, line);
}

/* ---- Scalars ----------------------------------------------------------------------------------------------------- */

static int read_plain(struct reader *reader, const yaml_event_t *event, const char *text, json_object **value)
{
    enum scalar_fault fault = scalar_read(text, value);
    if (reader->is_foreign && (*value || fault != SCALAR_OK)) {
        json_replace(value, json_object_new_string(text));
        fault = *value ? SCALAR_OK : SCALAR_NO_MEMORY;
    }
    switch (fault) {
    case SCALAR_OK:
        return 0;
    case SCALAR_TOO_LARGE:
        return fail(reader, event->start_mark, NULL, "%s is too large a number: it does not fit into 64 bits", text);
    case SCALAR_NOT_FINITE:
        return fail(reader, event->start_mark, "put the value in quotes if it is text",
                    "%s is not a finite number, so a configuration can't contain it", text);
    default:
        return error_no_memory(reader->error);
    }
}

static int check_tag(struct reader *reader, const yaml_event_t *event, const yaml_char_t *tag)
{
    static const char standard[] = "tag:yaml.org,2002:"; /* what !! stands for */
    const char *name = (const char *)tag;
    if (!tag || reader->is_foreign)
        return 0;
    bool is_standard = !strncmp(name, standard, strlen(standard));
    return fail(reader, event->start_mark, "remove the tag; put text that looks like a number in quotes",
                "YAML tags (%s%s) are not supported in a configuration", is_standard ? "!!" : "",
                is_standard ? name + strlen(standard) : name);
}

/* Refuses a text with a NUL character, at which C functions would end it. */
static int check_text(struct reader *reader, const yaml_event_t *event)
{
    if (memchr(event->data.scalar.value, '\0', event->data.scalar.length))
        return fail(reader, event->start_mark, NULL, "text can't contain a NUL character");
    return 0;
}

static int read_scalar(struct reader *reader, const yaml_event_t *event, json_object **value)
{
    const char *text = (const char *)event->data.scalar.value;
    if (check_tag(reader, event, event->data.scalar.tag) || check_text(reader, event))
        return MEMORIES_INVALID;
    if (event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE)
        return read_plain(reader, event, text, value);
    *value = json_object_new_string(text);
    return *value ? 0 : error_no_memory(reader->error);
}

/* ---- Trees ------------------------------------------------------------------------------------------------------- */

static int read_value(struct reader *reader, const yaml_event_t *event, unsigned depth, json_object **value);

static bool is_merge_key(const yaml_event_t *key)
{
    return !strcmp((const char *)key->data.scalar.value, "<<") && key->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
}

static int check_key(struct reader *reader, const yaml_event_t *event, json_object *object)
{
    if (event->type != YAML_SCALAR_EVENT)
        return fail(reader, event->start_mark, NULL, "a key must be plain text");
    if (check_tag(reader, event, event->data.scalar.tag) || check_text(reader, event))
        return MEMORIES_INVALID;
    const char *key = (const char *)event->data.scalar.value;
    if (is_merge_key(event) && !reader->is_foreign)
        return fail(reader, event->start_mark,
                    "write each key explicitly instead of merging keys with <<; you can still use &anchors and "
                    "*aliases for whole values",
                    "merge keys (<<) are not part of YAML 1.2");
    json_object *earlier;
    if (!json_object_object_get_ex(object, key, &earlier))
        return 0;
    unsigned line = config_line(earlier);
    return fail(reader, event->start_mark, line ? SHORT_TEXT(64, "the key is first given on line %u", line) : NULL,
                "the key `%s` is given twice", key);
}

/* Gives `object` the members that it lacks of a mapping, or of each in a list (yaml.org/type/merge.html). */
static int merge(struct reader *reader, yaml_mark_t mark, json_object *object, json_object *source)
{
    int failed = 0;
    if (!json_object_is_type(source, json_type_object) && !json_object_is_type(source, json_type_array))
        return fail(reader, mark, NULL, "a merge key (<<) needs a mapping, or a list of mappings");
    for (size_t i = 0; !failed && i < json_count(source); i++)
        failed = merge(reader, mark, object, json_object_array_get_idx(source, i));
    json_each_member(source, key, value) {
        if (!failed && !json_object_object_get_ex(object, key, NULL) && json_set(object, key, json_ref(value)))
            failed = error_no_memory(reader->error);
    }
    return failed;
}

/* Adds one `key: value` pair; the value gets the line of its key. That of a merge key goes into `merged`. */
static int read_member(struct reader *reader, const yaml_event_t *key, unsigned depth, json_object *object,
                       json_object *merged)
{
    AUTO_EVENT yaml_event_t event = { 0 };
    AUTO_JSON json_object *value = NULL;
    int failed = FIRST_FAILURE(check_key(reader, key, object), next_event(reader, &event),
                               read_value(reader, &event, depth, &value));
    if (failed)
        return failed;
    if (is_merge_key(key))
        return merge(reader, key->start_mark, merged, value);
    set_line(reader, value, key->start_mark.line + 1);
    if (json_set(object, (const char *)key->data.scalar.value, STEAL(value)))
        return error_no_memory(reader->error);
    return 0;
}

static int read_members(struct reader *reader, unsigned depth, json_object *object)
{
    AUTO_JSON json_object *merged = reader->is_foreign ? json_object_new_object() : NULL;
    for (;;) {
        AUTO_EVENT yaml_event_t event = { 0 };
        int failed = next_event(reader, &event);
        if (failed)
            return failed;
        if (event.type == YAML_MAPPING_END_EVENT)
            return merged ? merge(reader, event.start_mark, object, merged) : 0;
        failed = read_member(reader, &event, depth, object, merged);
        if (failed)
            return failed;
    }
}

static int read_items(struct reader *reader, unsigned depth, json_object *array)
{
    for (;;) {
        AUTO_EVENT yaml_event_t event = { 0 };
        AUTO_JSON json_object *value = NULL;
        int failed = next_event(reader, &event);
        if (failed || event.type == YAML_SEQUENCE_END_EVENT)
            return failed;
        failed = read_value(reader, &event, depth, &value);
        if (failed)
            return failed;
        set_line(reader, value, event.start_mark.line + 1);
        if (json_add(array, STEAL(value)))
            return error_no_memory(reader->error);
    }
}

static int read_container(struct reader *reader, const yaml_event_t *event, unsigned depth, json_object **value)
{
    bool is_object = event->type == YAML_MAPPING_START_EVENT;
    if (check_tag(reader, event, is_object ? event->data.mapping_start.tag : event->data.sequence_start.tag))
        return MEMORIES_INVALID;
    AUTO_JSON json_object *container = is_object ? json_object_new_object() : json_object_new_array();
    if (!container)
        return error_no_memory(reader->error);
    int failed = is_object ? read_members(reader, depth + 1, container) : read_items(reader, depth + 1, container);
    if (!failed)
        *value = STEAL(container);
    return failed;
}

/* Counts one value. depth: 1 for the root. */
static int spend_one(struct reader *reader, yaml_mark_t mark, unsigned depth)
{
    if (depth > JSON_DEPTH_MAX)
        return fail(reader, mark, NULL, "values are nested more than %d deep", JSON_DEPTH_MAX);
    if (!reader->values_left)
        return fail(reader, mark, NULL, "there are more than %d values (with all aliases expanded)", CONFIG_VALUES_MAX);
    reader->values_left--;
    return 0;
}

static int spend_text(struct reader *reader, yaml_mark_t mark, size_t bytes)
{
    if (bytes > reader->bytes_left)
        return fail(reader, mark, NULL, "there are more than %u bytes of text (with all aliases expanded)",
                    CONFIG_TEXT_BYTES_MAX);
    reader->bytes_left -= bytes;
    return 0;
}

/* Counts all values of a tree before it is copied. Otherwise a few lines with aliases could fill the memory. */
static int spend_tree(struct reader *reader, yaml_mark_t mark, json_object *tree, unsigned depth)
{
    int failed = spend_one(reader, mark, depth);
    if (!failed && json_object_is_type(tree, json_type_string))
        failed = spend_text(reader, mark, (size_t)json_object_get_string_len(tree));
    json_each_while(tree, element, !failed)
        failed = spend_tree(reader, mark, element, depth + 1);
    json_each_member(tree, key, value)
        if (!failed)
            failed = FIRST_FAILURE(spend_text(reader, mark, strlen(key)), spend_tree(reader, mark, value, depth + 1));
    return failed;
}

static int copy_with_line(json_object *source, json_object *parent, const char *key, size_t index, json_object **copy)
{
    if (json_object_is_type(source, json_type_double))
        *copy = json_new_double(json_object_get_double(source));
    else if (json_c_shallow_copy_default(source, parent, key, index, copy) < 0)
        return -1;
    if (!*copy)
        return -1;
    config_set_line(*copy, config_line(source));
    return 2; /* 2 tells json-c that the user data is done */
}

json_object *config_copy_tree(json_object *tree)
{
    json_object *copy = NULL;
    return json_object_deep_copy(tree, &copy, copy_with_line) ? NULL : copy;
}

static int read_alias(struct reader *reader, const yaml_event_t *event, unsigned depth, json_object **value)
{
    const char *anchor = (const char *)event->data.alias.anchor;
    json_object *source;
    if (!json_object_object_get_ex(reader->anchors, anchor, &source))
        return fail(reader, event->start_mark, "text that begins with * needs quotes",
                    "the alias *%s is undefined: no earlier value has the anchor &%s", anchor, anchor);
    int failed = spend_tree(reader, event->start_mark, source, depth);
    if (failed || !source)
        return failed;
    *value = config_copy_tree(source);
    return *value ? 0 : error_no_memory(reader->error);
}

static const char *anchor_of(const yaml_event_t *event)
{
    switch (event->type) {
    case YAML_SCALAR_EVENT:
        return (const char *)event->data.scalar.anchor;
    case YAML_MAPPING_START_EVENT:
        return (const char *)event->data.mapping_start.anchor;
    case YAML_SEQUENCE_START_EVENT:
        return (const char *)event->data.sequence_start.anchor;
    default:
        return NULL;
    }
}

static int read_value(struct reader *reader, const yaml_event_t *event, unsigned depth, json_object **value)
{
    if (event->type == YAML_ALIAS_EVENT)
        return read_alias(reader, event, depth, value);
    int failed = FIRST_FAILURE(spend_one(reader, event->start_mark, depth),
                               event->type == YAML_SCALAR_EVENT ? read_scalar(reader, event, value)
                                                                : read_container(reader, event, depth, value));
    const char *anchor = anchor_of(event);
    if (!failed && anchor && json_set(reader->anchors, anchor, json_ref(*value)))
        failed = error_no_memory(reader->error);
    return failed;
}

/* ---- Documents --------------------------------------------------------------------------------------------------- */

static int fail_empty(struct reader *reader)
{
    error_set(reader->error, MEMORIES_INVALID, "the configuration is empty");
    error_where(reader->error, "%s", reader->name);
    return MEMORIES_INVALID;
}

static int expect_end(struct reader *reader)
{
    AUTO_EVENT yaml_event_t document_end = { 0 };
    AUTO_EVENT yaml_event_t event = { 0 };
    int failed = FIRST_FAILURE(next_event(reader, &document_end), next_event(reader, &event));
    if (!failed && event.type != YAML_STREAM_END_EVENT)
        failed = fail(reader, event.start_mark, NULL,
                      "a second YAML document begins here; a configuration must be a single document");
    return failed;
}

static int read_document(struct reader *reader, bool need_mapping, json_object **value)
{
    AUTO_EVENT yaml_event_t stream_start = { 0 };
    AUTO_EVENT yaml_event_t document_start = { 0 };
    AUTO_EVENT yaml_event_t root = { 0 };
    int failed = FIRST_FAILURE(next_event(reader, &stream_start), next_event(reader, &document_start));
    if (!failed && document_start.type == YAML_STREAM_END_EVENT)
        return need_mapping ? fail_empty(reader) : 0;
    if (!failed)
        failed = next_event(reader, &root);
    if (!failed && need_mapping && root.type == YAML_SCALAR_EVENT && fail_at_odd_colon(reader, root.start_mark.line))
        failed = MEMORIES_INVALID;
    if (!failed && need_mapping && root.type != YAML_MAPPING_START_EVENT)
        failed = fail(reader, root.start_mark, NULL, "expected a mapping of keys to values (\"key: value\"), found %s",
                      root.type == YAML_SEQUENCE_START_EVENT ? "a list" : "plain text");
    if (!failed)
        failed = FIRST_FAILURE(read_value(reader, &root, 1, value), expect_end(reader));
    if (!failed)
        set_line(reader, *value, root.start_mark.line + 1);
    return failed;
}

/* ---- Entry ------------------------------------------------------------------------------------------------------- */

enum origin { FROM_ARGUMENT, FROM_FILE, FROM_FOREIGN_FILE };

static int read_text(const char *text, size_t bytes, const char *name, enum origin origin, json_object **value,
                     memories_error **error)
{
    if (bytes > CONFIG_BYTES_MAX) {
        error_set(error, MEMORIES_INVALID, "the configuration has %zu bytes; the limit is %u", bytes, CONFIG_BYTES_MAX);
        error_where(error, "%s", name);
        return MEMORIES_INVALID;
    }
    AUTO_FREE char *decoded = encoding_read(text, &bytes);
    bool is_json = decoded && decoded[strspn(decoded, " \t\n\v\f\r")] == '{';
    AUTO_FREE char *joined = is_json ? surrogates_join(decoded, &bytes) : NULL;
    text = is_json ? joined : decoded;
    if (!text)
        return error_no_memory(error);
    struct reader reader = { .text = text,
                             .bytes = bytes,
                             .name = name,
                             .with_lines = origin != FROM_ARGUMENT,
                             .is_foreign = origin == FROM_FOREIGN_FILE,
                             .values_left = CONFIG_VALUES_MAX,
                             .bytes_left = CONFIG_TEXT_BYTES_MAX,
                             .error = error };
    AUTO_JSON json_object *anchors = reader.anchors = json_object_new_object();
    if (!anchors || !yaml_parser_initialize(&reader.yaml))
        return error_no_memory(error);
    yaml_parser_set_encoding(&reader.yaml, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&reader.yaml, (const unsigned char *)text, bytes);
    AUTO_JSON json_object *read = NULL;
    int failed = read_document(&reader, origin != FROM_ARGUMENT, &read);
    yaml_parser_delete(&reader.yaml);
    if (!failed)
        *value = STEAL(read);
    return failed;
}

json_object *config_parse_text(const char *text, size_t bytes, const char *name, memories_error **error)
{
    json_object *value = NULL;
    read_text(text, bytes, name, FROM_FILE, &value, error);
    return value;
}

json_object *config_parse_foreign(const char *text, size_t bytes, const char *name, memories_error **error)
{
    json_object *value = NULL;
    read_text(text, bytes, name, FROM_FOREIGN_FILE, &value, error);
    return value;
}

int config_parse_value(const char *text, const char *name, json_object **value, memories_error **error)
{
    *value = NULL;
    return read_text(text, strlen(text), name, FROM_ARGUMENT, value, error);
}
