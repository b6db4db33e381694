/* json_reader.c - reads JSON value by value, see json_reader.h */
#include "common/service/json/json_reader.h"

#include <string.h>

#include "common/base/encoding.h"
#include "common/base/utf8.h"
#include "common/service/json/decimal.h"

#define EACH_BYTE(byte) (UINT64_C(0x0101010101010101) * (byte))
#define UNIT_ESCAPE_BYTES 6 /* \uXXXX */
#define REPLACEMENT_CHARACTER 0xFFFD

static const char escape_letters[] = "\"\\/bfnrt", escaped_bytes[] = "\"\\/\b\f\n\r\t";

static bool fail(struct json_reader *reader, const char *error)
{
    if (!reader->error)
        reader->error = reader->at < reader->end ? error : "the text ends too early";
    return false;
}

/* The next byte that is not white space; NUL at the end and after an error. */
static char look(struct json_reader *reader)
{
    for (; !reader->error && reader->at < reader->end; reader->at++) {
        char byte = *reader->at;
        if (byte > ' ' || (byte != ' ' && byte != '\n' && byte != '\r' && byte != '\t'))
            return byte;
    }
    return '\0';
}

static bool take(struct json_reader *reader, char byte)
{
    bool is_there = look(reader) == byte;
    reader->at += is_there;
    return is_there;
}

static bool comes(const struct json_reader *reader, const char *word)
{
    return (size_t)(reader->end - reader->at) >= strlen(word) && !memcmp(reader->at, word, strlen(word));
}

static bool take_word(struct json_reader *reader, const char *word)
{
    if (!comes(reader, word))
        return fail(reader, "a value is expected");
    reader->at += strlen(word);
    return true;
}

struct json_reader json_reader_of(const char *text, size_t length)
{
    text = text ? text : "";
    struct json_reader reader = { .start = text, .at = text, .end = text + length };
    if (comes(&reader, ENCODING_MARK))
        reader.start = reader.at += strlen(ENCODING_MARK);
    return reader;
}

static const char *why_no_value(const struct json_reader *reader)
{
    if (comes(reader, "NaN") || comes(reader, "Infinity"))
        return "NaN and Infinity are not numbers in JSON";
    if (comes(reader, "\xFF\xFE") || comes(reader, "\xFE\xFF"))
        return "the text is UTF-16; send it as UTF-8";
    if (comes(reader, "\x1F\x8B") || comes(reader, "PK\3\4"))
        return "the data is compressed; unpack it first";
    if (comes(reader, "//") || comes(reader, "/*") || comes(reader, "#") || comes(reader, "```"))
        return "JSON can't contain comments, or be wrapped in Markdown";
    if (comes(reader, ",") || comes(reader, "]"))
        return "a value is expected; check for an extra comma";
    return comes(reader, "'") ? "strings need double quotes" : "a value is expected";
}

enum json_kind json_reader_peek(struct json_reader *reader)
{
    static const unsigned char kinds[256] = {
        ['n'] = JSON_KIND_NULL,   ['t'] = JSON_KIND_BOOLEAN,        ['f'] = JSON_KIND_BOOLEAN,
        ['-'] = JSON_KIND_NUMBER, ['0' ... '9'] = JSON_KIND_NUMBER, ['"'] = JSON_KIND_STRING,
        ['['] = JSON_KIND_ARRAY,  ['{'] = JSON_KIND_OBJECT,
    };
    enum json_kind kind = kinds[(unsigned char)look(reader)];
    if (kind == JSON_KIND_NONE)
        fail(reader, why_no_value(reader));
    return kind;
}

const char *json_kind_name(enum json_kind kind)
{
    static const char *const names[] = {
        "nothing", "null", "a boolean", "a number", "a string", "an array", "an object"
    };
    return names[kind];
}

/* ---- Arrays and objects ---- */

bool json_reader_enter(struct json_reader *reader, enum json_kind kind)
{
    if (json_reader_peek(reader) != kind)
        return false;
    if (reader->depth == JSON_READER_DEPTH_MAX)
        return fail(reader, "arrays and objects are nested too deeply");
    reader->at++;
    reader->depth++;
    reader->is_first = true;
    return true;
}

static bool goes_on(struct json_reader *reader, char bracket, const char *error)
{
    bool is_first = reader->is_first;
    reader->is_first = false;
    if (!is_first && take(reader, ','))
        return true;
    if (take(reader, bracket)) {
        reader->depth--;
        return false;
    }
    return is_first ? !reader->error : fail(reader, error);
}

bool json_reader_item(struct json_reader *reader)
{
    return goes_on(reader, ']', "a comma or ] is expected");
}

