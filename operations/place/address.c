/* address.c - the syntax of a place's address, and of the names below it, see place.h */
#include "operations/place/place.h"

#include <errno.h>
#include <limits.h>
#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"

#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz"
#define NAME_CHARACTERS LOWER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
#define NAME_BYTES_MAX 1024
#define FORMS_HINT \
    "write s3://BUCKET/PATH, gs://BUCKET/PATH, azblob://CONTAINER/PATH, ssh://HOST/PATH or a directory's /PATH"

/* What follows the valid parts that have a slash behind them. */
static const char *skip_folders(const char *name)
{
    for (size_t length; *name != '.' && (length = strspn(name, NAME_CHARACTERS)) && name[length] == '/';)
        name += length + 1;
    return name;
}

bool place_is_name(const char *name)
{
    const char *last = skip_folders(name);
    return *last && *last != '.' && !last[strspn(last, NAME_CHARACTERS)] && strlen(name) <= NAME_BYTES_MAX;
}

bool place_is_folder(const char *folder)
{
    return !*skip_folders(folder);
}

static int refuse(const char *fault, const char *hint, memories_error **error)
{
    return error_with_hint(error, MEMORIES_INVALID, hint, "the address of the bucket or directory %s", fault);
}

/* Adds each part but "." with one slash before it. Returns whether one of them is "..". */
static bool add_path(struct buffer *normal, const char *path, const char *end)
{
    bool goes_up = false;
    while (path < end) {
        const char *slash = memchr(path, '/', (size_t)(end - path));
        int length = (int)((slash ? slash : end) - path);
        if (length > 1 || (length && *path != '.'))
            buffer_printf(normal, "/%.*s", length, path);
        goes_up |= length == 2 && !strncmp(path, "..", 2);
        path += length + 1;
    }
    return goes_up;
}

static int add_directory(struct buffer *normal, const char *path, memories_error **error)
{
    if (*path != '/') {
        AUTO_FREE char *here = getcwd(NULL, 0);
        if (!here)
            return error_set_errno(error, errno, "can't find the working directory");
        add_path(normal, here, strchr(here, '\0'));
    }
    add_path(normal, path, strchr(path, '\0'));
    return normal->length || normal->failed ? 0 : refuse("is the root directory", "specify a subdirectory", error);
}

/* A password before the host, which may have slashes of its own, or before that of an endpoint; or a parameter
 * with the name of a secret. */
static bool holds_secret(const char *authority, const char *query)
{
    static const char *const words[] = { "sig=", "signature=", "token=", "key=", "secret=", "password=" };
    const char *colon = authority + strcspn(authority, ":/[");
    bool found = *colon == ':' && strchr(colon, '@');
    const char *endpoint = strstr(query, "endpoint=");
    size_t length = endpoint ? strcspn(endpoint, "&") : 0;
    found |= endpoint && (memchr(endpoint, '@', length) || memmem(endpoint, length, "%40", 3));
    for (size_t i = 0; i < ARRAY_COUNT(words); i++)
        found |= strcasestr(query, words[i]) != NULL;
    return found;
}

static int add_url(struct buffer *normal, const char *url, memories_error **error)
{
    const char *authority = text_after(url + strspn(url, LOWER_CASE "0123456789+.-"), "://");
    if (!authority || !strspn(url, LOWER_CASE) || text_begins_with(url, "file:"))
        return refuse("is neither a URL nor an absolute path", FORMS_HINT, error);
    const char *path = authority + strcspn(authority, "/?"), *query = strchrnul(path, '?');
    if (holds_secret(authority, query))
        return refuse("contains a password or a token",
                      "remove the credentials from the address, because addresses are stored and displayed; the "
                      "provider finds its credentials in the same way as for a deployment",
                      error);
    if (path == authority)
        return refuse("has no bucket or host", FORMS_HINT, error);
    buffer_add_bytes(normal, url, (size_t)(path - url));
    if (add_path(normal, path, query))
        return refuse("has \"..\" in its path", "write the path without \"..\"", error);
    buffer_add(normal, query);
    return 0;
}

static int add_address(struct buffer *normal, const char *address, memories_error **error)
{
    if (strlen(address) >= PATH_MAX)
        return refuse("is too long", FORMS_HINT, error);
    for (const char *at = address; *at; at++)
        if ((unsigned char)*at < ' ' || *at == '\x7f')
            return refuse("contains a line break or another control character", FORMS_HINT, error);
    if (text_begins_with(address, "file:///"))
        return add_directory(normal, text_after(address, "file://"), error);
    if (*address == '/' || text_begins_with(address, "./") || text_begins_with(address, "../"))
        return add_directory(normal, address, error);
    return add_url(normal, address, error);
}

char *place_normal_address(const char *address, memories_error **error)
{
    AUTO_BUFFER struct buffer normal = { 0 };
    if (add_address(&normal, address ? address : "", error))
        return NULL;
    return normal.failed ? error_null(error) : buffer_take(&normal);
}
