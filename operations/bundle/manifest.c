/* manifest.c - the list of what a bundle holds, see manifest.h */
#include "operations/bundle/manifest.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/utf8.h"
#include "core/base/error.h"
#include "core/base/json.h"

#define FIRST_LINE "{\"bundle\":1}\n"
/* A path and a link's target in which each byte is written as \u00XX, and the rest of the line. */
#define LINE_BYTES_MAX (2 * 6 * MANIFEST_PATH_BYTES_MAX + 128)

static const char *const kind_names[] = {
    [ENTRY_DIRECTORY] = "directory", [ENTRY_FILE] = "file", [ENTRY_PROGRAM] = "program", [ENTRY_LINK] = "link"
};

/* ---- Text ---- */

static void append_string(struct buffer *line, const char *string)
{
    buffer_add(line, ",\"");
    while (*string) {
        size_t plain = 0;
        while ((unsigned char)string[plain] >= ' ' && string[plain] != '"' && string[plain] != '\\')
            plain++;
        buffer_add_bytes(line, string, plain);
        string += plain;
        if (*string == '"' || *string == '\\')
            buffer_printf(line, "\\%c", *string++);
        else if (*string)
            buffer_printf(line, "\\u%04x", (unsigned)*string++);
    }
    buffer_add(line, "\"");
}

/* New string; NULL without memory. It has its final length even if the file's digest is not known yet. */
static char *line_of(const struct entry *entry)
{
    struct buffer line = { 0 };
    buffer_printf(&line, "[\"%s\"", kind_names[entry->kind]);
    append_string(&line, entry->path);
    if (entry->kind == ENTRY_LINK)
        append_string(&line, entry->target);
    if (entry_has_object(entry))
        buffer_printf(&line, ",%" PRIu64 ",\"%64s\"", entry->bytes, entry->sha256);
    buffer_add(&line, "]\n");
    return buffer_take(&line);
}

size_t manifest_text_bytes(const struct manifest *manifest)
{
    return strlen(FIRST_LINE) + manifest->line_bytes;
}

static bool put_line(const char *line, EVP_MD_CTX *hash, FILE *file)
{
    if (line && file)
        fputs(line, file);
    return line && EVP_DigestUpdate(hash, line, strlen(line)) == 1;
}

int manifest_write(const struct manifest *manifest, FILE *file, char digest[BUNDLE_DIGEST_BYTES])
{
    AUTO_HASH EVP_MD_CTX *hash = bundle_hash_new();
    bool is_whole = hash && put_line(FIRST_LINE, hash, file);
    for (size_t i = 0; is_whole && i < manifest->count; i++) {
        AUTO_FREE char *line = line_of(&manifest->entries[i]);
        is_whole = put_line(line, hash, file);
    }
    return is_whole ? bundle_hash_end(hash, digest) : MEMORIES_NO_MEMORY;
}

/* ---- Entries ---- */

void manifest_clear(struct manifest *manifest)
{
    for (size_t i = 0; i < manifest->count; i++) {
        free(manifest->entries[i].path);
        free(manifest->entries[i].target);
    }
    free(manifest->entries);
    *manifest = (struct manifest){ 0 };
}

static int check_limits(const struct manifest *manifest, const struct entry *entry, size_t line_bytes,
                        memories_error **error)
{
    if (strlen(entry->path) > MANIFEST_PATH_BYTES_MAX ||
        (entry->target && strlen(entry->target) > MANIFEST_PATH_BYTES_MAX))
        return error_set(error, MEMORIES_INVALID, "a path is longer than %d bytes", MANIFEST_PATH_BYTES_MAX);
    if (manifest->count == MANIFEST_ENTRIES_MAX)
        return error_set(error, MEMORIES_INVALID, "there are more than %d files, directories and links",
                         MANIFEST_ENTRIES_MAX);
    if (manifest_text_bytes(manifest) + line_bytes > MANIFEST_BYTES_MAX)
        return error_set(error, MEMORIES_INVALID, "the list of files is larger than %u MiB", MANIFEST_BYTES_MAX >> 20);
    if (entry->bytes > MANIFEST_CONTENT_BYTES_MAX - manifest->content_bytes)
        return error_set(error, MEMORIES_INVALID, "there are more than %" PRIu64 " GiB",
                         MANIFEST_CONTENT_BYTES_MAX >> 30);
    return 0;
}

