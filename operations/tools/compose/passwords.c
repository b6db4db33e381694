/*
 * passwords.c - keeps passwords out of the configuration, see compose.h
 *
 * Nothing in a Compose file marks one, so this goes by names and forms. Equal values become the same secret: a database
 * and its clients then agree, also on a random value.
 */
#include <string.h>
#include <strings.h>

#include "common/base/json.h"
#include "core/base/secret.h"
#include "operations/tools/compose/compose.h"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define NAME_CHARACTERS LETTERS "0123456789_.-"
/* Each text is searched for each password, so their number is limited. */
#define PASSWORDS_MAX 1000

/* ---- What looks like one ---- */

static bool is_name(const char *name, size_t length)
{
    static const struct {
        const char *ending;
        bool is_word; /* only as a word of its own: MONKEY is no key */
    } endings[] = { { "password", false }, { "passwd", false }, { "passphrase", false },  { "secret", false },
                    { "token", false },    { "apikey", false }, { "requirepass", false }, { "key_base", false },
                    { "pass", true },      { "pwd", true },     { "key", true },          { "salt", true },
                    { "pepper", true } };
    while (length && strchr("0123456789_", name[length - 1]))
        length--;
    if (memmem(name, length, "PUBLIC", strlen("PUBLIC")))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(endings); i++) {
        size_t size = strlen(endings[i].ending);
        if (length >= size && !strncasecmp(name + length - size, endings[i].ending, size) &&
            (!endings[i].is_word || (length > size && strchr("_.-", name[length - size - 1]))))
            return true;
    }
    return false;
}

bool passwords_is_name(const char *name)
{
    return is_name(name, strlen(name));
}

/* Not a switch such as ALLOW_EMPTY_PASSWORD=yes, and not the path of a key. */
static bool is_value(const char *value)
{
    bool is_path = !strncmp(value, "./", 2) || !strncmp(value, "/run/", 5) || (*value == '/' && strchr(value, '.'));
    return *value && !is_path && !secret_name(value) && !compose_is_among(value, "true false yes no on off 0 1");
}

void passwords_remember(struct import *import, const char *name, const char *value)
{
    if (!passwords_is_name(name) || !is_value(value) || json_get(import->passwords, value))
        return;
    if (json_object_object_length(import->passwords) >= PASSWORDS_MAX)
        import_fail(import, "", "split the Compose file into smaller files", "there are more than %d passwords",
                    PASSWORDS_MAX);
    else
        import_check(import, json_set_string(import->passwords, value, name));
}

/* "postgres" may be a password, but it is the name of a user and of a host too. */
static bool is_distinctive(const char *password)
{
    size_t length = strlen(password);
    return length >= 16 || (length >= 6 && password[strspn(password, LETTERS "_.-")]);
}

/* SCHEME://USER:PASSWORD@HOST, where the password is not left to a shell. */
static bool has_url_with_password(const char *text)
{
    for (const char *at = text; (at = strstr(at, "://"));) {
        at += strlen("://");
        size_t length = strcspn(at, "@/ ");
        const char *colon = memchr(at, ':', length);
        if (at[length] == '@' && colon && colon[1] != '@' && colon[1] != '$')
            return true;
    }
    return false;
}

/* Password=VALUE, password: VALUE or --password VALUE, where the value is not left to a shell. */
static bool has_setting_of_password(const char *text)
{
    for (const char *at = text; *at;) {
        size_t length = strspn(at, NAME_CHARACTERS);
        const char *after = at + length;
        bool is_assigned = *after == '=' || (*after == ':' && after[1] == ' ') || (*after == ' ' && *at == '-');
        if (is_assigned && is_name(at, length)) {
            const char *value = after + 1 + strspn(after + 1, " \"'");
            if (*value && !strchr("$-/;\n", *value))
                return true;
        }
        at += length ? length : 1;
    }
    return false;
}

/* As crypt(3) and htpasswd write them. */
static bool has_hash(const char *text)
{
    static const char *const marks[] = { "$2a$", "$2b$", "$2y$", "$apr1$", "$argon2" };
    for (size_t i = 0; i < ARRAY_COUNT(marks); i++)
        if (strstr(text, marks[i]))
            return true;
    return false;
}

