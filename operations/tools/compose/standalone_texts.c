/* standalone_texts.c - a service's variables, command and files as a workload has them, see standalone.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json_walk.h"
#include "common/product/specifiers.h"
#include "core/base/secret.h"
#include "operations/tools/compose/standalone.h"

#define WORKING_DIR_LENGTH_MAX 1000

const char *standalone_escape(struct import *import, const char *text)
{
    if (!strchr(text, '%'))
        return text;

    AUTO_FREE char *escaped = specifiers_escape(text);
    import_check(import, !escaped);
    return import_format(import, "%s", escaped ? escaped : "");
}

static int escape_text(json_object *text, void *import)
{
    const char *plain = json_object_get_string(text);
    return strchr(plain, '%') && !json_object_set_string(text, standalone_escape(import, plain));
}

static void escape_member(struct import *import, json_object *mapping, const char *key)
{
    json_object *value = json_get(mapping, key);
    if (value)
        import_check(import, json_each_text(value, NULL, escape_text, import));
}

static bool has_secret_within(json_object *words, size_t count)
{
    for (size_t i = 0; i < count && i < json_count(words); i++)
        if (secret_name(json_string_at(words, i)))
            return true;
    return false;
}

/* Neither `entrypoint` nor the first word of `command` can have a secret. Then all words become the command. */
static void split_command(struct import_service *service, json_object *words)
{
    struct import *import = service->import;
    size_t count = has_secret_within(words, service->entrypoint_words + 1) ? 0 : service->entrypoint_words;
    json_object *entrypoint = json_set_new_array(service->to, "entrypoint");
    import_check(import, !entrypoint);

    for (size_t i = 0; i < json_count(words); i++) {
        json_object *list = i < count ? entrypoint : json_ensure_array(service->to, "command");
        import_check(import, json_add(list, json_ref(json_at(words, i))));
    }
}

static void settle_command(struct import_service *service)
{
    struct import *import = service->import;
    json_object *whole = import_take(import, service->to, "command");
    json_object *arguments = import_take(import, service->to, "arguments");
    if (whole)
        split_command(service, whole);
    else if (has_secret_within(arguments, 1))
        import_note(import, import_format(import, "%s.command", service->key),
                    "write `entrypoint: []`, and put the image's program with its arguments under the key `command`",
                    "not imported: the first word of the command contains a password, and can't be replaced by a "
                    "secret");
    else
        import_check(import, json_set_optional_ref(service->to, "command", arguments));
}

void standalone_settle_texts(struct import_service *service)
{
    static const char *const keys[] = { "environment", "command", "arguments", "working_dir" };
    struct import *import = service->import;
    passwords_hide(service);

    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        escape_member(import, service->to, keys[i]);
    json_each(json_get(service->to, "files"), file)
        escape_member(import, file, "content");

    settle_command(service);
    if (strlen(json_get_string_or(service->to, "working_dir", "")) > WORKING_DIR_LENGTH_MAX) {
        import_take(import, service->to, "working_dir");
        import_note_wrong(import, import_format(import, "%s.working_dir", service->key), "a shorter path");
    }
}
