/* mounts.c - `volumes`, `configs` and `secrets` of a service, see compose.h */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/entries.h"
#include "common/base/fnv.h"
#include "common/base/utf8.h"
#include "operations/tools/compose/compose.h"

/* A directory with more entries, or with a Dockerfile, is taken for a program or its data, and not for its settings. */
#define DIRECTORY_ENTRIES_MAX 20

struct mount {
    struct import_service *service;
    json_object *targets; /* {path: true} of the service's mounts */
    const char *key;
    const char *below; /* for a file of a mounted directory: its path in there, with a slash first; otherwise NULL */
};

/* The path without empty parts and `.`; NULL, with a note, if nothing can be mounted there. */
static const char *claim(const struct mount *mount, const char *path)
{
    struct import *import = mount->service->import;
    struct buffer text = { 0 };
    bool is_good = compose_is_absolute(path);
    for (size_t length; is_good && *path; path += length) {
        path += strspn(path, "/");
        length = strcspn(path, "/");
        is_good = length != 2 || strncmp(path, "..", 2) != 0;
        if (length > (*path == '.'))
            buffer_printf(&text, "/%.*s", (int)length, path);
    }
    const char *target = import_finish(import, &text);
    if (!is_good || !*target) {
        import_note_wrong(import, mount->key, "an absolute path in the container");
        return NULL;
    }
    if (json_get(mount->targets, target)) {
        import_note(import, mount->key, "if both mounts are needed, give each its own path",
                    "not imported: something else is mounted at %s", target);
        return NULL;
    }
    import_check(import, json_set_bool(mount->targets, target, true));
    return target;
}

/* ---- Files ---- */

/* Returns the entry; NULL with a note. */
static json_object *add_file(const struct mount *mount, const char *path, const char *member, const char *value)
{
    struct import *import = mount->service->import;
    const char *target = claim(mount, path);
    if (!target || !import_spend(import, mount->key, strlen(value)))
        return NULL;

    struct import_file file = { .key = mount->key, .path = target, .member = member, .value = value };
    if (mount->below && strlen(target) > strlen(mount->below))
        file.directory = import_format(import, "%.*s", (int)(strlen(target) - strlen(mount->below)), target);
    return import->target->add_file(mount->service, &file);
}

static bool fits(const struct mount *mount, const char *what, long long bytes)
{
    struct import *import = mount->service->import;
    return !import->target->takes_size || import->target->takes_size(import, mount->key, what, bytes);
}

static bool is_private(const char *source)
{
    const char *dot = strrchr(source, '.');
    return compose_is_among(dot, ".key .env") || (dot && dot - source >= 3 && !strcmp(dot - 3, "key.pem"));
}

static json_object *add_source(const struct mount *mount, const char *source, const char *target)
{
    struct import *import = mount->service->import;
    struct stat status;
    if (stat(import_locate(import, source), &status) != 0 || !S_ISREG(status.st_mode)) {
        import_note(import, mount->key, "create the file and import again", "not imported: there is no file %s",
                    source);
        return NULL;
    }
    if (!fits(mount, source, status.st_size))
        return NULL;
    const char *slash = strrchr(source, '/');
    if (is_private(source))
        return add_file(mount, target, "content", passwords_refer(import, mount->key, slash ? slash : source, source));
    json_object *file = add_file(mount, target, "source", source);
    if (file && status.st_mode & S_IXUSR)
        import_check(import, json_set_string(file, "mode", "0555"));
    return file;
}

/* Adds the paths of the files below `root`, each with a slash first. false: it is not a directory of settings, or has
 * other things than files and directories. */
static bool list_files(struct import *import, const char *root, const char *below, json_object *files, int *room)
{
    AUTO_DIR DIR *directory = opendir(import_format(import, "%s%s", root, below));
    bool is_whole = directory != NULL;
    for (struct dirent *entry; is_whole && (entry = entries_next(directory));) {
        if (compose_is_among(entry->d_name, ". .. .gitkeep .gitignore"))
            continue;
        const char *path = import_format(import, "%s/%s", below, entry->d_name);
        struct stat status;
        is_whole = (*room)-- > 0 && strcmp(entry->d_name, "Dockerfile") != 0 &&
                   utf8_valid_bytes(path, strlen(path)) == strlen(path) &&
                   !lstat(import_format(import, "%s%s", root, path), &status);
        if (is_whole && S_ISREG(status.st_mode))
            import_check(import, json_add_string(files, path));
        else
            is_whole = is_whole && S_ISDIR(status.st_mode) && list_files(import, root, path, files, room);
    }
    return is_whole;
}

