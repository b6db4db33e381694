/* standalone_references.c - finds the services that name another one as a host, see standalone.h */
#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json_walk.h"
#include "core/base/file.h"
#include "operations/tools/compose/standalone.h"

/* A larger file is not taken for settings. */
#define FILE_BYTES_MAX (64 * 1024)

/* ---- In a text ---- */

static bool is_in_word(char character)
{
    return isalnum((unsigned char)character) || (character && strchr("._-", character));
}

/* Not a part of a longer word or of a path, and not the user in a URL. */
static bool is_host_at(const char *text, const char *at, size_t length)
{
    const char *after = at + length;
    if (is_in_word(*after) || (at > text && is_in_word(at[-1])))
        return false;
    if (at == text || at[-1] != '/')
        return true;

    bool is_in_url = at - 1 > text && at[-2] == '/';
    return is_in_url && after[strcspn(after, "@/ \n")] != '@';
}

static bool names_host(const char *text, const char *host)
{
    for (const char *at = text; *host && (at = strstr(at, host)); at++)
        if (is_host_at(text, at, strlen(host)))
            return true;
    return false;
}

/* ---- In a service ---- */

/* A database and its user are often named like the application. */
static bool may_have_host(const char *variable)
{
    const char *separator = strrchr(variable, '_');
    return !passwords_is_name(variable) &&
           !compose_is_among(separator ? separator + 1 : variable, "user username db database dbname name");
}

static int text_names_host(json_object *text, void *host)
{
    return names_host(json_object_get_string(text), host);
}

static bool member_names_host(json_object *mapping, const char *key, const char *host)
{
    json_object *value = json_get(mapping, key);
    return value && json_each_text(value, NULL, text_names_host, (void *)host);
}

static bool file_names_host(struct import *import, json_object *file, const char *host)
{
    const char *source = json_get_string(file, "source");
    if (!source)
        return member_names_host(file, "content", host);

    size_t bytes;
    AUTO_FREE char *text = file_read(import_locate(import, source), FILE_BYTES_MAX, &bytes, NULL);
    return text && names_host(text, host);
}

static bool uses_host(const struct import_service *service, const char *host)
{
    json_each_member(json_get(service->to, "environment"), name, value) {
        if (may_have_host(name) && names_host(json_object_get_string(value), host))
            return true;
    }
    json_each(json_get(service->to, "files"), file)
        if (file_names_host(service->import, file, host))
            return true;

    return member_names_host(service->to, "command", host) || member_names_host(service->to, "arguments", host) ||
           member_names_host(json_get(service->to, "build"), "environment", host) ||
           member_names_host(service->from, "links", host);
}

/* The name may be built into the image of a service that waits for this one. A worker only waits for its migrations. */
static bool may_have_built_in(const struct import_service *client, const struct import_service *service)
{
    return json_get(json_get(client->to, "awaits"), service->name) && !standalone_have_same_image(client, service);
}

const struct import_service *standalone_find_client(const struct import_workload *workload,
                                                    const struct import_service *service)
{
    for (size_t i = 0; i < workload->count; i++) {
        const struct import_service *other = &workload->services[i];
        if (other != service && (may_have_built_in(other, service) || uses_host(other, service->name)))
            return other;
    }
    return NULL;
}

/* ---- Other names of a service ---- */

static void note_alias(const struct import_workload *workload, const struct import_service *service, const char *alias)
{
    struct import *import = workload->import;
    const char *name = json_get_string_or(service->to, "name", "");
    if (!alias || !strcmp(alias, name))
        return;

    for (size_t i = 0; i < workload->count; i++) {
        const struct import_service *other = &workload->services[i];
        if (other != service && uses_host(other, alias))
            import_note(import, other->key, import_format(import, "use %s instead", name),
                        "the value seems to use the host name %s, which will not resolve", alias);
    }
}

void standalone_note_aliases(const struct import_workload *workload)
{
    for (size_t i = 0; i < workload->count; i++) {
        const struct import_service *service = &workload->services[i];
        const char *container = json_get_string(service->from, "container_name");
        const char *host = json_get_string(service->from, "hostname");
        note_alias(workload, service, container);
        if (!text_equals(host, container))
            note_alias(workload, service, host);

        json_each_member(json_get(service->from, "networks"), name, network) {
            json_each(json_get_array(network, "aliases"), alias)
                note_alias(workload, service, compose_text(alias));
        }
    }
}
