/* files.c - files that the entries of a log refer to */
#include "operations/log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "core/base/error.h"
#include "operations/log/objects.h"
#include "operations/log/team_private.h"

/* A round takes no further file once its copies need so much of the disk. */
#define ROUND_BYTES (INT64_C(256) << 20)
#define MAC_DIGITS (KEY_MAC_BYTES - 1)

/* ---- Which object has a file ---- */

struct stored {
    const struct place_object *object;
    const char *mac; /* within its name */
    uint32_t key;
    int64_t at;
    bool is_kept;
};

struct inventory {
    const struct log *log;
    struct object_batch list;
    struct stored *files; /* in the order of their MACs */
    size_t count;
};

static void inventory_clear(struct inventory *inventory)
{
    object_batch_clear(&inventory->list);
    free(inventory->files);
}
#define AUTO_INVENTORY __attribute__((cleanup(inventory_clear)))

static bool parse_name(const struct place_object *object, const char *folder, struct stored *file)
{
    *file = (struct stored){ .object = object, .mac = text_after(object->name, folder) };
    if (!file->mac || strspn(file->mac, "0123456789abcdef") != MAC_DIGITS || file->mac[MAC_DIGITS] != '.')
        return false;
    char *end;
    file->key = (uint32_t)strtoul(file->mac + MAC_DIGITS + 1, &end, 10);
    if (*end != '.')
        return false;
    file->at = strtoll(end + 1, &end, 10);
    return !*end;
}

static int inventory_take(struct inventory *inventory, struct place_limits limits, memories_error **error)
{
    struct object_name folder = layout_files(inventory->log);
    objects_add(&inventory->list, PLACE_LIST, folder.text);
    int code = objects_send(inventory->log->team->place, &inventory->list, limits, error);
    if (code)
        return code;
    const struct place_request *listing = inventory->list.requests;
    inventory->files = calloc(listing->object_count + 1, sizeof *inventory->files);
    if (!inventory->files)
        return error_no_memory(error);
    for (size_t i = 0; i < listing->object_count; i++)
        inventory->count += parse_name(&listing->objects[i], folder.text, &inventory->files[inventory->count]);
    return 0;
}

static int compare_mac(const void *mac, const void *file)
{
    return memcmp(mac, ((const struct stored *)file)->mac, MAC_DIGITS);
}

/* Of the copies with this MAC, the one that was put last: a late sweep may yet remove the others. */
static struct stored *latest_copy(const struct inventory *inventory, const char *mac)
{
    struct stored *latest = bsearch(mac, inventory->files, inventory->count, sizeof *latest, compare_mac),
                  *copy = latest;
    if (!latest)
        return NULL;
    while (copy > inventory->files && compare_mac(mac, copy - 1) == 0)
        copy--;
    for (; copy < inventory->files + inventory->count && compare_mac(mac, copy) == 0; copy++)
        if (copy->at > latest->at)
            latest = copy;
    return latest;
}

/* *file: its copy with the newest key, or NULL. */
static int look_up(const struct inventory *inventory, const char *name, struct stored **file, memories_error **error)
{
    const struct log *log = inventory->log;
    AUTO_KEY struct key key;
    *file = NULL;
    for (uint32_t number = team_key_count(log->team); !*file && team_key(log->team, number, &key); number--) {
        char mac[KEY_MAC_BYTES];
        if (!key_mac(&key, log->mark, name, mac))
            return error_no_memory(error);
        *file = latest_copy(inventory, mac);
    }
    return 0;
}

static int name_missing(const struct log *log, const char *name, memories_error **error)
{
    AUTO_KEY struct key key;
    char mac[KEY_MAC_BYTES];
    AUTO_FREE char *object = NULL;
    if (team_newest_key(log->team, &key, error) == 0 && key_mac(&key, log->mark, name, mac))
        object = text_format("%s%s.* (%s)", layout_files(log).text, mac, name);
    return object ? object_missing(log->team->place, object, error) : error_no_memory(error);
}

int log_files_find(const struct log *log, const char *const *names, size_t count, bool *is_there,
                   struct place_limits limits, memories_error **error)
{
    AUTO_INVENTORY struct inventory inventory = { .log = log };
    int code = inventory_take(&inventory, limits, error);
    for (size_t i = 0; !code && i < count; i++) {
        struct stored *file;
        code = look_up(&inventory, names[i], &file, error);
        is_there[i] = file;
    }
    return code;
}

int log_files_oldest_key(const struct log *log, uint32_t *key, struct place_limits limits, memories_error **error)
{
    AUTO_INVENTORY struct inventory inventory = { .log = log };
    int code = inventory_take(&inventory, limits, error);
    *key = UINT32_MAX;
    for (size_t i = 0; i < inventory.count; i++)
        if (inventory.files[i].key < *key)
            *key = inventory.files[i].key;
    return code;
}

