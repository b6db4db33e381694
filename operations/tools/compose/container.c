/* container.c - what a service runs: its image, command and user, see compose.h */
#include <string.h>

#include "operations/tools/compose/compose.h"

#define USER_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-"
#define USER_LENGTH_MAX 64
#define IMAGE_LENGTH_MAX 255

static bool is_image(const char *image)
{
    for (const char *at = image; *at; at++)
        if (*at <= ' ' || *at >= 0x7F)
            return false;
    return *image && strlen(image) <= IMAGE_LENGTH_MAX;
}

const char *container_take_image(struct import_service *service)
{
    const char *image = import_take_text(service->import, service->from, "image");
    return image && is_image(image) ? image : NULL;
}

/* The service's bare name may be a public image. */
void container_set_placeholder(struct import_service *service)
{
    struct import *import = service->import;
    const char *label = import_label(import, json_get_string_or(service->to, "name", ""), "service");
    import_check(import, json_set_format(service->to, "image", "%s:to-be-built", label));
}

void container_note_no_image(struct import_service *service)
{
    struct import *import = service->import;
    container_set_placeholder(service);
    import_note(import, import_format(import, "%s.image", service->key), "set the image in the generated configuration",
                "the service has no image, or the image name is invalid");
}

/* NULL also for words that are none, with a note. */
static json_object *take_words(struct import_service *service, const char *name)
{
    struct import *import = service->import;
    json_object *value = import_take(import, service->from, name), *words = compose_words(import, value);
    if (value && !words)
        import_note_wrong(import, import_format(import, "%s.%s", service->key, name),
                          "a list of words, or a string without unclosed quotes");
    return words;
}

/* A swarm's `command` replaces the entry point too, and Compose's does not. */
static void carry_command(struct import_service *service)
{
    struct import *import = service->import;
    json_object *entrypoint = take_words(service, "entrypoint"), *command = take_words(service, "command");
    if (json_count(entrypoint) + json_count(command)) {
        json_object *words = json_set_new_array(service->to, entrypoint ? "command" : "arguments");
        import_check(import, json_add_all(words, entrypoint) | json_add_all(words, command));
        service->entrypoint_words = json_count(entrypoint);
    } else if (entrypoint || command) {
        import_note(import, import_format(import, "%s.%s", service->key, entrypoint ? "entrypoint" : "command"),
                    "write the program with its arguments under the key `command`",
                    "an empty entrypoint is not supported, so the image's entrypoint is used");
    }
}

/* NAME or NAME:GROUP */
static bool is_user(const char *user)
{
    const char *at = user;
    for (int part = 0; part < 2; part++) {
        size_t length = strspn(at, USER_CHARACTERS);
        if (!length || *at == '.' || *at == '-')
            return false;
        if (at[length] != ':')
            return !at[length] && strlen(user) <= USER_LENGTH_MAX;
        at += length + 1;
    }
    return false;
}

static void carry_user_and_directory(struct import_service *service)
{
    struct import *import = service->import;
    const char *user = import_take_text(import, service->from, "user");
    const char *directory = import_take_text(import, service->from, "working_dir");
    if (user && is_user(user))
        import_check(import, json_set_string(service->to, "user", user));
    else if (user)
        import_note_wrong(import, import_format(import, "%s.user", service->key), "USER or USER:GROUP");
    if (compose_is_absolute(directory))
        import_check(import, json_set_string(service->to, "working_dir", directory));
    else if (directory)
        import_note_wrong(import, import_format(import, "%s.working_dir", service->key), "an absolute path");
}

void container_carry(struct import_service *service)
{
    carry_command(service);
    carry_user_and_directory(service);
}