/* ---- Volumes ---- */

/* origin: what the file calls it. Services that name the same one get the same volume. */
static void add_volume(const struct mount *mount, const char *origin, const char *path, bool is_read_only)
{
    struct import *import = mount->service->import;
    const char *target = claim(mount, path), *label = import_label(import, origin, "data");
    const char *name = label[1] ? label : import_format(import, "volume-%s", label);
    const char *owner = json_get_string(import->volumes, name);
    if (owner && strcmp(owner, origin) != 0)
        name = import_format(import, "%s_%lx", name, (unsigned long)fnv1a_32(origin));
    if (!target)
        return;

    import_check(import, json_set_string(import->volumes, name, origin));
    import->target->add_volume(mount->service, mount->key, name, target, is_read_only);
}

static void add_directory(const struct mount *mount, const char *source, const char *target, json_object *files)
{
    struct import *import = mount->service->import;
    struct mount part = *mount;
    json_sort_strings(files);
    json_each_string(files, path) {
        part.below = path;
        add_source(&part, import_format(import, "%s%s", source, path), import_format(import, "%s%s", target, path));
    }
}

/* Docker would create a directory that is missing, for the data of the container. */
static void carry_directory(const struct mount *mount, const char *written, const char *target, bool is_read_only)
{
    struct import *import = mount->service->import;
    const char *source = import_path(import, written);
    json_object *files = import_keep(import, json_object_new_array());
    int room = DIRECTORY_ENTRIES_MAX;
    struct stat status;
    if (strlen(source) > 1 && source[strlen(source) - 1] == '/')
        source = import_format(import, "%.*s", (int)strlen(source) - 1, source);
    if (!files ||
        (!stat(import_locate(import, source), &status) &&
         !list_files(import, import_locate(import, source), "", files, &room)) ||
        !written[strspn(written, "./")]) {
        import_note(import, mount->key,
                    "put programs into the image, data into a volume, and configuration files under "
                    "the key `files`",
                    "not imported: the nodes don't have the directory %s", source);
    } else if (!json_count(files) && is_read_only) {
        import_note(import, mount->key, "create the file and import again", "not imported: %s is missing or empty",
                    source);
    } else if (!json_count(files)) {
        add_volume(mount, written, target, false);
        import_note(import, mount->key, "if the service needs files there, create them and import again",
                    "%s is missing or empty on this machine, and was imported as a volume", source);
    } else {
        add_directory(mount, source, target, files);
        import_note(import, mount->key,
                    "if the service stores data in that directory, use a volume instead of these "
                    "files",
                    "each file in %s is imported as a separate, read-only file", source);
    }
}

static void carry_bind(const struct mount *mount, const char *source, const char *target, bool is_read_only)
{
    struct import *import = mount->service->import;
    struct stat status;
    if (*source == '/' || *source == '~')
        import_note(import, mount->key, "use a volume for data, and an entry under the key `files` for settings",
                    "not imported: containers can't mount paths of their node, such as %s", source);
    else if (!stat(import_locate(import, import_path(import, source)), &status) && !S_ISDIR(status.st_mode))
        add_source(mount, import_path(import, source), target);
    else
        carry_directory(mount, source, target, is_read_only);
}

struct compose_volume mounts_read_volume(struct import *import, json_object *entry, const char *key)
{
    const char *text = compose_text(entry), *colon = text ? strchr(text, ':') : NULL;
    struct compose_volume volume = { .target = text };
    if (colon) {
        const char *options = colon + 1 + strcspn(colon + 1, ":");
        volume.source = import_format(import, "%.*s", (int)(colon - text), text);
        volume.target = import_format(import, "%.*s", (int)(options - colon - 1), colon + 1);
        volume.is_read_only = strstr(options, ":ro") || strstr(options, ",ro");
    } else if (!text) {
        volume.type = import_take_text(import, entry, "type");
        volume.source = import_take_text(import, entry, "source");
        volume.target = import_take_text(import, entry, "target");
        volume.is_read_only = compose_is_true(import_take_text(import, entry, "read_only"));
        leftovers_note(import, entry, key);
    }
    if (volume.source && !*volume.source)
        volume.source = NULL;
    if (!volume.type)
        volume.type = volume.source && strchr("./~", *volume.source) ? "bind" : "volume";
    return volume;
}