/* ---- Files that travel together, and their encrypted copies ---- */

struct round {
    struct object_batch batch;
    int64_t bytes;
};

static void round_clear(struct round *round)
{
    for (size_t i = 0; i < round->batch.count; i++)
        if (round->batch.requests[i].file)
            unlink(round->batch.requests[i].file);
    object_batch_clear(&round->batch);
}
#define AUTO_ROUND __attribute__((cleanup(round_clear)))

static bool has_room(const struct round *round)
{
    return round->batch.count < OBJECTS_AT_ONCE && round->bytes < ROUND_BYTES;
}

/* Creates a file whose path begins like this. Returns its descriptor, or an error. */
static int create_draft(const char *beginning, const char *infix, char **path, memories_error **error)
{
    *path = text_format("%s%sXXXXXX", beginning, infix);
    if (!*path)
        return error_no_memory(error);
    int fd = mkostemp(*path, O_CLOEXEC);
    return fd < 0 ? error_set_errno(error, errno, "can't create %s", *path) : fd;
}

/* Returns the descriptor of the empty copy, or an error. */
static int round_add(struct round *round, enum place_verb verb, const char *name, int64_t bytes, const char *scratch,
                     memories_error **error)
{
    AUTO_FREE char *path = NULL;
    int fd = create_draft(scratch, "/transfer.", &path, error);
    if (fd >= 0)
        objects_add_request(&round->batch, (struct place_request){ .verb = verb, .name = name, .file = path });
    round->bytes += bytes < ROUND_BYTES ? bytes : ROUND_BYTES;
    return fd;
}

static int add_upload(struct round *round, const struct log *log, int64_t at, const char *name, int plain,
                      const char *scratch, memories_error **error)
{
    AUTO_KEY struct key key;
    char mac[KEY_MAC_BYTES];
    int code = team_newest_key(log->team, &key, error);
    if (code)
        return code;
    if (!key_mac(&key, log->mark, name, mac))
        return error_no_memory(error);
    struct object_name object = layout_file(log, mac, key.number, at);
    AUTO_FD int copy = round_add(round, PLACE_UPLOAD, object.text, lseek(plain, 0, SEEK_END), scratch, error);
    if (copy < 0)
        return copy;
    int number = envelope_seal_file(&key, object.text, plain, copy);
    return number ? error_set_errno(error, number, "can't encrypt %s into %s", name, scratch) : 0;
}

static int add_download(struct round *round, const struct stored *file, const char *scratch, memories_error **error)
{
    AUTO_FD int copy = round_add(round, PLACE_DOWNLOAD, file->object->name, file->object->bytes, scratch, error);
    return copy < 0 ? copy : 0;
}

static int decrypt(struct team *team, const struct place_request *download, int plain, memories_error **error)
{
    if (download->outcome == PLACE_ABSENT)
        return object_missing(team->place, download->name, error);
    char line[ENVELOPE_LINE_BYTES];
    AUTO_FD int copy = open(download->file, O_RDONLY | O_CLOEXEC);
    ssize_t count = copy < 0 ? -1 : read(copy, line, sizeof line);
    int number = count < 0 ? errno : EBADMSG;
    AUTO_KEY struct key key;
    if (count >= 0 && team_key(team, envelope_key(line, (size_t)count), &key))
        number = envelope_open_file(&key, download->name, copy, plain);
    if (count >= 0 && number == EBADMSG)
        return object_unreadable(team->place, download->name, line, (size_t)count, error);
    return number ? error_set_errno(error, number, "can't decrypt %s", download->file) : 0;
}

/* ---- The verbs ---- */

int log_files_put(const struct log *log, int64_t at, const struct log_file *files, size_t count, const char *scratch,
                  struct place_limits limits, memories_error **error)
{
    int code = 0;
    for (size_t i = 0; !code && i < count;) {
        AUTO_ROUND struct round round = { 0 };
        for (; !code && i < count && has_room(&round); i++) {
            AUTO_FD int plain = open(files[i].path, O_RDONLY | O_CLOEXEC);
            if (plain < 0)
                return error_set_errno(error, errno, "can't read %s", files[i].path);
            code = add_upload(&round, log, at, files[i].name, plain, scratch, error);
        }
        if (!code)
            code = objects_send(log->team->place, &round.batch, limits, error);
    }
    return code;
}

