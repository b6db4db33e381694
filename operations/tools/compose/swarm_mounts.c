/* swarm_mounts.c - the files, secrets and volumes of a swarm's service, see swarm.h */
#include <stdlib.h>
#include <string.h>

#include "core/base/secret.h"
#include "operations/tools/compose/swarm.h"

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-"
#define SECRET_NAME_LENGTH_MAX 255
#define FILE_BYTES_MAX (500 * 1024 - 1) /* Docker's limit */

bool swarm_takes_size(struct import *import, const char *key, const char *what, long long bytes)
{
    if (bytes >= 1 && bytes <= FILE_BYTES_MAX)
        return true;

    import_note(import, key, "put the file into the image",
                "%s is not imported: it has %lld bytes, and Docker only accepts sizes from 1 to %d bytes", what, bytes,
                FILE_BYTES_MAX);
    return false;
}

json_object *swarm_add_file(struct import_service *service, const struct import_file *file)
{
    struct import *import = service->import;
    const char *name = strcmp(file->member, "content") ? NULL : text_after(file->path, SECRETS_DIRECTORY);
    bool is_secret = name && !name[strspn(name, NAME_CHARACTERS)] && strlen(name) <= SECRET_NAME_LENGTH_MAX &&
                     secret_name(file->value);

    json_object *entry = import_append(import, service->to, is_secret ? "secrets" : "files");
    import_check(import, json_set_string(entry, is_secret ? "name" : "path", is_secret ? name : file->path) ||
                             json_set_string(entry, file->member, file->value));
    return entry;
}

void swarm_add_volume(struct import_service *service, const char *key, const char *name, const char *path,
                      bool is_read_only)
{
    struct import *import = service->import;
    json_object *volume = import_append(import, service->to, "volumes");
    import_check(import, json_set_string(volume, "name", name) || json_set_string(volume, "path", path));
    if (is_read_only)
        import_note(import, key, "remove the volume if the service must not write to it",
                    "the volume is mounted writable, not read-only");
}

void swarm_carry_permissions(struct import *import, const char *key, json_object *entry, json_object *file)
{
    static const char *const owners[] = { "uid", "gid" };
    for (size_t i = 0; i < ARRAY_COUNT(owners); i++) {
        const char *text = import_take_text(import, entry, owners[i]);
        int64_t number;
        if (compose_read_integer(text, INT32_MAX, &number))
            import_check(import, json_set_int(file, owners[i], number));
        else if (text)
            import_note_wrong(import, import_format(import, "%s.%s", key, owners[i]), "a number");
    }
    const char *text = import_take_text(import, entry, "mode");
    if (!text)
        return;
    char *end;
    long mode = strtol(text + (strncmp(text, "0o", 2) ? 0 : 2), &end, *text == '0' ? 8 : 10);
    if (*text && !*end && mode >= 0 && mode <= 0777)
        import_check(import, json_set_string(file, "mode", import_format(import, "%04lo", (unsigned long)mode)));
    else
        import_note_wrong(import, import_format(import, "%s.mode", key), "permissions such as 0440");
}
