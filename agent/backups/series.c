/* series.c - the names of a deployment's backups, see series.h */
#include "agent/backups/series.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include <memories/backups.h>

#include "agent/base/clock.h"
#include "agent/base/document.h"
#include "agent/base/text.h"
#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/json.h"
#include "common/base/path.h"
#include "common/product/own_files.h"

#define DIGITS "0123456789"
#define NUMBER_DIGITS_LEAST 6
#define NUMBER_DIGITS_MAX 15
/* What follows the number; a 9 stands for any digit. */
#define TIME_FORM ".99999999T999999Z"
#define EMPTY_ENDING BACKUP_MARK_EMPTY BACKUP_ENDING

static char *prefix_of(json_object *record)
{
    const char *name = json_get_string(record, "name");
    return text_format("%s%s%s.", name ? name : "", name ? "." : "", json_get_string(record, "id"));
}

char *series_path(const char *directory, json_object *record, int64_t number, int64_t time_ms, bool is_empty,
                  int64_t losses)
{
    AUTO_FREE char *prefix = prefix_of(record);
    char stamp[sizeof TIME_FORM];
    time_t seconds = (time_t)(time_ms / SECOND_MS);
    struct tm parts;
    if (!prefix || !gmtime_r(&seconds, &parts) || !strftime(stamp, sizeof stamp, ".%Y%m%dT%H%M%SZ", &parts))
        return NULL;
    AUTO_FREE char *after = losses && !is_empty ? text_format(BACKUP_MARK_LOSS "%" PRId64, losses) : strdup("");
    if (!after)
        return NULL;
    AUTO_FREE char *name = text_format("%s%0*" PRId64 "%s%s%s", prefix, NUMBER_DIGITS_LEAST, number, stamp, after,
                                       is_empty ? EMPTY_ENDING : BACKUP_ENDING);
    return name ? path_below(directory, name) : NULL;
}

/* Sets what the name tells. false: it is not the name of a backup with this prefix. */
static bool parse_name(const char *name, const char *prefix, struct series_file *file)
{
    if (strncmp(name, prefix, strlen(prefix)) != 0)
        return false;
    const char *at = name + strlen(prefix);
    size_t digits = strspn(at, DIGITS);
    if (digits < NUMBER_DIGITS_LEAST || digits > NUMBER_DIGITS_MAX)
        return false;
    file->number = strtoll(at, NULL, 10);
    at += digits;
    for (const char *form = TIME_FORM; *form; form++, at++)
        if (*form == '9' ? *at < '0' || *at > '9' : *at != *form)
            return false;
    file->is_empty = strcmp(at, EMPTY_ENDING) == 0;
    const char *losses = text_after(at, BACKUP_MARK_LOSS);
    digits = losses ? strspn(losses, DIGITS) : 0;
    if (digits && digits <= NUMBER_DIGITS_MAX) {
        file->losses = strtoll(losses, NULL, 10);
        at = losses + digits;
    }
    return file->is_empty || strcmp(at, BACKUP_ENDING) == 0;
}

struct reading {
    struct series *series;
    size_t room;
    const char *directory, *prefix;
};

/* Passes over the names of other files. false: no memory. */
static bool add_file(struct reading *reading, const char *name, int64_t bytes)
{
    struct series *series = reading->series;
    struct series_file file = { .bytes = bytes };
    if (!parse_name(name, reading->prefix, &file))
        return true;
    if (!ARRAY_RESERVE(series->files, reading->room, series->count + 1))
        return false;
    if (!(file.path = path_below(reading->directory, name)))
        return false;
    series->files[series->count++] = file;
    return true;
}

/* Returns 0 or an errno. */
static int add_entries(struct reading *reading, DIR *entries)
{
    for (;;) {
        errno = 0;
        const struct dirent *entry = readdir(entries);
        if (!entry)
            return errno;
        if (!add_file(reading, entry->d_name, 0))
            return ENOMEM;
    }
}

static bool read_directory(struct reading *reading, char **why)
{
    AUTO_DIR DIR *entries = opendir(reading->directory);
    int failed = entries ? add_entries(reading, entries) : errno;
    if (failed)
        *why = text_format("can't read %s: %s", reading->directory, strerror(failed));
    return !failed;
}

static bool read_url(struct reading *reading, memories_context *context, char **why)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *objects = document_take(memories_backups_list(context, reading->directory, &error));
    if (error)
        *why = text_of_error(error);
    json_each(objects, object)
        if (!add_file(reading, json_get_string(object, "name"), json_get_int(object, "bytes", 0)))
            return false;
    return objects != NULL;
}

static int compare_files(const void *first, const void *second)
{
    const struct series_file *a = first, *b = second;
    return a->number == b->number ? strcmp(a->path, b->path) : a->number < b->number ? -1 : 1;
}

bool series_read(struct series *series, memories_context *context, const char *directory, json_object *record,
                 char **why)
{
    *series = (struct series){ 0 };
    AUTO_FREE char *prefix = prefix_of(record);
    struct reading reading = { .series = series, .directory = directory, .prefix = prefix };
    bool is_read =
        prefix && (path_is_url(directory) ? read_url(&reading, context, why) : read_directory(&reading, why));
    array_sort(series->files, series->count, sizeof *series->files, compare_files);
    return is_read;
}

const struct series_file *series_find(const struct series *series, int64_t number)
{
    for (size_t i = series->count; i-- > 0;)
        if (series->files[i].number == number)
            return &series->files[i];
    return NULL;
}

bool series_remove(memories_context *context, const struct series_file *file, char **why)
{
    AUTO_ERROR memories_error *error = NULL;
    if (path_is_url(file->path) ? memories_backups_remove(context, file->path, &error) == 0
                                : unlink(file->path) == 0 || errno == ENOENT)
        return true;
    *why =
        error ? text_of_error(error) : text_format("%s (remove it, or let the agent's user do that)", strerror(errno));
    return false;
}

void series_clear(struct series *series)
{
    for (size_t i = 0; i < series->count; i++)
        free(series->files[i].path);
    free(series->files);
    *series = (struct series){ 0 };
}