static int install(struct team *team, const struct place_request *download, const char *path, memories_error **error)
{
    AUTO_FREE char *draft = NULL;
    AUTO_FD int plain = create_draft(path, ".", &draft, error);
    if (plain < 0)
        return plain;
    int code = decrypt(team, download, plain, error);
    if (!code && rename(draft, path))
        code = error_set_errno(error, errno, "can't write %s", path);
    if (code)
        unlink(draft);
    return code;
}

/* Goes on at *done. */
static int get_rest(const struct log *log, const struct log_file *files, size_t count, size_t *done,
                    const char *scratch, struct place_limits limits, memories_error **error)
{
    AUTO_INVENTORY struct inventory inventory = { .log = log };
    int code = inventory_take(&inventory, limits, error);
    while (!code && *done < count) {
        AUTO_ROUND struct round round = { 0 };
        for (size_t i = *done; !code && i < count && has_room(&round); i++) {
            struct stored *file;
            code = look_up(&inventory, files[i].name, &file, error);
            if (!code)
                code = file ? add_download(&round, file, scratch, error) : name_missing(log, files[i].name, error);
        }
        if (!code)
            code = objects_send(log->team->place, &round.batch, limits, error);
        for (size_t i = 0; !code && i < round.batch.count; i++) {
            code = install(log->team, &round.batch.requests[i], files[*done].path, error);
            *done += !code;
        }
    }
    return code;
}

int log_files_get(const struct log *log, const struct log_file *files, size_t count, const char *scratch,
                  struct place_limits limits, memories_error **error)
{
    AUTO_ERROR memories_error *failure = NULL;
    size_t done = 0;
    int code = count ? get_rest(log, files, count, &done, scratch, limits, &failure) : 0;
    if (code != MEMORIES_FAILED)
        return code ? error_move(error, STEAL(failure)) : 0;
    /* A rekey may have replaced the objects meanwhile. */
    code = team_refresh(log->team, NULL, NULL, limits, error);
    return code ? code : get_rest(log, files, count, &done, scratch, limits, error);
}

int log_files_sweep(const struct log *log, int64_t at, const char *const *kept, size_t count,
                    struct place_limits limits, memories_error **error)
{
    AUTO_INVENTORY struct inventory inventory = { .log = log };
    uint32_t newest_key = team_key_count(log->team);
    int code = inventory_take(&inventory, limits, error);
    for (size_t i = 0; !code && i < count; i++) {
        struct stored *file;
        code = look_up(&inventory, kept[i], &file, error);
        if (file)
            file->is_kept = true;
    }
    if (code)
        return code;
    AUTO_BATCH struct object_batch deletions = { 0 };
    for (const struct stored *file = inventory.files; file < inventory.files + inventory.count; file++)
        if (!file->is_kept && file->at < at && file->key <= newest_key)
            objects_add(&deletions, PLACE_DELETE, file->object->name);
    return objects_send(log->team->place, &deletions, limits, error);
}

/* names: of the downloads. */
static int encrypt_again(const struct log *log, int64_t at, struct round *downloads, const char *const *names,
                         const char *scratch, struct place_limits limits, memories_error **error)
{
    AUTO_ROUND struct round uploads = { 0 };
    int code = objects_send(log->team->place, &downloads->batch, limits, error);
    for (size_t i = 0; !code && i < downloads->batch.count; i++) {
        AUTO_FREE char *path = NULL;
        AUTO_FD int plain = create_draft(scratch, "/transfer.", &path, error);
        if (plain < 0)
            return plain;
        unlink(path);
        code = FIRST_FAILURE(decrypt(log->team, &downloads->batch.requests[i], plain, error),
                             add_upload(&uploads, log, at, names[i], plain, scratch, error));
    }
    return code ? code : objects_send(log->team->place, &uploads.batch, limits, error);
}

int log_files_rekey(const struct log *log, int64_t at, const char *const *kept, size_t count, const char *scratch,
                    struct place_limits limits, memories_error **error)
{
    AUTO_INVENTORY struct inventory inventory = { .log = log };
    int code = inventory_take(&inventory, limits, error);
    for (size_t i = 0; !code && i < count;) {
        AUTO_ROUND struct round round = { 0 };
        const char *names[OBJECTS_AT_ONCE] = { 0 };
        for (; !code && i < count && has_room(&round); i++) {
            struct stored *file;
            code = look_up(&inventory, kept[i], &file, error);
            /* A file that is lost must not keep a former key in use. Whoever needs it is told. */
            if (!file || file->key == team_key_count(log->team))
                continue;
            names[round.batch.count] = kept[i];
            code = add_download(&round, file, scratch, error);
        }
        if (!code)
            code = encrypt_again(log, at, &round, names, scratch, limits, error);
    }
    return code ? code : log_files_sweep(log, at, kept, count, limits, error);
}