int manifest_add(struct manifest *manifest, const struct entry *entry, memories_error **error)
{
    AUTO_FREE char *line = line_of(entry);
    AUTO_FREE char *path = strdup(entry->path);
    AUTO_FREE char *target = entry->target ? strdup(entry->target) : NULL;
    if (!line || !path || (entry->target && !target) ||
        !ARRAY_RESERVE(manifest->entries, manifest->capacity, manifest->count + 1))
        return error_no_memory(error);
    int failed = check_limits(manifest, entry, strlen(line), error);
    if (failed)
        return failed;
    struct entry *added = &manifest->entries[manifest->count++];
    *added = *entry;
    added->path = STEAL(path);
    added->target = STEAL(target);
    manifest->line_bytes += strlen(line);
    manifest->content_bytes += entry->bytes;
    return 0;
}

static int compare_paths(const void *one, const void *other)
{
    return strcmp(((const struct entry *)one)->path, ((const struct entry *)other)->path);
}

void manifest_sort(struct manifest *manifest)
{
    array_sort(manifest->entries, manifest->count, sizeof *manifest->entries, compare_paths);
}

const struct entry *manifest_find(const struct manifest *manifest, const char *path)
{
    const struct entry key = { .path = (char *)path };
    return manifest->count ? bsearch(&key, manifest->entries, manifest->count, sizeof key, compare_paths) : NULL;
}

/* ---- Reading ---- */

static char *string_at(json_object *array, size_t index)
{
    json_object *value = json_at(array, index);
    return json_object_is_type(value, json_type_string) ? (char *)json_object_get_string(value) : NULL;
}

/* The entry points into `array`. What is too much or oddly written shows when the entry is written again. */
static bool take_entry(json_object *array, struct entry *entry)
{
    const char *name = string_at(array, 0), *sha256 = string_at(array, 3);
    size_t kind = 0;
    while (name && kind < ARRAY_COUNT(kind_names) && strcmp(name, kind_names[kind]))
        kind++;
    *entry = (struct entry){ .kind = (enum entry_kind)kind, .path = string_at(array, 1) };
    if (!name || kind == ARRAY_COUNT(kind_names) || !entry->path)
        return false;
    if (kind == ENTRY_LINK)
        return (entry->target = string_at(array, 2)) && *entry->target;
    if (!entry_has_object(entry))
        return true;
    if (!sha256 || !bundle_is_digest(sha256))
        return false;
    entry->bytes = (uint64_t)json_object_get_int64(json_object_array_get_idx(array, 2));
    memcpy(entry->sha256, sha256, sizeof entry->sha256);
    return true;
}

/* Whether the entry may come next: in order, and in a directory of the bundle. So no path leads through a link. */
static bool may_follow(const struct manifest *manifest, const struct entry *entry)
{
    if (!manifest->count && !strcmp(entry->path, MANIFEST_SINGLE_PATH))
        return entry_has_object(entry);
    const char *last = manifest->count ? manifest->entries[manifest->count - 1].path : "";
    const char *slash = strrchr(entry->path, '/'), *name = slash ? slash + 1 : entry->path;
    if (!strcmp(last, MANIFEST_SINGLE_PATH) || strcmp(last, entry->path) >= 0 || !*name || !strcmp(name, ".") ||
        !strcmp(name, ".."))
        return false;
    AUTO_FREE char *path = slash ? strndup(entry->path, (size_t)(slash - entry->path)) : NULL;
    const struct entry *parent = path ? manifest_find(manifest, path) : NULL;
    return !slash || (parent && parent->kind == ENTRY_DIRECTORY);
}

