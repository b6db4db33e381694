/* inheritance.c - copies what clients know a deployment by to its successor, see pki.h */
#include <errno.h>
#include <openssl/crypto.h>

#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/pki/secrets.h"
#include "operations/pki/sites.h"
#include "operations/pki/tokens.h"

#define FILE_BYTES_MAX (1 << 20)

static int copy_file(const struct secrets *heir, const struct secrets *owner, const char *name, memories_error **error)
{
    AUTO_FREE char *from = secrets_path(owner, name), *to = secrets_path(heir, name);
    if (!from || !to)
        return error_no_memory(error);
    if (!secrets_have_file(owner, name))
        return 0;

    size_t bytes;
    AUTO_FREE char *text = file_read(from, FILE_BYTES_MAX, &bytes, error);
    if (!text)
        return MEMORIES_FAILED;

    int failed = file_put(to, text, true, error);
    OPENSSL_cleanse(text, bytes);
    return failed;
}

static int copy_directory(const struct secrets *heir, const struct secrets *owner, const char *directory,
                          memories_error **error)
{
    AUTO_FREE char *path = secrets_path(owner, directory);
    if (!path)
        return error_no_memory(error);

    AUTO_JSON json_object *names = directory_names(path);
    if (!names)
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't read %s", path);

    int failed = 0;
    json_each_string_while(names, name, !failed) {
        AUTO_FREE char *file = text_format("%s/%s", directory, name);
        failed = file ? copy_file(heir, owner, file, error) : error_no_memory(error);
    }
    return failed;
}

int secrets_inherit(struct secrets *heir, const struct secrets *owner, memories_error **error)
{
    static const char *const files[] = { "ca.key", "ca.crt", "client.key", "client.crt", DIGESTS_FILE };
    int failed = FIRST_FAILURE(copy_directory(heir, owner, TOKENS_DIRECTORY, error),
                               copy_directory(heir, owner, SITES_DIRECTORY, error));
    for (size_t i = 0; !failed && i < ARRAY_COUNT(files); i++)
        failed = copy_file(heir, owner, files[i], error);

    secrets_forget(heir);
    return failed;
}

/* A gateway keeps the key without its last newline. */
static json_object *find_chain(json_object *records, const char *key)
{
    json_each(records, stored) {
        const char *own = json_get_string(stored, "key");
        if (own && text_equals(text_after(key, own), "\n") && json_get(stored, "chain") &&
            json_get(stored, "directory"))
            return stored;
    }
    return NULL;
}

int secrets_inherit_chain(struct secrets *heir, const char *id, json_object *records, memories_error **error)
{
    AUTO_FREE char *key = text_format(SITES_KEY_FORMAT, id), *reference = text_format(SITES_REQUEST_FORMAT, id);
    if (!key || !reference)
        return error_no_memory(error);

    json_object *stored = find_chain(records, secrets_get(heir, key, NULL, NULL));
    const char *request = stored ? secrets_get(heir, reference, NULL, NULL) : NULL;
    if (!request)
        return MEMORIES_NOT_FOUND;

    AUTO_FREE char *path = secrets_path_of(heir, reference);
    AUTO_FREE char *text =
        text_format("%s" SITES_INHERITED "%s\n%s", request, json_get_string_or(stored, "directory", ""),
                    json_get_string_or(stored, "chain", ""));
    int failed = text ? file_put(path, text, true, error) : error_no_memory(error);
    secrets_forget(heir);
    return failed;
}
