/* bundle_changes.c - the files that a new version adds, changes and removes, see differences.h */
#include "operations/preview/differences.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "operations/packing/packing.h"
#include "operations/shared/shared.h"

enum change { ADDED, CHANGED, REMOVED, CHANGE_COUNT };
static const char *const change_names[CHANGE_COUNT] = { "added", "changed", "removed" };

struct changes {
    size_t counts[CHANGE_COUNT];
    json_object *first;
};

/* A directory is told by what is in it, unless it is empty. */
static bool has_children(const struct manifest *manifest, size_t index)
{
    const char *path = manifest->entries[index].path;
    size_t length = strlen(path);
    for (size_t i = index + 1; i < manifest->count && !strncmp(manifest->entries[i].path, path, length); i++)
        if (manifest->entries[i].path[length] >= '/')
            return manifest->entries[i].path[length] == '/';
    return false;
}

static int note(struct changes *changes, enum change change, const struct manifest *manifest, size_t index)
{
    const struct entry *entry = &manifest->entries[index];
    bool is_directory = entry->kind == ENTRY_DIRECTORY;
    if (is_directory && change != CHANGED && has_children(manifest, index))
        return 0;
    changes->counts[change]++;
    if (json_count(changes->first) == BUNDLE_CHANGES_NAMED_MAX)
        return 0;
    AUTO_FREE char *path = text_format("%s%s", entry->path, is_directory ? "/" : "");
    return !path || json_add_object(changes->first, JSON_TEXT("change", change_names[change]), JSON_TEXT("path", path));
}

static bool is_same(const struct entry *one, const struct entry *other)
{
    return one->kind == other->kind && !strcmp(one->sha256, other->sha256) &&
           (!one->target || !strcmp(one->target, other->target));
}

static int compare(const struct manifest *before, const struct manifest *after, struct changes *changes)
{
    int failed = 0;
    for (size_t old = 0, new = 0; !failed && (old < before->count || new < after->count);) {
        int order = old == before->count  ? 1
                    : new == after->count ? -1
                                          : strcmp(before->entries[old].path, after->entries[new].path);
        if (order)
            failed = order < 0 ? note(changes, REMOVED, before, old) : note(changes, ADDED, after, new);
        else if (!is_same(&before->entries[old], &after->entries[new]))
            failed = note(changes, CHANGED, after, new);
        old += order <= 0;
        new += order >= 0;
    }
    return failed;
}

static int describe(json_object *line, const struct manifest *before, const struct manifest *after)
{
    json_object *files = json_set_new_object(line, "files");
    AUTO_JSON json_object *first = json_object_new_array();
    struct changes changes = { .first = first };
    int failed = !first || compare(before, after, &changes);
    struct buffer text = { 0 };
    buffer_printf(&text, "%s; files:", json_get_string(line, "text"));
    for (size_t i = 0; i < CHANGE_COUNT; i++) {
        failed |= json_set_int(files, change_names[i], (int64_t)changes.counts[i]);
        buffer_printf(&text, "%s %zu %s", i ? "," : "", changes.counts[i], change_names[i]);
    }
    AUTO_FREE char *whole = buffer_take(&text);
    return failed || !whole || json_set(files, "first", STEAL(first)) || json_set_string(line, "text", whole);
}

/* NULL if the value is not a directory's bundle that is here. */
static const struct manifest *find_directory(memories_context *context, const char *value, struct manifest *loaded)
{
    const struct manifest *manifest =
        bundle_digest(value) ? packing_manifest(context, bundle_digest(value), loaded) : NULL;
    return manifest && !manifest_is_single_file(manifest) ? manifest : NULL;
}

/* An earlier version has recorded the path, and has read it again at each update. */
static int explain_first_copy(json_object *line)
{
    const char *before = json_get_string(line, "before");
    if (!before || bundle_digest(before) || !bundle_digest(json_get_string(line, "after")))
        return 0;
    return json_set_format(line, "text",
                           "%s; from now on, memories stores a copy instead of reading the path at each update",
                           json_get_string(line, "text"));
}

int bundle_changes_add(memories_context *context, json_object *lines, bool *has_files)
{
    *has_files = false;
    json_each(lines, line) {
        if (explain_first_copy(line))
            return MEMORIES_NO_MEMORY;
        AUTO_MANIFEST struct manifest old_loaded = { 0 }, new_loaded = { 0 };
        const struct manifest *after = find_directory(context, json_get_string(line, "after"), &new_loaded);
        if (!after)
            continue;
        shared_fetch_bundles(context, json_get(line, "before"), NULL); /* without it, all files are shown as new */
        const struct manifest *before = find_directory(context, json_get_string(line, "before"), &old_loaded);
        *has_files = true;
        if (describe(line, before ? before : &(struct manifest){ 0 }, after))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}