static bool holds_password(struct import *import, const char *text)
{
    json_each_member(import->passwords, password, name) {
        if (is_distinctive(password) && strstr(text, password))
            return true;
    }
    /* the last would be taken for a reference */
    return has_url_with_password(text) || has_setting_of_password(text) || has_hash(text) ||
           secret_looks_like_one(text);
}

bool passwords_are_in(struct import *import, const char *name, const char *value)
{
    return (passwords_is_name(name) && is_value(value)) || holds_password(import, value);
}

/* ---- Secrets in their place ---- */

struct secret {
    const char *key, *name;
    const char *identity; /* what tells it from others: its kind, and its value or origin */
    const char *file;
    bool is_required; /* a random value would not do */
};

static void note_secret(struct import *import, const struct secret *secret, const char *name)
{
    const char *hint = import_format(
        import, "deploy with --secret %s=%s%s", name, secret->file ? secret->file : "FILE",
        secret->is_required ? "" : " to keep the existing value; otherwise the secret gets a random value");
    import_note(import, secret->key, hint, "secret:%s replaces %s", name,
                secret->file          ? "the content of this file"
                : secret->is_required ? "this whole value, because it contains a password"
                                      : "this password");
}

static const char *refer(struct import *import, const struct secret *secret)
{
    const char *known = json_get_string(import->references, secret->identity);
    if (known)
        return known;
    if (json_count(import->secrets) >= PASSWORDS_MAX)
        import_fail(import, "", "split the Compose file into smaller files", "there are more than %d passwords",
                    PASSWORDS_MAX);
    const char *label = import_label(import, secret->name, "password"), *name = label;
    for (unsigned number = 2; !import->error && json_find(import->secrets, "name", name); number++)
        name = import_format(import, "%s-%u", label, number);
    if (import->error)
        return "";
    const char *reference = import_format(import, "secret:%s", name);
    import_check(import, json_add_object(import->secrets, JSON_TEXT("name", name), JSON_TEXT("key", secret->key),
                                         JSON_BOOL("required", secret->is_required), JSON_TEXT("file", secret->file)) ||
                             json_set_string(import->references, secret->identity, reference));
    note_secret(import, secret, name);
    return reference;
}

const char *passwords_refer(struct import *import, const char *key, const char *name, const char *file)
{
    const char *identity = import_format(import, "%s %s", file ? "file" : "name", file ? file : name);
    return refer(import, &(struct secret){ key, name, identity, file, .is_required = file != NULL });
}

/* name: of the variable or option that has the value. label: for a secret that is named after its place. */
static void hide(struct import *import, json_object *value, const char *name, const char *key, const char *label)
{
    const char *text = compose_text(value);
    if (!text || secret_name(text) || import->error)
        return;
    const char *known = json_get_string(import->passwords, text);
    bool is_password = (passwords_is_name(name) && is_value(text)) || (known && is_distinctive(text));
    if (!is_password && !holds_password(import, text))
        return;
    struct secret secret = { key, label, import_format(import, "value %s", text), .is_required = !is_password };
    if (is_password)
        secret.name = known ? known : name;
    import_check(import, !json_object_set_string(value, refer(import, &secret)));
}

/* The first word of a command is a program, and can't be a secret. */
static void hide_words(struct import_service *service, json_object *words, size_t first, const char *what)
{
    struct import *import = service->import;
    const char *key = import_format(import, "%s.%s", service->key, what);
    const char *label = import_format(import, "%s-%s", service->name, what);
    for (size_t i = first; i < json_count(words); i++) {
        const char *before = i ? compose_text(json_object_array_get_idx(words, i - 1)) : NULL;
        json_object *word = json_object_array_get_idx(words, i);
        const char *text = compose_text(word);
        bool follows_option = before && *before == '-' && !strchr(before, '=') && text && *text != '-';
        hide(import, word, follows_option ? before : "", key, label);
    }
}

void passwords_hide(struct import_service *service)
{
    struct import *import = service->import;
    json_each_member(json_get(service->to, "environment"), name, value) {
        hide(import, value, name, import_format(import, "%s.environment.%s", service->key, name), name);
    }
    hide_words(service, json_get(service->to, "command"), 1, "command");
    hide_words(service, json_get(service->to, "arguments"), 0, "command");
    hide_words(service, json_get(json_get(service->to, "health"), "command"), 1, "healthcheck");
    json_each(json_get(service->to, "files"), file)
        hide(import, json_get(file, "content"), "", import_format(import, "%s.configs", service->key),
             json_get_string(file, "path"));
}
