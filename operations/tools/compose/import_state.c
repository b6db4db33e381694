/* import_state.c - the notes, the error and the memory of an import, see compose.h */
#include <string.h>

#include "common/base/variadic.h"
#include "operations/config/config.h"
#include "operations/tools/compose/compose.h"

/* Leaves room for a number in a name of 63 characters. */
#define LABEL_LENGTH_MAX 56

void import_check(struct import *import, int failed)
{
    if (failed && !import->error)
        error_no_memory(&import->error);
}

void import_fail(struct import *import, const char *key, const char *hint, const char *format, ...)
{
    AUTO_FREE char *message = VARIADIC_TEXT(format);
    import_check(import, !message);
    if (import->error)
        return;
    error_with_hint(&import->error, MEMORIES_INVALID, hint, "%s", message ? message : "");
    error_where(&import->error, "%s%s%s", import->file, *key ? ": " : "", key);
}

void import_note(struct import *import, const char *key, const char *hint, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    import_check(import, !text || json_add_object(import->notes, JSON_TEXT("key", key), JSON_TEXT("text", text),
                                                  JSON_TEXT("hint", hint)));
}

void import_note_wrong(struct import *import, const char *key, const char *expected)
{
    import_note(import, key,
                "correct the value in the Compose file and import again, or write the value into the "
                "generated configuration",
                "not imported: expected %s", expected);
}

bool import_spend(struct import *import, const char *key, size_t bytes)
{
    if (bytes > import->bytes_left)
        import_fail(import, key, "move long texts out of the Compose file, into separate files",
                    "expanding variables, environment files and `extends` adds more than %u bytes of text",
                    CONFIG_TEXT_BYTES_MAX);
    else
        import->bytes_left -= bytes;
    return !import->error;
}

json_object *import_keep(struct import *import, json_object *value)
{
    int failed = !value || json_add(import->kept, value);
    import_check(import, failed);
    return failed ? NULL : value;
}

const char *import_finish(struct import *import, struct buffer *text)
{
    AUTO_FREE char *whole = buffer_take(text);
    json_object *kept = import_keep(import, whole ? json_object_new_string(whole) : NULL);
    return kept ? json_object_get_string(kept) : "";
}

const char *import_format(struct import *import, const char *format, ...)
{
    struct buffer text = { 0 };
    VARIADIC_CALL(format, buffer_vprintf, &text);
    return import_finish(import, &text);
}

json_object *import_take(struct import *import, json_object *mapping, const char *key)
{
    json_object *value = json_get(mapping, key);
    if (value)
        value = import_keep(import, json_ref(value));
    if (json_object_is_type(mapping, json_type_object))
        json_object_object_del(mapping, key);
    return value;
}

const char *import_take_text(struct import *import, json_object *mapping, const char *key)
{
    return json_get_string(mapping, key) ? compose_text(import_take(import, mapping, key)) : NULL;
}

json_object *import_take_list(struct import *import, json_object *mapping, const char *key)
{
    json_object *value = import_take(import, mapping, key);
    if (!value || json_object_is_type(value, json_type_array))
        return value;
    json_object *list = import_keep(import, json_object_new_array());
    import_check(import, json_add(list, json_ref(value)));
    return list;
}

json_object *import_append(struct import *import, json_object *mapping, const char *key)
{
    json_object *entry = json_add_new_object(json_ensure_array(mapping, key));
    import_check(import, !entry);
    return entry;
}

const char *import_locate(struct import *import, const char *path)
{
    return import->base && *path && *path != '/' ? import_format(import, "%s/%s", import->base, path) : path;
}

const char *import_path(struct import *import, const char *path)
{
    if (*path == '/' || !*import->directory)
        return path;
    return import_format(import, "%s%s", import->directory, path + (strncmp(path, "./", 2) ? 0 : 2));
}

const char *import_label(struct import *import, const char *text, const char *otherwise)
{
    char label[LABEL_LENGTH_MAX];
    size_t length = 0;
    for (; *text && length < sizeof label; text++) {
        char letter = *text >= 'A' && *text <= 'Z' ? (char)(*text - 'A' + 'a') : *text;
        if ((letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9'))
            label[length++] = letter;
        else if (length && label[length - 1] != '-')
            label[length++] = '-';
    }
    if (length && label[length - 1] == '-')
        length--;
    return length ? import_format(import, "%.*s", (int)length, label) : otherwise;
}