bool json_reader_member(struct json_reader *reader, struct json_span *name)
{
    if (!goes_on(reader, '}', "a comma or } is expected"))
        return false;
    if (look(reader) != '"')
        return fail(reader, comes(reader, "}") ? "a comma is not allowed before }"
                                               : "a field name in double quotes is expected");
    return json_reader_string(reader, name) && (take(reader, ':') || fail(reader, "a colon is expected"));
}

/* ---- Strings ---- */

/* The code unit of the \uXXXX that begins here, or -1. */
static int32_t escaped_unit(const char *at, const char *end)
{
    if (end - at < UNIT_ESCAPE_BYTES || at[0] != '\\' || at[1] != 'u')
        return -1;
    int32_t unit = 0;
    for (int i = 2; i < UNIT_ESCAPE_BYTES; i++) {
        int letter = at[i] | ('a' - 'A');
        if (at[i] >= '0' && at[i] <= '9')
            unit = unit << 4 | (at[i] - '0');
        else if (letter >= 'a' && letter <= 'f')
            unit = unit << 4 | (letter - 'a' + 10);
        else
            return -1;
    }
    return unit;
}

/* Passes ASCII that stands for itself, eight bytes at a time. Subtracting sets the top bit of a byte that is less. */
static const char *pass_plain(const char *at, const char *end)
{
    for (uint64_t word; end - at >= 8; at += 8) {
        memcpy(&word, at, sizeof word);
        uint64_t quotes = (word ^ EACH_BYTE('"')) - EACH_BYTE(1), escapes = (word ^ EACH_BYTE('\\')) - EACH_BYTE(1);
        if ((word | (word - EACH_BYTE(' ')) | quotes | escapes) & EACH_BYTE(0x80))
            break;
    }
    while (at < end && (unsigned char)*at >= ' ' && (unsigned char)*at < 0x80 && *at != '"' && *at != '\\')
        at++;
    return at;
}

/* Passes an escape or a character beyond ASCII. */
static bool pass_special(struct json_reader *reader)
{
    const char *at = reader->at;
    size_t left = (size_t)(reader->end - at), bytes;
    if (!left || (unsigned char)*at < ' ')
        return fail(reader, "a string is not closed, or has a control character that is not escaped");
    if (*at != '\\') {
        bytes = utf8_present_bytes(at, left);
        if (bytes != utf8_announced_bytes(*at))
            return fail(reader, "a string is not UTF-8; convert the text, or save it as UTF-8");
    } else if (left > 1 && at[1] && strchr(escape_letters, at[1])) {
        bytes = 2;
    } else if (escaped_unit(at, reader->end) >= 0) {
        bytes = UNIT_ESCAPE_BYTES;
    } else {
        return fail(reader, "a backslash starts an invalid escape sequence; write a literal backslash as \\\\");
    }
    reader->at += bytes;
    return true;
}

bool json_reader_string(struct json_reader *reader, struct json_span *string)
{
    if (json_reader_peek(reader) != JSON_KIND_STRING)
        return false;
    const char *first = ++reader->at;
    while ((reader->at = pass_plain(reader->at, reader->end)) == reader->end || *reader->at != '"')
        if (!pass_special(reader))
            return false;
    *string = (struct json_span){ first, (size_t)(reader->at++ - first) };
    return true;
}

/* Takes one escape, or the two of a surrogate pair. Gives 0 for a half of a pair. */
static uint32_t unescape(const char **at, const char *end)
{
    int32_t unit = escaped_unit(*at, end);
    if (unit < 0) {
        *at += 2;
        return (uint32_t)escaped_bytes[strchr(escape_letters, (*at)[-1]) - escape_letters];
    }
    *at += UNIT_ESCAPE_BYTES;
    if (unit < 0xD800 || unit > 0xDFFF)
        return (uint32_t)unit;
    int32_t low = escaped_unit(*at, end);
    if (unit >= 0xDC00 || low < 0xDC00 || low > 0xDFFF)
        return 0;
    *at += UNIT_ESCAPE_BYTES;
    return (uint32_t)(0x10000 + ((unit & 0x3FF) << 10) + (low & 0x3FF));
}

bool json_span_is(struct json_span string, const char *text)
{
    const char *at = string.bytes, *end = at + string.length;
    for (; at < end && *text; text++)
        if ((*at == '\\' ? unescape(&at, end) : (unsigned char)*at++) != (unsigned char)*text)
            return false;
    return at == end && !*text;
}

char *json_span_text(struct json_span string, struct arena *arena, bool *is_mended)
{
    char *text = arena_take(arena, string.length + 1, 1), *to = text; /* no escape is shorter than what it stands for */
    if (!text)
        return NULL;
    const char *at = string.bytes, *end = at + string.length;
    bool has_mended = false;
    for (const char *escape; (escape = memchr(at, '\\', (size_t)(end - at)));) {
        to = mempcpy(to, at, (size_t)(escape - at));
        at = escape;
        uint32_t character = unescape(&at, end);
        has_mended |= !character;
        to += encoding_put(to, character ? character : REPLACEMENT_CHARACTER);
    }
    *(char *)mempcpy(to, at, (size_t)(end - at)) = '\0';
    if (is_mended)
        *is_mended = has_mended;
    return text;
}

