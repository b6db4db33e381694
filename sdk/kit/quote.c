/* quote.c - text as a value in another language, see quote.h */
#include "sdk/kit/quote.h"

#include <stdint.h>
#include <string.h>

#include "common/base/json.h"

/* ---- Characters ---- */

/* The character that begins at `at`, and its bytes; a byte that is not UTF-8 counts as U+FFFF, which is not a
 * character. */
static uint32_t character_at(const char *at, size_t *bytes)
{
    unsigned char first = (unsigned char)*at;
    *bytes = 1;
    if (first < 0x80)
        return first;
    size_t count = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : first >= 0xC0 ? 2 : 0;
    uint32_t character = count ? first & (0x7FU >> count) : 0;
    for (size_t i = 1; i < count; i++) {
        if (((unsigned char)at[i] & 0xC0) != 0x80)
            return 0xFFFF;
        character = character << 6 | ((unsigned char)at[i] & 0x3F);
    }
    if (!count)
        return 0xFFFF;
    *bytes = count;
    return character;
}

static bool is_control(uint32_t character)
{
    return character < 0x20 || character == 0x7F;
}

/* Unicode keeps these for programs; systemd takes text with one of them for broken. */
static bool is_noncharacter(uint32_t character)
{
    return (character & 0xFFFE) == 0xFFFE || (character >= 0xFDD0 && character <= 0xFDEF);
}

/* ---- cloud-config ---- */

/* YAML 1.1 allows no such character as it is, or folds it as the end of a line. */
static bool yaml_needs_escape(uint32_t character)
{
    return is_control(character) || (character >= 0x80 && character < 0xA0) || character == 0x2028 ||
           character == 0x2029 || character == 0xFEFF || character == 0xFFFE || character == 0xFFFF;
}

void quote_json(struct buffer *text, const char *string)
{
    buffer_add(text, "\"");
    for (size_t bytes; *string; string += bytes) {
        uint32_t character = character_at(string, &bytes);
        if (character == '"' || character == '\\')
            buffer_printf(text, "\\%c", (char)character);
        else if (character == '\n' || character == '\t')
            buffer_add(text, character == '\n' ? "\\n" : "\\t");
        else if (yaml_needs_escape(character))
            buffer_printf(text, "\\u%04x", (unsigned)character);
        else
            buffer_add_bytes(text, string, bytes);
    }
    buffer_add(text, "\"");
}

/* ---- nftables ---- */

#define NFT_COMMENT_BYTES 128

void quote_nft(FILE *script, const char *string)
{
    size_t left = NFT_COMMENT_BYTES;
    fputc('"', script);
    for (size_t bytes; *string; string += bytes) {
        uint32_t character = character_at(string, &bytes);
        bool is_text = !is_control(character) && !is_noncharacter(character);
        size_t written = is_text ? bytes : 1;
        if (written > left)
            break;
        left -= written;
        if (character == '"' || !is_text)
            fputc(is_text ? '\'' : ' ', script);
        else
            fwrite(string, 1, bytes, script);
    }
    fputc('"', script);
}

/* ---- Templates of Go ---- */

void quote_go_template(struct buffer *text, const char *string)
{
    for (const char *opening; (opening = strstr(string, "{{")); string = opening + 2) {
        buffer_add_bytes(text, string, (size_t)(opening - string));
        buffer_add(text, "{{\"{{\"}}");
    }
    buffer_add(text, string);
}

/* ---- Units of systemd ---- */

/* One word: % begins a specifier in every setting (systemd.unit(5)), $ a variable in ExecStart= alone
 * (systemd.service(5)), and what could end the line or make it invalid is written in hexadecimal. */
static void append_unit_word(struct buffer *text, const char *string, bool of_command)
{
    buffer_add(text, "\"");
    for (size_t bytes; *string; string += bytes) {
        uint32_t character = character_at(string, &bytes);
        if (character == '%' || (character == '$' && of_command))
            buffer_printf(text, "%c%c", (char)character, (char)character);
        else if (character == '"' || character == '\\')
            buffer_printf(text, "\\%c", (char)character);
        else if (character == '\n')
            buffer_add(text, "\\n");
        else if (is_control(character) || is_noncharacter(character))
            for (size_t i = 0; i < bytes; i++)
                buffer_printf(text, "\\x%02x", (unsigned)(unsigned char)string[i]);
        else
            buffer_add_bytes(text, string, bytes);
    }
    buffer_add(text, "\"");
}

/* Whether systemd takes it: it leaves every other variable out, with a line in its log at most. */
static bool environment_takes(const char *name, const char *value, bool in_file)
{
    static const char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789";
    if (!*name || (*name >= '0' && *name <= '9') || name[strspn(name, letters)])
        return false;
    for (size_t bytes; *value; value += bytes) {
        uint32_t character = character_at(value, &bytes);
        if ((!in_file && is_control(character) && character != '\n' && character != '\t') || is_noncharacter(character))
            return false;
    }
    return true;
}

static void append_variable(struct buffer *text, const char *name, const char *value, bool of_command)
{
    const char *pair = plugin_format(text->pool, "%s=%s", name, value);
    text->failed |= !pair;
    if (pair)
        append_unit_word(text, pair, of_command);
}

/* A program whose name systemd would take for something else: it knows prefixes, and expands no $$ there. */
static bool is_misread(const char *program)
{
    return strchr(program, '$') || (*program && strchr("@-:+!|", *program));
}

/* env(1) gives the program the variables that systemd does not, and becomes it. */
void quote_unit_service(struct buffer *text, json_object *environment, json_object *command)
{
    struct buffer others = plugin_buffer(text->pool);
    const char *program = json_string_at(command, 0);
    json_each_member(environment, name, value) {
        const char *string = json_object_get_string(value);
        bool taken = environment_takes(name, string, false);
        struct buffer *to = taken ? text : &others;
        buffer_add(to, taken ? "Environment=" : " ");
        append_variable(to, name, string, !taken);
        buffer_add(to, taken ? "\n" : "");
    }
    const char *variables = buffer_text(&others);
    text->failed |= !variables;
    buffer_add(text, "ExecStart=");
    /* For env, a program with = in its name would be one more variable; nice runs it as it is. */
    if (variables && (*variables || is_misread(program)))
        buffer_printf(text, "/usr/bin/env --%s%s ", variables, strchr(program, '=') ? " nice -n 0 --" : "");
    for (size_t i = 0; i < json_count(command); i++) {
        buffer_add(text, i ? " " : "");
        append_unit_word(text, json_string_at(command, i), true);
    }
    buffer_add(text, "\n");
}

bool quote_file_takes(const char *name, const char *value)
{
    return environment_takes(name, value, true);
}

/* Only between double quotes do systemd and sh have the same escapes. */
void quote_file_variable(struct buffer *text, const char *name, const char *value)
{
    buffer_printf(text, "%s=\"", name);
    for (; *value; value++) {
        if (strchr("\"\\`$", *value))
            buffer_add(text, "\\");
        buffer_add_bytes(text, value, 1);
    }
    buffer_add(text, "\"\n");
}

/* The escapes of append_unit_word are those of a format for bash's printf. */
const char quote_unit_variables[] =
    "while IFS= read -r memories_line <&3; do case $memories_line in Environment=\\\"*) "
    "memories_line=${memories_line#*\\\"}; printf -v memories_line -- \"${memories_line%\\\"}\"; "
    "export \"$memories_line\";; esac; done 3<\"$0\" || exit 127; exec \"$@\"";
