/* secret_values.c - the values of the secrets that a configuration refers to, see secret_values.h */
#include "operations/blueprint/secret_values.h"

#include <stdio.h>
#include <string.h>

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include "common/base/buffer.h"
#include "common/base/json_walk.h"
#include "common/product/names.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "operations/config/config.h"
#include "operations/pki/tokens.h"

/* 32 characters out of 62 are 190 bits. */
#define RANDOM_CHARACTERS 32

/* ---- Settling ---- */

/* A random password of letters and digits, which mean the same in every file format. */
static json_object *new_random(void)
{
    static const char characters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    char text[RANDOM_CHARACTERS + 1] = "";
    for (size_t length = 0; length < RANDOM_CHARACTERS;) {
        unsigned char byte;
        if (RAND_bytes(&byte, 1) != 1)
            return NULL;
        byte &= 63;
        if (byte < strlen(characters))
            text[length++] = characters[byte];
    }
    json_object *value = json_object_new_string(text);
    OPENSSL_cleanse(text, sizeof text);
    return value;
}

/* The form for files goes with the value that it belongs to. */
static int settle_content(json_object *values, const char *name, json_object *given)
{
    const struct secret_key key = secret_content_key(name);
    json_object *content;
    json_object_object_del(values, key.text);
    return json_object_object_get_ex(given, key.text, &content) ? json_set(values, key.text, json_ref(content)) : 0;
}

static int settle_one(json_object *values, const char *name, json_object *given, memories_error **error)
{
    json_object *value = json_get(given, name);
    bool is_given = given && json_object_object_get_ex(given, name, NULL);
    if (!is_given && json_get(values, name))
        return 0;
    value = value ? json_ref(value) : new_random();
    if (!value)
        return error_set(error, MEMORIES_FAILED, "can't generate the secret %s: no random numbers are available", name);
    return json_set(values, name, value) || settle_content(values, name, given) ? error_no_memory(error) : 0;
}

static int refuse_unused(json_object *used, json_object *given, memories_error **error)
{
    json_each_member(given, name, value) {
        if (!secret_is_name(name) || json_object_object_get_ex(used, name, NULL) ||
            !strcmp(name, ARCHIVE_PASSPHRASE_SECRET) || !strcmp(name, ARCHIVE_KEYS_SECRET))
            continue;
        error_set(error, MEMORIES_INVALID, "the configuration does not refer to the secret %s", name);
        error_hint(error, "write secret:%s where the value is needed, as in environment: {PASSWORD: \"secret:%s\"}",
                   name, name);
        return MEMORIES_INVALID;
    }
    return 0;
}

json_object *secret_values_settle(json_object *texts, json_object *given, json_object *recorded, memories_error **error)
{
    AUTO_JSON json_object *values = recorded ? json_copy(recorded) : json_object_new_object();
    AUTO_JSON json_object *used = json_object_new_object();
    int failed = values && used ? 0 : error_no_memory(error);
    json_each_string_while(texts, text, !failed)
        failed = config_note_secret_names(text, used) ? error_no_memory(error) : 0;
    json_each_member(used, name, yes)
        if (!failed)
            failed = settle_one(values, name, given, error);
    if (!failed && given)
        failed = refuse_unused(used, given, error);
    return failed ? NULL : STEAL(values);
}

int secret_values_copy(json_object *values, json_object *source, const char *name)
{
    int failed = json_set(values, name, json_ref(json_get(source, name)));
    return failed ? failed : settle_content(values, name, source);
}

int secret_values_add_missing(json_object *values, json_object *source)
{
    json_each_member(source, name, value)
        if (secret_is_name(name) && !json_get(values, name) && secret_values_copy(values, source, name))
            return MEMORIES_NO_MEMORY;
    return values ? 0 : MEMORIES_NO_MEMORY;
}

bool secret_values_agree(json_object *values, json_object *others, const char *name)
{
    const struct secret_key key = secret_content_key(name);
    return json_equal(json_get(values, name), json_get(others, name)) &&
           json_equal(json_get(values, key.text), json_get(others, key.text));
}

/* ---- Putting them in ---- */

struct place {
    json_object *values;
    bool has_specifiers; /* whether the text belongs to a bootstrap, in which a per cent sign is written twice */
    bool is_service;     /* whether it belongs to a service */
    bool is_file;        /* whether it belongs to one of the files of a bootstrap or of a service */
};

static struct place place_of(const struct place *place, const char *name, json_object *member)
{
    bool is_list = json_object_is_type(member, json_type_array);
    bool are_files = is_list && (((place->has_specifiers || place->is_service) && !strcmp(name, "files")) ||
                                 (place->is_service && !strcmp(name, "secrets")));
    return (struct place){ .values = place->values,
                           .has_specifiers = place->has_specifiers || !strcmp(name, "bootstrap"),
                           .is_service = place->is_service || (is_list && !strcmp(name, "services")),
                           .is_file = place->is_file || are_files };
}

