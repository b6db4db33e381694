/* care_keys.c - the keys of a configuration that only the agent acts on, see care_keys.h */
#include "operations/config/care_keys.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/path.h"
#include "common/product/names.h"
#include "core/base/error.h"
#include "core/base/json.h"

#define KEEP_DIGITS_MAX 3 /* before w, mo or y, as in operations/schemas/config.json */

static const char *const keys[] = { "healing", "backup", "notify", "protect" };

/* ---- Whose they are ---- */

static bool has_property(json_object *description, const char *key)
{
    return json_get(json_get(json_get(description, "schema"), "properties"), key);
}

bool config_key_is_taken(const char *key, json_object *topology, json_object *provider)
{
    return has_property(topology, key) || has_property(provider, key);
}

static bool is_care_key(const char *key, json_object *topology, json_object *provider)
{
    return text_is_among(key, keys, ARRAY_COUNT(keys)) && !config_key_is_taken(key, topology, provider);
}

void care_keys_give_way(json_object *properties, json_object *topology, json_object *provider)
{
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (!is_care_key(keys[i], topology, provider))
            json_object_object_del(properties, keys[i]);
}

static json_object *part_of(json_object *config, bool is_care, json_object *topology, json_object *provider)
{
    AUTO_JSON json_object *part = json_object_new_object();
    json_each_member(config, key, value) {
        if (is_care_key(key, topology, provider) == is_care && json_set(part, key, json_ref(value)))
            return NULL;
    }
    return STEAL(part);
}

json_object *care_keys_of(json_object *config, json_object *topology, json_object *provider)
{
    return part_of(config, true, topology, provider);
}

json_object *care_keys_without(json_object *config, json_object *topology, json_object *provider)
{
    return part_of(config, false, topology, provider);
}

/* ---- Paths ---- */

/* base: without links, so that ".." at the beginning of `path` can be taken off it. The result then stays right when
 * that directory is removed. New string. */
static char *join(const char *base, const char *path)
{
    const char *end = base + strlen(base);
    for (size_t dots; (dots = strspn(path, ".")) && dots <= 2 && strchr("/", path[dots]);) {
        if (dots == 2 && end > base)
            end = memrchr(base, '/', (size_t)(end - base));
        path += dots + strspn(path + dots, "/");
    }
    end -= end > base && end[-1] == '/'; /* the root */
    return text_format("%.*s%s%s", (int)(end - base), base, *path || end == base ? "/" : "", path);
}

static int refuse_path(const memories_config *config, const char *where, const char *why, const char *hint,
                       memories_error **error)
{
    memories_error *problem = NULL;
    error_with_hint(&problem, MEMORIES_INVALID, hint, "%s", why);
    error_where(&problem, "%s", where);
    config_locate(config, problem);
    return error_move(error, problem);
}

/* Only what stands in a file has a line. */
static int make_absolute(const memories_config *config, json_object *value, const char *where, memories_error **error)
{
    const char *path = json_object_is_type(value, json_type_string) ? json_object_get_string(value) : "";
    if (path_is_address(path))
        return refuse_path(config, where, "expected a path on this machine, but this value looks like a URL",
                           "backup.to also accepts a URL, such as ssh://HOST/PATH or s3://BUCKET/PATH; if you mean a "
                           "local path, put ./ before it",
                           error);
    if (!*path || *path == '/')
        return 0;
    if (*path == '~')
        return refuse_path(config, where, "the path begins with ~, which only a shell expands",
                           "write the absolute path, such as /home/NAME/backups", error);
    AUTO_FREE char *base = config->directory && config_line(value) ? strdup(config->directory) : realpath(".", NULL);
    if (!base)
        return error_set_errno(error, errno, "can't find the directory that %s is relative to", where);
    AUTO_FREE char *whole = join(base, path);
    return whole && json_object_set_string(value, whole) ? 0 : error_no_memory(error);
}

static int name_secrets(json_object *archive)
{
    const char *to = json_get_string(archive, "to");
    bool has_role = json_get(archive, "role");
    bool needs_keys = to && path_is_url(to) && !text_after(to, "file:") && !has_role;

    /* A recorded configuration has the name that was filled in before it got the role. */
    if (has_role && json_says(archive, "keys", "secret:" ARCHIVE_KEYS_SECRET))
        json_object_object_del(archive, "keys");

    return (to && !json_get(archive, "passphrase") &&
            json_set_string(archive, "passphrase", "secret:" ARCHIVE_PASSPHRASE_SECRET)) ||
           (needs_keys && !json_get(archive, "keys") &&
            json_set_string(archive, "keys", "secret:" ARCHIVE_KEYS_SECRET));
}

/* Releases up to 1.1 would read a stored "6mo" as minutes and "1y" as seconds, and delete the past. A month and a year
 * have their greatest length, so that nothing expires early. */
static int convert_keep_to_days(json_object *archive)
{
    static const struct {
        const char *name;
        long days;
    } units[] = { { "w", 7 }, { "mo", 31 }, { "y", 366 } };

    const char *keep = json_get_string_or(archive, "keep", "");
    size_t digits = strspn(keep, "0123456789");
    if (!digits || digits > KEEP_DIGITS_MAX || *keep == '0')
        return 0;

    for (size_t i = 0; i < ARRAY_COUNT(units); i++)
        if (text_equals(keep + digits, units[i].name))
            return json_set_format(archive, "keep", "%ldd", strtol(keep, NULL, 10) * units[i].days);
    return 0;
}

int care_keys_settle(const memories_config *config, json_object *topology, json_object *provider,
                     memories_error **error)
{
    json_object *backup = is_care_key("backup", topology, provider) ? json_get(config->config, "backup") : NULL;
    json_object *archive = json_get(backup, "archive");
    if (name_secrets(archive) || convert_keep_to_days(archive))
        return error_no_memory(error);
    json_object *program = json_at(json_get(backup, "copy"), 0);
    const char *to = json_get_string(backup, "to");
    int failed = to && path_is_url(to) ? 0 : make_absolute(config, json_get(backup, "to"), "config.backup.to", error);
    bool is_path = json_object_is_type(program, json_type_string) &&
                   strchr(json_object_get_string(program), '/'); /* others are looked for in PATH */
    return failed || !is_path ? failed : make_absolute(config, program, "config.backup.copy[0]", error);
}
