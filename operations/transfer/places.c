/*
 * places.c - compares the volumes and kept paths of two workloads, see places.h
 *
 * node/updater/volumes.py and engine_kept.py decide where the files of each path lie.
 */
#include "operations/transfer/places.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/buffer.h"
#include "common/product/workload.h"
#include "core/base/json.h"
#include "operations/bootstrap/notes.h"

/* Of a workload without services. */
#define SOLE_PROGRAM "the workload"

/* ---- Paths ---- */

/* Without empty parts and ".", and so without a slash at either end. New string. */
static char *bare_path(const char *path, size_t length)
{
    struct buffer bare = { 0 };
    buffer_add(&bare, "");
    for (size_t at = 0, count; at < length; at += count + 1) {
        count = MIN(strcspn(path + at, "/"), length - at);
        if (count && (count > 1 || path[at] != '.'))
            buffer_printf(&bare, "%s%.*s", bare.length ? "/" : "", (int)count, path + at);
    }
    return buffer_take(&bare);
}

static bool overlap(const char *first, const char *second)
{
    return workload_path_within(first, second) || workload_path_within(second, first);
}

/* ---- What a configuration has ---- */

struct places {
    json_object *keep;     /* [{"path", "is_absolute"}] */
    json_object *mounts;   /* [{"program", "volume", "path", "has_own_image"}] */
    json_object *programs; /* their names */
};

static void places_clear(struct places *places)
{
    json_object_put(places->keep);
    json_object_put(places->mounts);
    json_object_put(places->programs);
}
#define AUTO_PLACES __attribute__((cleanup(places_clear)))

/* text: "NAME:/PATH", or "NAME:/PATH:ro". A name with a specifier means shipped files. */
static int add_mount(struct places *places, const char *program, bool has_own_image, const char *text)
{
    const char *colon = strchr(text, ':');
    if (!colon || *text == '%')
        return 0;

    AUTO_FREE char *volume = strndup(text, (size_t)(colon - text));
    AUTO_FREE char *path = bare_path(colon + 1, strcspn(colon + 1, ":"));
    return !volume || !path ||
           json_add_object(places->mounts, JSON_TEXT("program", program), JSON_TEXT("volume", volume),
                           JSON_TEXT("path", path), JSON_BOOL("has_own_image", has_own_image));
}

/* A service of the workload's image has the workload's volumes, unless it names its own. */
static int add_program(struct places *places, json_object *workload, const char *name, json_object *program)
{
    bool has_own_image = program != workload && names_image(program);
    json_object *holder = has_own_image || json_get(program, "volumes") ? program : workload;
    int failed = json_add_string(places->programs, name);
    json_each_string(json_get_array(holder, "volumes"), text)
        failed |= add_mount(places, name, has_own_image, text);
    return failed;
}

static int places_read(struct places *places, struct transfer_side side)
{
    json_object *workload = json_get(side.config, "workload");
    *places = (struct places){ json_object_new_array(), json_object_new_array(), json_object_new_array() };
    int failed = !places->keep || !places->mounts || !places->programs;

    json_each_string(json_get_array(workload, "keep"), typed) {
        AUTO_FREE char *path = bare_path(typed, strlen(typed));
        failed |=
            !path || json_add_object(places->keep, JSON_TEXT("path", path), JSON_BOOL("is_absolute", *typed == '/'));
    }

    if (json_get(workload, "command") || !json_get(workload, "services"))
        failed |= add_program(places, workload, SOLE_PROGRAM, workload);
    json_each(json_get_array(workload, "services"), listed)
        failed |= add_program(places, workload, json_get_string_or(listed, "name", "?"), listed);
    json_each_member(json_get_object(workload, "services"), name, mapped)
        failed |= add_program(places, workload, name, mapped);
    return failed;
}

static const char *path_of(json_object *place)
{
    return json_get_string(place, "path");
}

static bool is_absolute(json_object *kept)
{
    return json_get_bool(kept, "is_absolute", false);
}

/* ---- The converter's options ---- */

/* "/data" and "data" have one place among the kept files, but a program finds it at different paths. */
static bool takes_place_of_other(const struct places *old, const struct places *new, json_object *kept)
{
    json_each(old->keep, before)
        if (is_absolute(before) != is_absolute(kept) && overlap(path_of(before), path_of(kept)) &&
            !json_has(new->keep, before))
            return true;
    return false;
}

static bool overlaps_relative_path(const struct places *places, const char *path)
{
    json_each(places->keep, kept)
        if (!is_absolute(kept) && overlap(path_of(kept), path))
            return true;
    return false;
}

/* The directory of a standalone's %d that has the files of an image's path, if any has. New string. */
static char *source_of(json_object *mount)
{
    if (json_get_bool(mount, "has_own_image", false))
        return text_format(WORKLOAD_VOLUMES "/.%s/%s", json_get_string(mount, "program"), path_of(mount));
    return text_format(WORKLOAD_KEPT "/%s", path_of(mount));
}

