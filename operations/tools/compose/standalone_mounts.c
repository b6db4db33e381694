/* standalone_mounts.c - the files and volumes of a standalone's service, see standalone.h */
#include <string.h>

#include "operations/tools/compose/standalone.h"

#define VOLUMES_MAX 100
#define VOLUME_LENGTH_MAX 1000

/* source and path are escaped. */
static bool add_entry(struct import_service *service, const char *key, const char *source, const char *path,
                      bool is_read_only)
{
    struct import *import = service->import;
    const char *entry = import_format(import, "%s:%s%s", source, path, is_read_only ? ":ro" : "");
    json_object *volumes = json_get(service->to, "volumes");
    if (json_has_string(volumes, entry))
        return true;

    if (strchr(path, ':') || strstr(entry, "/..") || strlen(entry) > VOLUME_LENGTH_MAX) {
        import_note_wrong(import, key, "a short mount path without a colon or \"/..\"");
        return false;
    }
    if (json_count(volumes) >= VOLUMES_MAX) {
        import_note(import, key, "mount a directory instead of several files",
                    "not imported: a service can have at most %d volumes", VOLUMES_MAX);
        return false;
    }

    import_check(import, json_add_string(json_ensure_array(service->to, "volumes"), entry));
    return true;
}

void standalone_add_volume(struct import_service *service, const char *key, const char *name, const char *path,
                           bool is_read_only)
{
    add_entry(service, key, name, standalone_escape(service->import, path), is_read_only);
}

/* A directory is mounted as a whole, so that it hides what the image has there, as it does in Compose. */
json_object *standalone_add_file(struct import_service *service, const struct import_file *file)
{
    struct import *import = service->import;
    const char *root = import_format(import, "%%c/files/%s", json_get_string_or(service->to, "name", ""));
    const char *mounted = standalone_escape(import, file->directory ? file->directory : file->path);
    if (!add_entry(service, file->key, import_format(import, "%s%s", root, mounted), mounted, false))
        return NULL;

    json_object *entry = import_append(import, service->to, "files");
    import_check(import, json_set_format(entry, "path", "%s%s", root, standalone_escape(import, file->path)) ||
                             json_set_string(entry, file->member, file->value));
    return entry;
}

/* No user of a container owns a shipped file, so a narrower mode would make it unreadable. */
void standalone_carry_permissions(struct import *import, const char *key, json_object *entry, json_object *file)
{
    static const char *const names[] = { "uid", "gid", "mode" };
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        if (import_take(import, entry, names[i]))
            import_note(import, import_format(import, "%s.%s", key, names[i]),
                        "if the program requires a specific owner or mode, make the service's `entrypoint` copy the "
                        "file and set the owner or mode of the copy",
                        "not imported: all users of the container can read the file, and none can change it");
}
