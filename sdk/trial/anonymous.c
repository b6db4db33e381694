/* anonymous.c - texts without what identifies an account, see anonymous.h */
#include "sdk/trial/anonymous.h"

#include <ctype.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/cleanup.h"
#include "core/base/json.h"

static bool is_word(char letter)
{
    return isalnum((unsigned char)letter) || letter == '_';
}

static bool is_hexadecimal(char letter)
{
    return isxdigit((unsigned char)letter);
}

static bool is_digit(char letter)
{
    return letter >= '0' && letter <= '9';
}

static size_t span(const char *text, bool (*belongs)(char))
{
    size_t length = 0;
    while (text[length] && belongs(text[length]))
        length++;
    return length;
}

/* ---- What is recognised by its form. Each returns how long it is; 0: there is none. ---- */

static size_t guid(const char *text)
{
    static const size_t parts[] = { 8, 4, 4, 4, 12 };
    size_t length = 0;
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++) {
        if (i && text[length++] != '-')
            return 0;
        if (span(text + length, is_hexadecimal) != parts[i])
            return 0;
        length += parts[i];
    }
    return is_word(text[length]) ? 0 : length;
}

static size_t account_number(const char *text)
{
    return span(text, is_digit) == 12 && !is_word(text[12]) ? 12 : 0;
}

static size_t ipv4_address(const char *text)
{
    size_t length = 0;
    for (int part = 0; part < 4; part++) {
        if (part && text[length++] != '.')
            return 0;
        size_t digits = span(text + length, is_digit);
        if (!digits || digits > 3)
            return 0;
        length += digits;
    }
    return is_word(text[length]) ? 0 : length;
}

static bool is_name(char letter)
{
    return is_word(letter) || strchr(".+%-", letter);
}

static size_t email_address(const char *text)
{
    size_t name = span(text, is_name);
    if (!name || text[name] != '@')
        return 0;
    size_t host = span(text + name + 1, is_name);
    while (host && !is_word(text[name + host])) /* a full stop that ends a sentence is not a part of the name */
        host--;
    return host ? name + 1 + host : 0;
}

static bool is_arn_part(char letter)
{
    return is_word(letter) || strchr(":/.+=,@*-", letter);
}

static size_t arn(const char *text)
{
    return !strncmp(text, "arn:", 4) ? span(text, is_arn_part) : 0;
}

/* The length of the name behind "projects/" or "subscriptions/" in a path. What stands before the name is kept. */
static size_t path_part(const char *text, const char *kind)
{
    size_t length = strlen(kind);
    return !strncmp(text, kind, length) ? span(text + length, is_name) : 0;
}

static const struct {
    size_t (*find)(const char *text);
    const char *instead;
} forms[] = { { arn, "[arn]" },
              { email_address, "[e-mail]" },
              { guid, "[id]" },
              { account_number, "[account]" },
              { ipv4_address, "[address]" } };

static const char *const kinds[] = { "projects/", "subscriptions/" };

/* ---- Texts ---- */

/* The length of a word that identifies somebody. It must stand alone: "prod" is not found in "products". */
static size_t find_known(const char *text, json_object *words, const char **instead)
{
    size_t longest = 0;
    if (!words)
        return 0;
    json_each_member(words, word, value) {
        size_t length = strlen(word);
        if (length <= longest || strncmp(text, word, length) || is_word(text[length]))
            continue;
        longest = length;
        *instead = json_object_get_string(value);
    }
    return longest;
}

/* The length of the text that has to be replaced: *instead takes its place, and the first *kept bytes of it stay. */
static size_t find_identity(const char *text, json_object *words, size_t *kept, const char **instead)
{
    *kept = 0;
    size_t length = find_known(text, words, instead);
    for (size_t i = 0; !length && i < ARRAY_COUNT(forms); i++) {
        length = forms[i].find(text);
        *instead = forms[i].instead;
    }
    for (size_t i = 0; !length && i < ARRAY_COUNT(kinds); i++) {
        length = path_part(text, kinds[i]);
        *kept = length ? strlen(kinds[i]) : 0;
        *instead = "[account]";
    }
    return length;
}

char *anonymous_text(const char *text, json_object *words)
{
    struct buffer result = { 0 };
    char before = ' ';
    while (*text) {
        size_t kept, length = 0;
        const char *instead = NULL;
        if (!is_word(before))
            length = find_identity(text, words, &kept, &instead);
        if (length) {
            buffer_add_bytes(&result, text, kept);
            buffer_add(&result, instead);
            text += kept + length;
            before = ']';
        } else {
            before = *text;
            buffer_add_bytes(&result, text++, 1);
        }
    }
    return buffer_take(&result);
}

/* ---- Documents ---- */

static json_object *anonymous_array(json_object *array, json_object *words)
{
    AUTO_JSON json_object *copy = json_object_new_array();
    for (size_t i = 0; i < json_count(array); i++) {
        json_object *entry = json_object_array_get_idx(array, i), *anonymous = anonymous_document(entry, words);
        if ((entry && !anonymous) || json_add(copy, anonymous))
            return NULL;
    }
    return STEAL(copy);
}

static json_object *anonymous_object(json_object *object, json_object *words)
{
    AUTO_JSON json_object *copy = json_object_new_object();
    json_each_member(object, name, value) {
        json_object *anonymous = !strcmp(name, "request_id") ? json_ref(value) : anonymous_document(value, words);
        if ((value && !anonymous) || json_set(copy, name, anonymous))
            return NULL;
    }
    return STEAL(copy);
}

json_object *anonymous_document(json_object *document, json_object *words)
{
    switch (json_object_get_type(document)) {
    case json_type_array:
        return anonymous_array(document, words);
    case json_type_object:
        return anonymous_object(document, words);
    case json_type_string: {
        AUTO_FREE char *text = anonymous_text(json_object_get_string(document), words);
        return text ? json_object_new_string(text) : NULL;
    }
    default:
        return json_ref(document);
    }
}