/* Services that shared a directory would have files of their own. */
static bool splits_directory(const struct places *new, json_object *mount)
{
    json_each(new->mounts, other)
        if (!json_get_bool(other, "has_own_image", false) && json_says(other, "path", path_of(mount)) &&
            !json_says(other, "volume", json_get_string(mount, "volume")))
            return true;
    return false;
}

static bool can_move(const struct places *old, const struct places *new, json_object *mount)
{
    if (json_find(old->mounts, "volume", json_get_string(mount, "volume")))
        return false;
    if (json_get_bool(mount, "has_own_image", false))
        return true;
    return !splits_directory(new, mount) && !overlaps_relative_path(old, path_of(mount)) &&
           !overlaps_relative_path(new, path_of(mount));
}

/* mount: the first one of its volume. A new volume gets the files that a standalone has at its path. */
static int add_volume(const struct places *old, const struct places *new, json_object *mount, bool may_move,
                      json_object *options)
{
    const char *volume = json_get_string(mount, "volume");
    AUTO_FREE char *source = source_of(mount);
    if (!source || json_add_format(options, "--volume=%s", volume))
        return MEMORIES_NO_MEMORY;
    return may_move && can_move(old, new, mount) ? json_add_format(options, "--move=%s:%s", volume, source) : 0;
}

int places_add_options(struct transfer_side from, struct transfer_side to, json_object *options)
{
    AUTO_PLACES struct places old = { 0 }, new = { 0 };
    if (places_read(&old, from) || places_read(&new, to))
        return MEMORIES_NO_MEMORY;

    int failed = 0;
    json_each(new.mounts, mount)
        if (json_find(new.mounts, "volume", json_get_string(mount, "volume")) == mount)
            failed |= add_volume(&old, &new, mount, text_equals(from.topology, "standalone"), options);

    AUTO_JSON json_object *paths = json_object_new_array();
    json_each(new.keep, kept)
        if (!takes_place_of_other(&old, &new, kept))
            failed |= json_add_string(paths, path_of(kept));

    AUTO_FREE char *text = paths ? json_text(paths) : NULL;
    return failed || !text || json_add_format(options, "--keep=%s", text);
}

/* ---- Losses ---- */

/* Any program may take the place of one that is gone. */
static bool is_still_mounted(const struct places *new, json_object *mount)
{
    const char *program = json_get_string(mount, "program");
    json_each(new->mounts, other)
        if (json_says(other, "volume", json_get_string(mount, "volume")) && json_says(other, "path", path_of(mount)) &&
            (json_says(other, "program", program) || !json_has_string(new->programs, program)))
            return true;
    return false;
}

/* The converter names the files of a volume that the target lacks altogether. */
static int add_lost_mount(const struct places *new, json_object *mount, json_object *losses)
{
    const char *volume = json_get_string(mount, "volume");
    if (!json_find(new->mounts, "volume", volume) || is_still_mounted(new, mount))
        return 0;

    AUTO_FREE char *kind = text_format("the mount of the volume %s at /%s in %s", volume, path_of(mount),
                                       json_get_string(mount, "program"));
    return !kind ||
           json_set_format(losses, kind,
                           "%s: the volume's files are transferred, but are not visible at that path, so add %s:/%s to "
                           "`volumes`",
                           kind, volume, path_of(mount));
}

int places_add_losses(struct transfer_side from, struct transfer_side to, json_object *losses)
{
    AUTO_PLACES struct places old = { 0 }, new = { 0 };
    if (places_read(&old, from) || places_read(&new, to))
        return MEMORIES_NO_MEMORY;

    int failed = 0;
    json_each(old.mounts, mount)
        failed |= add_lost_mount(&new, mount, losses);
    return failed;
}

/* ---- Changes ---- */

static bool still_lasts(const struct places *new, json_object *kept)
{
    json_each(new->keep, other)
        if (is_absolute(other) == is_absolute(kept) && workload_path_within(path_of(kept), path_of(other)))
            return true;
    return is_absolute(kept) && json_find(new->mounts, "path", path_of(kept));
}

int places_note_unkept(struct transfer_side from, struct transfer_side to, json_object *notes)
{
    AUTO_PLACES struct places old = { 0 }, new = { 0 };
    if (places_read(&old, from) || places_read(&new, to))
        return MEMORIES_NO_MEMORY;

    json_each(old.keep, kept) {
        AUTO_FREE char *text =
            text_format("`keep` does not list %s%s, so the files at that path are no longer persistent",
                        is_absolute(kept) ? "/" : "", path_of(kept));
        if (!still_lasts(&new, kept) && notes_warn(notes, "config.workload.keep", text))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}
