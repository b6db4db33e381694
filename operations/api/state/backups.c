/* backups.c - the calls of memories/backups.h */
#include <string.h>

#include <memories/backups.h>

#include "common/base/array.h"
#include "common/base/path.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/backup/offsite_object.h"

static int begin(memories_context *context, const char *url, memories_error **error)
{
    context_begin(context);
    return context_check(context, error) || argument_given(url, "url", error) ? MEMORIES_INVALID : 0;
}

static char *describe(const char *folder, const struct place_request *listing, memories_error **error)
{
    AUTO_JSON json_object *entries = json_object_new_array();
    int failed = !entries;
    array_each_while(listing->objects, listing->object_count, object, !failed) {
        if (strchr(object->name, '/'))
            continue;
        AUTO_FREE char *url = path_below(folder, object->name);
        failed = !url || json_add_object(entries, JSON_TEXT("name", object->name), JSON_TEXT("url", url),
                                         JSON_INT("bytes", object->bytes));
    }
    return failed ? error_null(error) : json_result(entries, error);
}

char *memories_backups_list(memories_context *context, const char *url, memories_error **error)
{
    struct place *folder = begin(context, url, error) ? NULL : place_open(context, url, error);
    if (!folder)
        return NULL;
    struct place_request listing = { .verb = PLACE_LIST, .name = "" };
    char *text = place_send(folder, &listing, 1, backup_limits(context), error) ? NULL : describe(url, &listing, error);
    place_requests_clear(&listing, 1);
    place_close(folder);
    return text;
}

int memories_backups_download(memories_context *context, const char *url, const char *file, memories_error **error)
{
    if (begin(context, url, error) || argument_given(file, "file", error))
        return MEMORIES_INVALID;
    AUTO_BACKUP_OBJECT struct backup_object object;
    int failed = backup_object_open(&object, context, url, error);
    return failed ? failed : backup_object_download(&object, file, error);
}

int memories_backups_remove(memories_context *context, const char *url, memories_error **error)
{
    if (begin(context, url, error))
        return MEMORIES_INVALID;
    AUTO_BACKUP_OBJECT struct backup_object object;
    int failed = backup_object_open(&object, context, url, error);
    int outcome = failed ? failed : backup_object_send(&object, PLACE_DELETE, NULL, error);
    return outcome < 0 ? outcome : 0;
}
