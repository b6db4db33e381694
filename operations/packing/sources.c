/* sources.c - the files behind a deployment's references, see packing.h */
#include "operations/packing/packing.h"

#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "operations/bundle/bundle.h"

#define MEMBERS_MAX 256

/* New string; NULL if it is not a file, or without memory. */
static char *stamp_of(const char *path)
{
    struct stat info;
    if (stat(path, &info) || !S_ISREG(info.st_mode))
        return NULL;
    return text_format("%lld %lld.%09ld", (long long)info.st_size, (long long)info.st_ctim.tv_sec,
                       info.st_ctim.tv_nsec);
}

/* New string. The reference alone would not do: files with the same content have the same one. */
static char *key_of(const char *place, const char *reference)
{
    return text_format("%s %s", place, reference);
}

int sources_note(json_object *sources, const char *place, const char *path, const char *reference)
{
    AUTO_FREE char *stamp = stamp_of(path), *key = key_of(place, reference);
    return stamp && (!key || json_fill(sources, JSON_TEXT(key, path), JSON_TEXT(path, stamp))) ? MEMORIES_NO_MEMORY : 0;
}

int sources_merge(json_object *recorded, json_object *read, json_object **merged)
{
    *merged = recorded ? json_copy(recorded) : read ? json_object_new_object() : NULL;
    if (!*merged)
        return recorded || read ? MEMORIES_NO_MEMORY : 0;
    json_each_member(read, name, value) {
        json_object_object_del(*merged, name); /* so that it becomes the last one */
        if (json_set(*merged, name, json_ref(value)))
            return MEMORIES_NO_MEMORY;
    }
    json_each_member(*merged, oldest, unused) {
        if (json_object_object_length(*merged) > MEMBERS_MAX)
            json_object_object_del(*merged, oldest);
    }
    return 0;
}

static int put_if_changed(json_object *sources, json_object *reference, const char *place)
{
    AUTO_FREE char *key = key_of(place, json_object_get_string(reference));
    const char *path = key ? json_get_string(sources, key) : NULL;
    const char *known = path ? json_get_string(sources, path) : NULL;
    AUTO_FREE char *stamp = known ? stamp_of(path) : NULL;
    bool has_changed = stamp && strcmp(stamp, known) != 0;
    return !key || (has_changed && !json_object_set_string(reference, path)) ? MEMORIES_NO_MEMORY : 0;
}

/* place: that of the value; taken over. */
static int put_below(json_object *sources, json_object *value, char *place)
{
    AUTO_FREE char *owned = place;
    if (!place)
        return MEMORIES_NO_MEMORY;
    if (json_object_is_type(value, json_type_string) && bundle_digest(json_object_get_string(value)))
        return put_if_changed(sources, value, place);
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(value); i++)
        failed = put_below(sources, json_object_array_get_idx(value, i), text_format("%s[%zu]", place, i));
    json_each_member(value, name, member)
        if (!failed)
            failed = put_below(sources, member, text_format("%s.%s", place, name));
    return failed;
}

int sources_put_changed(json_object *sources, json_object *config)
{
    return sources ? put_below(sources, config, strdup("config")) : 0;
}