/* NULL: the secret has no value for this place. */
static const char *value_at(const struct place *place, const char *name)
{
    const struct secret_key key = secret_content_key(name);
    bool has_content = place->is_file && json_object_object_get_ex(place->values, key.text, NULL);
    return json_get_string(place->values, has_content ? key.text : name);
}

static json_object *text_of(const struct place *place, const char *value)
{
    AUTO_FREE char *whole = place->has_specifiers ? specifiers_escape(value) : strdup(value);
    return whole ? json_object_new_string(whole) : NULL;
}

/* For %{secret:token/NAME}, which has no name of a user's secret. It moves the insert's end. */
static const char *find_token(const struct place *place, struct secret_insert *insert)
{
    char reference[sizeof SECRET_TOKEN + SECRET_NAME_BYTES_MAX];
    const char *begin = insert->begin + strlen("%{"), *end = strchr(begin, '}');
    if (!end || !text_begins_with(begin, SECRET_TOKEN))
        return NULL;
    snprintf(reference, sizeof reference, "%.*s", (int)(end - begin), begin);
    insert->end = end + 1;
    return json_get_string(place->values, reference);
}

/* Inside a text a secret has the form for variables, also in a file. */
static json_object *put_inserts(const struct place *place, const char *text)
{
    AUTO_BUFFER struct buffer whole = { 0 };
    for (struct secret_insert insert = { .end = text }; secret_next_insert(&insert);) {
        AUTO_BUFFER struct buffer encoded = { 0 };
        const char *value = *insert.name ? json_get_string(place->values, insert.name) : find_token(place, &insert);
        if (!value)
            continue;
        if (insert.is_for_url)
            buffer_add_encoded(&encoded, value, strlen(value), "");
        AUTO_JSON json_object *part = encoded.failed ? NULL : text_of(place, encoded.data ? encoded.data : value);
        if (!part)
            return NULL;
        buffer_add_bytes(&whole, text, (size_t)(insert.begin - text));
        buffer_add(&whole, json_object_get_string(part));
        text = insert.end;
    }
    buffer_add(&whole, text);
    return buffer_text(&whole) ? json_object_new_string(buffer_text(&whole)) : NULL;
}

static json_object *put(json_object *value, const char *name, size_t index, const void *above)
{
    const struct place here = name ? place_of(above, name, value) : *(const struct place *)above, *place = &here;
    if (!json_object_is_type(value, json_type_string))
        return json_map(value, put, place);
    const char *text = json_object_get_string(value);
    if (specifiers_find_secret(text))
        return put_inserts(place, text);
    if (!secret_looks_like_one(text))
        return json_ref(value);
    const char *secret = secret_name(text) ? value_at(place, secret_name(text)) : json_get_string(place->values, text);
    return secret ? text_of(place, secret) : json_ref(value);
}

json_object *secret_values_put(json_object *spec, json_object *values)
{
    const struct place place = { .values = values };
    return values && json_object_object_length(values) ? put(spec, NULL, 0, &place) : json_ref(spec);
}

/* ---- Where they are used ---- */

static bool is_used(const struct place *place, json_object *value, const char *name, bool as_file)
{
    if (json_object_is_type(value, json_type_string))
        return text_equals(secret_name(json_object_get_string(value)), name) && place->is_file == as_file;
    json_each_member(value, key, member) {
        const struct place below = place_of(place, key, member);
        if (is_used(&below, member, name, as_file))
            return true;
    }
    json_each(value, element)
        if (is_used(place, element, name, as_file))
            return true;
    return false;
}

int secret_values_check(json_object *spec, json_object *values, memories_error **error)
{
    const struct place top = { .values = values }, file = { .values = values, .is_file = true };
    json_each_member(values, name, value) {
        if (!secret_is_name(name) || value_at(&file, name) || !is_used(&top, spec, name, true))
            continue;
        return error_with_hint(error, MEMORIES_INVALID, "convert the file with: iconv -f UTF-16 -t UTF-8",
                               "the secret %s is UTF-16, so it can't be used as the content of a file", name);
    }
    return 0;
}

const char *secret_values_get(json_object *spec, json_object *values, const char *name)
{
    const struct place top = { .values = values };
    if (!secret_is_name(name))
        return NULL;
    const struct place place = { .values = values,
                                 .is_file = is_used(&top, spec, name, true) && !is_used(&top, spec, name, false) };
    return value_at(&place, name);
}
