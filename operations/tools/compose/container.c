/* container.c - what a service runs: its image, command, user and health check, see compose.h */
#include <math.h>
#include <string.h>

#include "operations/tools/compose/compose.h"

#define USER_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-"
#define USER_LENGTH_MAX 64
#define IMAGE_LENGTH_MAX 255
/* Those of Docker, which differ from the topology's. */
#define HEALTH_INTERVAL_S 30
#define HEALTH_TIMEOUT_S 30

static bool is_image(const char *image)
{
    for (const char *at = image; *at; at++)
        if (*at <= ' ' || *at >= 0x7F)
            return false;
    return *image && strlen(image) <= IMAGE_LENGTH_MAX;
}

/* An image that is to be built gets a tag that no registry has: the service's bare name may be a public image. */
static void carry_image(struct import_service *service)
{
    struct import *import = service->import;
    const char *image = import_take_text(import, service->from, "image"), *name = json_get_string(service->to, "name");
    json_object *build = import_take(import, service->from, "build");
    bool has_image = image && is_image(image);
    if (!has_image)
        image = import_format(import, "%s:to-be-built", name);
    import_check(import, json_set_string(service->to, "image", image));
    if (build)
        import_note(import, import_format(import, "%s.build", service->key),
                    "build the image; then push it and name it as image, or `docker save` it and name the file as "
                    "image_archive",
                    "memories builds no images");
    else if (!has_image)
        import_note(import, import_format(import, "%s.image", service->key), "name it in the configuration",
                    "the service has no image, or its name is not one");
}

/* NULL also for words that are none, with a note. */
static json_object *take_words(struct import_service *service, const char *name)
{
    struct import *import = service->import;
    json_object *value = import_take(import, service->from, name), *words = compose_words(import, value);
    if (value && !words)
        import_note_wrong(import, import_format(import, "%s.%s", service->key, name),
                          "a list of words, or a text whose quotes are closed");
    return words;
}

/* The topology's `command` replaces the entry point too, and Compose's does not. */
static void carry_command(struct import_service *service)
{
    struct import *import = service->import;
    json_object *entrypoint = take_words(service, "entrypoint"), *command = take_words(service, "command");
    if (json_count(entrypoint) + json_count(command)) {
        json_object *words = json_set_new_array(service->to, entrypoint ? "command" : "arguments");
        import_check(import, json_add_all(words, entrypoint) | json_add_all(words, command));
    } else if (entrypoint || command) {
        import_note(import, import_format(import, "%s.%s", service->key, entrypoint ? "entrypoint" : "command"),
                    "write the program with its arguments as command", "it can't be empty: the image's own is used");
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

/* ---- The health check ---- */

/* NULL if the test is none. */
static json_object *health_command(struct import *import, json_object *test)
{
    json_object *words = compose_text(test) ? NULL : compose_words(import, test);
    const char *kind = json_count(words) > 1 ? compose_text(json_object_array_get_idx(words, 0)) : NULL;
    bool has_shell = compose_text(test) || compose_is_among(kind, "CMD-SHELL");
    if (!has_shell && !compose_is_among(kind, "CMD"))
        return NULL;
    json_object *command = import_keep(import, json_object_new_array());
    int failed = has_shell ? json_add_string(command, "/bin/sh") | json_add_string(command, "-c") : 0;
    if (compose_text(test))
        failed |= json_add(command, json_ref(test));
    for (size_t i = 1; i < json_count(words); i++)
        failed |= json_add(command, json_ref(json_object_array_get_idx(words, i)));
    import_check(import, failed);
    return command;
}

static void carry_health_times(struct import *import, json_object *check, const char *key, json_object *health)
{
    static const struct {
        const char *from, *to;
        int otherwise, most;
    } times[] = { { "interval", "interval_s", HEALTH_INTERVAL_S, 3600 },
                  { "timeout", "timeout_s", HEALTH_TIMEOUT_S, 3600 },
                  { "start_period", "start_period_s", 0, 86400 } };
    for (size_t i = 0; i < ARRAY_COUNT(times); i++) {
        const char *text = import_take_text(import, check, times[i].from);
        double seconds = 0;
        if (text && (!compose_read_seconds(text, &seconds) || seconds > times[i].most)) {
            import_note_wrong(import, import_format(import, "%s.%s", key, times[i].from),
                              import_format(import, "a time such as 1m30s, of at most %d s", times[i].most));
            seconds = 0;
        }
        int64_t whole = seconds > 0 ? (int64_t)ceil(seconds) : times[i].otherwise;
        if (whole)
            import_check(import, json_set_int(health, times[i].to, whole));
    }
}

static void carry_health(struct import_service *service)
{
    struct import *import = service->import;
    if (!json_get_object(service->from, "healthcheck"))
        return;
    json_object *check = import_take(import, service->from, "healthcheck");
    const char *key = import_format(import, "%s.healthcheck", service->key);
    json_object *command = health_command(import, import_take(import, check, "test"));
    if (compose_is_true(import_take_text(import, check, "disable")) || !command) {
        import_note(import, key, "write a command of its own under health",
                    "the image's health check, if it has one, can't be changed or switched off");
        return;
    }
    json_object *health = json_set_new_object(service->to, "health");
    import_check(import, json_set(health, "command", json_ref(command)));
    carry_health_times(import, check, key, health);
    const char *text = import_take_text(import, check, "retries");
    int64_t retries = 0;
    if (text && !compose_read_integer(text, 100, &retries))
        import_note_wrong(import, import_format(import, "%s.retries", key), "a number of at most 100");
    if (retries)
        import_check(import, json_set_int(health, "retries", retries));
    leftovers_note(import, check, key);
}

void container_carry(struct import_service *service)
{
    carry_image(service);
    carry_command(service);
    carry_user_and_directory(service);
    carry_health(service);
}
