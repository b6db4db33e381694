/* address.c - where in a cloud's object storage, see address.h */
#include "plugins/common/cloud/bucket/address.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/url.h"

#define LETTERS_AND_DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define NAME_CHARACTERS LETTERS_AND_DIGITS "._-"

/* HTTP clients and proxies resolve "." and "..", and some services merge slashes. */
static bool is_path(const char *path)
{
    for (const char *at = path; *at; at++)
        if ((unsigned char)*at < ' ' || *at == '\x7f' || *at == '#')
            return false;
    return !strstr(path, "//") && !strstr(path, "/./") && !strstr(path, "/../");
}

static bool take_options(struct bucket_address *address, char *query, const char *const *options, int *failed)
{
    for (char *value; (value = strsep(&query, "&"));) {
        const char *name = strsep(&value, "=");
        if (!text_is_listed(name, options) || !value || !*value || json_get(address->options, name))
            return false;
        *failed |= json_set_string(address->options, name, value);
    }
    return true;
}

/* Programs that build addresses escape these two characters of a URL. */
static void unescape(char *text)
{
    for (const char *from = text; *from; text++) {
        bool is_colon = !strncasecmp(from, "%3a", 3), is_slash = !strncasecmp(from, "%2f", 3);
        *text = is_colon ? ':' : is_slash ? '/' : *from;
        from += is_colon || is_slash ? 3 : 1;
    }
    *text = '\0';
}

/* A host alone means https. false: it is not the URL of a service. */
static bool settle_endpoint(struct bucket_address *address, struct memories_call *call, int *failed)
{
    char *given = plugin_copy(call, json_get_string(address->options, BUCKET_ENDPOINT));
    if (!given)
        return true;
    unescape(given);
    char *url = plugin_format(call, "%s%s", strstr(given, "://") ? "" : "https://", given);
    if (!url || !url_read(url).length || strpbrk(url, "?#@ "))
        return !url;
    for (size_t length = strlen(url); url[length - 1] == '/';)
        url[--length] = '\0';
    *failed |= json_set_string(address->options, BUCKET_ENDPOINT, url);
    return true;
}

/* The address is not repeated: a wrong one may hold a password or a signature. */
static int32_t refuse(struct memories_call *call, const char *scheme, const char *const *options, const char *why)
{
    struct buffer hint = plugin_buffer(call);
    buffer_printf(&hint, "write the address as %s://BUCKET/PATH", scheme);
    for (size_t i = 0; options && options[i]; i++)
        buffer_printf(&hint, "[%c%s=%s]", i ? '&' : '?', options[i],
                      text_equals(options[i], BUCKET_ENDPOINT) ? "https://HOST" : "NAME");
    return plugin_fail(call, MEMORIES_INVALID, NULL, buffer_text(&hint), "the %s:// address %s", scheme, why);
}

int32_t bucket_address_parse(struct bucket_address *address, struct memories_call *call, const char *text,
                             const char *scheme, const char *const *options)
{
    *address = (struct bucket_address){ .options = json_object_new_object() };
    const char *name = text_after(text_after(text, scheme), "://");
    size_t name_length = name ? strcspn(name, "/?") : 0;
    if (!name_length || !strchr(LETTERS_AND_DIGITS, *name) || strspn(name, NAME_CHARACTERS) != name_length)
        return refuse(call, scheme, options, "does not begin with the name of a bucket");

    const char *rest = name + name_length, *query = strchr(rest, '?');
    size_t length = strcspn(rest, "?");
    while (length && rest[length - 1] == '/')
        length--;
    const char *path = plugin_format(call, "%.*s/", (int)length, rest);
    if (!path)
        return plugin_no_memory(call);
    if (!is_path(path))
        return refuse(call, scheme, options, "has \"//\", \".\", \"..\", \"#\" or a control character in its path");

    int failed = 0;
    if (query && !take_options(address, plugin_copy(call, query + 1), options, &failed))
        return refuse(call, scheme, options, "has an unknown, empty or repeated option");
    if (!settle_endpoint(address, call, &failed))
        return refuse(call, scheme, options, "has an endpoint that is not an http or https URL");
    address->name = strndup(name, name_length);
    address->prefix = strdup(path + 1);
    return failed || plugin_lacks_memory() || !address->name || !address->prefix ? plugin_no_memory(call) : MEMORIES_OK;
}

void bucket_address_clear(struct bucket_address *address)
{
    free(STEAL(address->name));
    free(STEAL(address->prefix));
    json_object_put(STEAL(address->options));
}

int32_t bucket_address_require_https(const struct bucket_address *address, struct memories_call *call)
{
    const char *url = json_get_string(address->options, BUCKET_ENDPOINT);
    if (!url || url_read(url).is_https || url_is_loopback(url))
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_INVALID, NULL, "use an https:// endpoint",
                       "the endpoint %s would receive the credentials unencrypted", url);
}

const char *bucket_name_of_key(const struct bucket_address *address, const char *key)
{
    const char *name = text_after(key, address->prefix);
    for (const char *part = name; part && *part != '.';) {
        size_t length = strspn(part, NAME_CHARACTERS);
        if (length && !part[length])
            return name;
        part = length && part[length] == '/' ? part + length + 1 : NULL;
    }
    return NULL;
}
