/* text_check.c - secrets and per cent signs inside the texts of a configuration, see checks.h */
#include "operations/blueprint/checks.h"

#include <ctype.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/product/gateway.h"
#include "core/base/error.h"
#include "core/base/secret.h"
#include "operations/bootstrap/notes.h"
#include "operations/config/config.h"

/* The ARN of a secret at AWS has the same look. */
static bool has_bare_reference(const char *text)
{
    for (const char *at = text; *at && (at = strstr(at + 1, "secret:"));)
        if (strchr(":=/@ \"'", at[-1]) && isalnum((unsigned char)at[strlen("secret:")]))
            return !strstr(text, ":secretsmanager:");
    return false;
}

/* As in k3%p9, caf%c3 and date +%d, but not in -I%p/include, ${DATA:-%d} or app-%n.log. */
static bool has_placeholder_in_word(const char *text)
{
    for (const char *at = strchr(text, '%'); at && at[1]; at = strchr(at + 2, '%')) {
        const char *joiners = strchr("cdlp", at[1]) ? "+!#^*$?~_.-" : "+!#^*";
        bool is_option = at - text >= 2 && at[-2] == '-' && (at - text == 2 || at[-3] == ' ');
        bool begins = at == text || is_option || (at - text >= 2 && !strncmp(at - 2, ":-", 2));
        const unsigned char neighbours[] = { begins ? ' ' : at[-1], at[2] ? at[2] : ' ' };
        for (size_t i = 0; i < sizeof neighbours && strchr("acdlnpr", at[1]); i++)
            if (isalnum(neighbours[i]) || strchr(joiners, neighbours[i]))
                return true;
    }
    return false;
}

static int check_text(struct blueprint *blueprint, const char *text, const char *path, bool takes_secrets,
                      memories_error **error)
{
    for (struct secret_insert insert = { .end = text }; secret_next_insert(&insert);) {
        if (takes_secrets && json_get(blueprint->secrets, insert.name))
            continue;
        error_set(error, MEMORIES_INVALID, "%s",
                  *insert.name
                      ? "a secret can be embedded in longer text only in the value of an environment variable or in "
                        "a file's content"
                      : "expected %{secret:NAME} or %{secret:NAME:url}");
        error_where(error, "%s", path);
        error_hint(error, *insert.name ? "pass the secret in an environment variable: every user of a node can read "
                                         "command-line arguments"
                                       : "a secret's name may contain at most 63 letters, digits, hyphens, underscores "
                                         "and dots");
        return MEMORIES_INVALID;
    }
    int failed = has_bare_reference(text) &&
                 notes_warn(blueprint->notes, path,
                            "`secret:` in the middle of a text is not expanded; to insert the secret's value, write "
                            "%{secret:NAME} in a variable or a file, and %{secret:NAME:url} in a URL");
    const char *key = text_after(path, "config.workload.");
    if (key && !text_begins_with(key, "backup.") && !text_begins_with(key, "health.") && has_placeholder_in_word(text))
        failed |= notes_warn(blueprint->notes, path,
                             "this value has a placeholder inside a word: %a, %c, %d, %l, %n, %p and %r expand to an "
                             "address, a path or a name even inside a word; write %% for a literal percent sign");
    return failed ? error_no_memory(error) : 0;
}

static int check_value(struct blueprint *blueprint, json_object *value, struct buffer *path, bool takes_secrets,
                       memories_error **error)
{
    if (path->failed)
        return error_no_memory(error);
    if (text_equals(path->data, "config." MAINTENANCE_KEY)) /* nothing is expanded in the page */
        return 0;
    if (json_object_is_type(value, json_type_string))
        return check_text(blueprint, json_object_get_string(value), path->data, takes_secrets, error);
    size_t length = path->length;
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(value); i++) {
        buffer_printf(path, "[%zu]", i);
        failed = check_value(blueprint, json_at(value, i), path, takes_secrets, error);
        buffer_truncate(path, length);
    }
    static const char *const keys[] = { "environment", "env", "content", NULL };
    const char *last = strrchr(path->data, '.');
    bool has_users_keys = text_equals(last, ".services") || text_equals(last, ".jobs");
    json_each_member(json_object_is_type(value, json_type_object) ? value : NULL, key, member) {
        bool takes = takes_secrets || (!has_users_keys && text_is_listed(key, keys));
        buffer_printf(path, ".%s", key);
        if (!failed)
            failed = check_value(blueprint, member, path, takes, error);
        buffer_truncate(path, length);
    }
    return failed;
}

int text_check(const memories_config *config, struct blueprint *blueprint, memories_error **error)
{
    AUTO_BUFFER struct buffer path = { 0 };
    buffer_add(&path, "config");
    size_t first = json_count(blueprint->notes);
    int failed = check_value(blueprint, config->config, &path, false, error);
    for (size_t i = first; !failed && i < json_count(blueprint->notes); i++) {
        json_object *note = json_at(blueprint->notes, i);
        AUTO_FREE char *location = config_location(config, json_get_string(note, "where"));
        if (location && json_set_string(note, "location", location))
            failed = error_no_memory(error);
    }
    config_locate(config, failed && error ? *error : NULL);
    return failed;
}