char *json_reader_text(struct json_reader *reader, struct arena *arena)
{
    struct json_span string;
    return json_reader_string(reader, &string) ? json_span_text(string, arena, NULL) : NULL;
}

/* ---- Other values ---- */

bool json_reader_null(struct json_reader *reader)
{
    return json_reader_peek(reader) == JSON_KIND_NULL && take_word(reader, "null");
}

bool json_reader_boolean(struct json_reader *reader, bool *value)
{
    if (json_reader_peek(reader) != JSON_KIND_BOOLEAN)
        return false;
    *value = *reader->at == 't';
    return take_word(reader, *value ? "true" : "false");
}

static bool read_decimal(struct json_reader *reader, struct decimal *decimal)
{
    if (json_reader_peek(reader) != JSON_KIND_NUMBER)
        return false;
    bool is_number = decimal_scan(reader->at, reader->end, decimal);
    reader->at += decimal->length;
    return is_number ||
           fail(reader, decimal->length > DECIMAL_BYTES_MAX ? "a number has too many digits" : "a digit is expected");
}

bool json_reader_double(struct json_reader *reader, double *value)
{
    struct decimal decimal;
    if (!read_decimal(reader, &decimal))
        return false;
    *value = decimal_to_double(&decimal);
    return true;
}

bool json_reader_float(struct json_reader *reader, float *value)
{
    struct decimal decimal;
    if (!read_decimal(reader, &decimal))
        return false;
    *value = decimal_to_float(&decimal);
    return true;
}

size_t json_reader_floats(struct json_reader *reader, float *values, size_t room)
{
    if (!room || json_reader_peek(reader) != JSON_KIND_NUMBER)
        return 0;
    size_t count = decimal_scan_floats(&reader->at, reader->end, values, room);
    return count ? count : json_reader_float(reader, values); /* which says what is wrong */
}

bool json_reader_integer(struct json_reader *reader, int64_t *value)
{
    struct decimal decimal;
    if (!read_decimal(reader, &decimal))
        return false;
    bool fits = !decimal.exponent && decimal.digits <= (uint64_t)INT64_MAX + decimal.is_negative;
    for (size_t i = decimal.is_negative; fits && i < decimal.length; i++)
        fits = decimal.text[i] >= '0' && decimal.text[i] <= '9';
    if (fits)
        *value = (int64_t)(decimal.is_negative ? -decimal.digits : decimal.digits);
    else
        reader->at = decimal.text;
    return fits;
}

bool json_reader_skip(struct json_reader *reader, struct json_span *value)
{
    enum json_kind kind = json_reader_peek(reader);
    const char *first = reader->at;
    switch (kind) {
    case JSON_KIND_NONE:
        break;
    case JSON_KIND_NULL:
        json_reader_null(reader);
        break;
    case JSON_KIND_BOOLEAN:
        json_reader_boolean(reader, &(bool){ false });
        break;
    case JSON_KIND_NUMBER:
        read_decimal(reader, &(struct decimal){ 0 });
        break;
    case JSON_KIND_STRING:
        json_reader_string(reader, &(struct json_span){ 0 });
        break;
    case JSON_KIND_ARRAY:
        for (json_reader_enter(reader, kind); json_reader_item(reader);)
            json_reader_skip(reader, NULL);
        break;
    case JSON_KIND_OBJECT:
        for (json_reader_enter(reader, kind); json_reader_member(reader, &(struct json_span){ 0 });)
            json_reader_skip(reader, NULL);
        break;
    }
    if (value)
        *value = (struct json_span){ first, (size_t)(reader->at - first) };
    return !reader->error;
}

/* ---- The end ---- */

int json_reader_problem(const struct json_reader *reader, size_t line, size_t column, struct problem *problem)
{
    for (const char *at = reader->start; at < reader->at; at++) {
        line += *at == '\n';
        column = *at == '\n' ? 1 : column + 1;
    }
    bool is_nul = reader->at < reader->end && !*reader->at;
    return problem_set(problem, 400, "invalid_json", "the JSON is not valid at line %zu, column %zu: %s", line, column,
                       is_nul ? "the text has a NUL byte, so it may be UTF-16; send it as UTF-8" : reader->error);
}

int json_reader_finish(struct json_reader *reader, int status, struct problem *problem)
{
    if (!status && (look(reader) || reader->at < reader->end))
        fail(reader, "unexpected text follows the end of the JSON value");
    return reader->error ? json_reader_problem(reader, 1, 1, problem) : status;
}
