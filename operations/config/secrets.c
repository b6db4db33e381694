/* secrets.c - the values that a caller gives for the secrets of a configuration, in both forms of secret.h */
#include <string.h>

#include "common/base/encoding.h"
#include "common/base/utf8.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "operations/config/config.h"

/* The name is not repeated: it may be the value, given in the wrong place. */
static int check_name(const memories_config *config, const char *name, memories_error **error)
{
    if (argument_given(config, "config", error) || argument_given(name, "name", error))
        return MEMORIES_INVALID;
    if (secret_is_name(name))
        return 0;
    error_set(error, MEMORIES_INVALID, "the name of the secret is invalid");
    error_hint(error,
               "use at most 63 letters, digits, hyphens, underscores and dots, and start with a letter or digit");
    return MEMORIES_INVALID;
}

static int check_text(const char *name, const char *text, size_t length, memories_error **error)
{
    if (strlen(text) != length) {
        error_set(error, MEMORIES_INVALID, "the secret %s contains NUL characters, which can't be passed to programs",
                  name);
        error_hint(error, "if the secret is UTF-16 without a byte order mark, save it as UTF-8; encode binary data as "
                          "base64");
        return MEMORIES_INVALID;
    }
    if (!utf8_is_valid(text, length))
        return error_with_hint(error, MEMORIES_INVALID, "save the secret as UTF-8; encode binary data as base64",
                               "the secret %s is not UTF-8 text", name);
    return text[strspn(text, "\r\n")] ? 0 : error_set(error, MEMORIES_INVALID, "the secret %s is empty", name);
}

/* The value for variables and arguments serves for files too. */
int config_set_secret_text(memories_config *config, const char *name, const char *text)
{
    if (!config->secrets && !(config->secrets = json_object_new_object()))
        return MEMORIES_NO_MEMORY;
    json_object_object_del(config->secrets, secret_content_key(name).text);
    return json_set_string(config->secrets, name, text);
}

static int set_content(memories_config *config, const char *name, const char *bytes, size_t count)
{
    const struct secret_key key = secret_content_key(name);
    if (encoding_is_utf16(bytes, count))
        return json_set(config->secrets, key.text, NULL);
    return json_set_new(config->secrets, key.text, json_object_new_string_len(bytes, (int)count));
}

int memories_config_set_secret_bytes(memories_config *config, const char *name, const void *bytes, size_t count,
                                     memories_error **error)
{
    if (check_name(config, name, error) || argument_given(bytes, "bytes", error))
        return MEMORIES_INVALID;
    if (count > CONFIG_BYTES_MAX)
        return error_set(error, MEMORIES_INVALID, "the secret %s is larger than %u bytes", name, CONFIG_BYTES_MAX);
    size_t length = count;
    AUTO_FREE char *text = encoding_read_lines(bytes, &length);
    int failed = text ? check_text(name, text, length, error) : error_no_memory(error);
    if (failed)
        return failed;
    encoding_drop_line_end(text, length);
    bool differs = strlen(text) != count || memcmp(text, bytes, count) != 0;
    failed = config_set_secret_text(config, name, text) || (differs && set_content(config, name, bytes, count));
    return failed ? error_no_memory(error) : 0;
}

int memories_config_set_secret(memories_config *config, const char *name, const char *value, memories_error **error)
{
    if (value)
        return memories_config_set_secret_bytes(config, name, value, strlen(value), error);
    if (check_name(config, name, error))
        return MEMORIES_INVALID;
    return config_set_secret_text(config, name, NULL) ? error_no_memory(error) : 0;
}

int config_note_secret_names(const char *text, json_object *names)
{
    const char *name = secret_name(text);
    if (name && json_set_bool(names, name, true))
        return MEMORIES_NO_MEMORY;

    for (struct secret_insert insert = { .end = text }; secret_next_insert(&insert);)
        if (*insert.name && json_set_bool(names, insert.name, true))
            return MEMORIES_NO_MEMORY;
    return 0;
}
