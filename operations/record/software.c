/* software.c - the versions that designed a deployment, see software.h */
#include "operations/record/software.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/json.h"
#include "core/base/crypto.h"
#include "core/base/file.h"
#include "core/loader/name.h"
#include "operations/record/pending.h"

#define PLUGIN_BYTES_MAX (256u << 20)
#define HASH_DIGITS_MIN 7 /* of a commit hash, which may have no letter */

/* A built-in plugin has no file, and a program may be executable without being readable. Those get no digest. */
static int add_digest(json_object *entry, const char *path)
{
    size_t count;
    AUTO_FREE char *bytes = path && *path == '/' ? file_read(path, PLUGIN_BYTES_MAX, &count, NULL) : NULL;
    if (!bytes)
        return 0;

    char digest[65];
    if (!sha256_hex(bytes, count, digest, sizeof digest))
        return MEMORIES_NO_MEMORY;
    return json_set_format(entry, "digest", "sha256:%s", digest);
}

static json_object *describe_plugin(const struct plugin *plugin)
{
    AUTO_JSON json_object *entry =
        json_build(JSON_TEXT("name", plugin->name), JSON_TEXT("version", plugin->version),
                   JSON_TEXT("path", plugin->path), JSON_OPTIONAL_TEXT("homepage", plugin->homepage));
    return add_digest(entry, plugin->path) ? NULL : STEAL(entry);
}

static json_object *describe(const struct plugin *topology, const struct plugin *provider)
{
    return json_build(JSON_TEXT("memories", PACKAGE_VERSION), JSON_NEW("topology", describe_plugin(topology)),
                      JSON_NEW("provider", describe_plugin(provider)));
}

int software_put(json_object *changes, json_object *record, const struct plugin *topology,
                 const struct plugin *provider)
{
    json_object *software = describe(topology, provider);
    return software ? pending_put(changes, record, PENDING_SOFTWARE, software) : MEMORIES_NO_MEMORY;
}

json_object *software_plugin(json_object *record, uint32_t kind)
{
    return json_get_object(pending_get(record, PENDING_SOFTWARE), plugin_kind_name(kind));
}

const char *software_release(json_object *record)
{
    return json_get_string(pending_get(record, PENDING_SOFTWARE), "memories");
}

int software_put_plugin_versions(json_object *document, const char *key, json_object *record)
{
    const char *topology = json_get_string(software_plugin(record, MEMORIES_PLUGIN_TOPOLOGY), "version");
    const char *provider = json_get_string(software_plugin(record, MEMORIES_PLUGIN_PROVIDER), "version");
    if (!topology || !provider)
        return 0;
    return json_fill(document, JSON_OBJECT(key, JSON_TEXT("topology", topology), JSON_TEXT("provider", provider)));
}

bool software_has_plugin(json_object *record, const struct plugin *plugin)
{
    json_object *recorded = software_plugin(record, plugin->kind);
    if (!json_says(recorded, "version", plugin->version))
        return false;

    AUTO_JSON json_object *installed = describe_plugin(plugin);
    return installed && json_equal(json_get(recorded, "digest"), json_get(installed, "digest"));
}

bool software_is_recorded(json_object *record, const struct plugin *topology, const struct plugin *provider)
{
    /* The digest of a program does not cover the modules that it imports. */
    if (plugin_is_program(topology->path) || plugin_is_program(provider->path))
        return false;

    return text_equals(software_release(record), PACKAGE_VERSION) && software_has_plugin(record, topology) &&
           software_has_plugin(record, provider);
}

/* ---- The order of versions ---- */

/* The version without a leading "v"; NULL if it is not a version number. */
static const char *number_of(const char *version)
{
    if (!version)
        return NULL;
    version += *version == 'v';
    size_t digits = strspn(version, "0123456789");
    if (digits >= HASH_DIGITS_MIN && !version[digits])
        return NULL;
    return digits && strchr(".-+", version[digits]) ? version : NULL;
}

/* Reads one component and moves behind its dot. A missing component is 0. */
static unsigned long long next_component(const char **at)
{
    if (!isdigit((unsigned char)**at))
        return 0;

    char *end;
    unsigned long long component = strtoull(*at, &end, 10);
    *at = end + (*end == '.');
    return component;
}

bool software_is_older(const char *version, const char *other)
{
    version = number_of(version);
    other = number_of(other);
    if (!version || !other)
        return false;

    while (isdigit((unsigned char)*version) || isdigit((unsigned char)*other)) {
        unsigned long long mine = next_component(&version), theirs = next_component(&other);
        if (mine != theirs)
            return mine < theirs;
    }

    /* A "-" begins a pre-release, and a "+" what has no order. */
    if (*version != '-' || *other != '-')
        return *version == '-';

    AUTO_FREE char *my_label = strndup(version, strcspn(version, "+"));
    AUTO_FREE char *their_label = strndup(other, strcspn(other, "+"));
    return my_label && their_label && strverscmp(my_label, their_label) < 0;
}