static int read_entry(const char *line, struct manifest *manifest, memories_error **error)
{
    AUTO_JSON json_object *array = utf8_is_valid(line, strlen(line)) ? json_parse(line, "an entry", NULL) : NULL;
    struct entry entry;
    AUTO_FREE char *written = take_entry(array, &entry) ? line_of(&entry) : NULL;
    if (!written || strcmp(written, line) || !may_follow(manifest, &entry))
        return error_set(error, MEMORIES_INVALID, "line %zu of the bundle's manifest is invalid", manifest->count + 2);
    return manifest_add(manifest, &entry, error);
}

static int read_lines(FILE *file, const char *digest, struct manifest *manifest, memories_error **error)
{
    AUTO_FREE char *line = malloc(LINE_BYTES_MAX);
    AUTO_HASH EVP_MD_CTX *hash = bundle_hash_new();
    if (!line || !hash || !put_line(FIRST_LINE, hash, NULL))
        return error_no_memory(error);
    int failed = 0;
    if (!fgets(line, LINE_BYTES_MAX, file) || strcmp(line, FIRST_LINE))
        failed = error_set(error, MEMORIES_INVALID, "the bundle's manifest does not have format version 1");
    while (!failed && fgets(line, LINE_BYTES_MAX, file))
        failed = put_line(line, hash, NULL) ? read_entry(line, manifest, error) : error_no_memory(error);
    if (failed)
        return failed;
    char found[BUNDLE_DIGEST_BYTES];
    if (ferror(file))
        return error_set(error, MEMORIES_FAILED, "the bundle's manifest can't be read");
    if (bundle_hash_end(hash, found))
        return error_no_memory(error);
    return strcmp(found, digest)
               ? error_set(error, MEMORIES_INVALID, "the bundle's manifest does not match its checksum")
               : 0;
}

int manifest_read(FILE *file, const char *digest, struct manifest *manifest, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = read_lines(file, digest, manifest, &problem);
    if (!failed)
        return 0;
    manifest_clear(manifest);
    error_set(error, failed, "the stored copy of the application files in the bundle %.12s is damaged", digest);
    error_cause(error, "%s", memories_error_message(problem));
    return failed;
}

int manifest_load(const char *state_dir, const char *digest, struct manifest *manifest, memories_error **error)
{
    AUTO_FREE char *path = bundle_manifest_path(state_dir, digest);
    AUTO_FILE FILE *file = path ? fopen(path, "re") : NULL;
    if (!file && errno == ENOENT)
        return error_set(error, MEMORIES_NOT_FOUND,
                         "the stored copy of the application files is missing: the bundle %.12s is not in "
                         "%s",
                         digest, state_dir);
    if (!file)
        return path ? error_set_errno(error, errno, "can't open %s", path) : error_no_memory(error);
    return manifest_read(file, digest, manifest, error);
}

/* Cuts the digest out of a line that ends with one. It may also be the name of a directory or a link's target. */
static const char *last_digest(char *line)
{
    size_t length = strlen(line), end = strlen("\"]\n");
    if (length < BUNDLE_DIGEST_BYTES + end)
        return NULL;
    line[length - end] = '\0';
    const char *digits = line + length - end - (BUNDLE_DIGEST_BYTES - 1);
    return bundle_is_digest(digits) ? digits : NULL;
}

int manifest_each_object(const char *state_dir, const char *digest, int visit(const char *sha256, void *user_data),
                         void *user_data, memories_error **error)
{
    AUTO_FREE char *path = bundle_manifest_path(state_dir, digest);
    AUTO_FREE char *line = malloc(LINE_BYTES_MAX);
    if (!path || !line)
        return error_no_memory(error);
    AUTO_FILE FILE *file = fopen(path, "re");
    if (!file)
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't open %s", path);
    int failed = 0;
    while (!failed && fgets(line, LINE_BYTES_MAX, file)) {
        const char *sha256 = last_digest(line);
        failed = sha256 && visit(sha256, user_data) ? error_no_memory(error) : 0;
    }
    if (!failed && ferror(file))
        failed = error_set_errno(error, errno, "can't read %s", path);
    return failed;
}