static void carry_volume(const struct mount *mount, json_object *entry)
{
    struct import *import = mount->service->import;
    struct compose_volume volume = mounts_read_volume(import, entry, mount->key);
    if (!compose_is_absolute(volume.target)) {
        import_note_wrong(import, mount->key, "an absolute path in the container");
    } else if (!strcmp(volume.type, "bind") && volume.source) {
        carry_bind(mount, volume.source, volume.target, volume.is_read_only);
    } else if (strcmp(volume.type, "volume") != 0 || !volume.source) {
        import_note(import, mount->key, "if data written to this path must outlive the container, use a named volume",
                    "not imported: only named volumes and files can be mounted");
    } else {
        add_volume(mount, volume.source, volume.target, volume.is_read_only);
    }
}

/* ---- Configs and secrets ---- */

static json_object *add_secret(const struct mount *mount, const char *name, json_object *definition, const char *target)
{
    struct import *import = mount->service->import;
    const char *file = json_get_string(definition, "file");
    const char *reference = passwords_refer(import, import_format(import, "secrets.%s", name), name,
                                            file ? import_path(import, file) : NULL);
    return add_file(mount, *target == '/' ? target : import_format(import, SECRETS_DIRECTORY "%s", target), "content",
                    reference);
}

static json_object *add_config(const struct mount *mount, json_object *definition, const char *target)
{
    struct import *import = mount->service->import;
    const char *file = json_get_string(definition, "file"), *content = json_get_string(definition, "content");
    const char *variable = json_get_string(definition, "environment");
    target = *target == '/' ? target : import_format(import, "/%s", target);
    if (file)
        return add_source(mount, import_path(import, file), target);
    if (variable && (content = variables_get(import, variable)))
        passwords_remember(import, variable, content);
    if (content)
        return fits(mount, "it", (long long)strlen(content)) ? add_file(mount, target, "content", content) : NULL;
    import_note(import, mount->key, "add the file under the key `files`, with `content` or `source`",
                "not imported: the file's content is not available to the import");
    return NULL;
}

/* NAME, or a mapping. kind: "configs" or "secrets". */
static void carry_grant(const struct mount *mount, json_object *entry, const char *kind)
{
    struct import *import = mount->service->import;
    const char *name = compose_text(entry) ? compose_text(entry) : import_take_text(import, entry, "source");
    const char *target = import_take_text(import, entry, "target");
    json_object *definition = name ? json_get_object(json_get(import->root, kind), name) : NULL;
    if (!definition) {
        import_note_wrong(
            import, mount->key,
            import_format(import, "a name that is defined in the Compose file's top-level `%s` section", kind));
        return;
    }
    json_object *file = strcmp(kind, "secrets") ? add_config(mount, definition, target ? target : name)
                                                : add_secret(mount, name, definition, target ? target : name);
    if (!file)
        return;
    import->target->carry_permissions(import, mount->key, entry, file);
    leftovers_note(import, entry, mount->key);
}

void mounts_carry(struct import_service *service)
{
    static const char *const kinds[] = { "volumes", "configs", "secrets" };
    struct import *import = service->import;
    struct mount mount = { .service = service, .targets = import_keep(import, json_object_new_object()) };
    for (size_t k = 0; k < ARRAY_COUNT(kinds); k++) {
        json_object *list = import_take_list(import, service->from, kinds[k]);
        for (size_t i = 0; i < json_count(list) && !import->error; i++) {
            mount.key = import_format(import, "%s.%s[%zu]", service->key, kinds[k], i);
            if (!strcmp(kinds[k], "volumes"))
                carry_volume(&mount, json_object_array_get_idx(list, i));
            else
                carry_grant(&mount, json_object_array_get_idx(list, i), kinds[k]);
        }
    }
}
