/* version.c - keeps an older memories from taking the nodes' programs back, see operations/team/sharing.h */
#include <string.h>

#include "core/base/cleanup.h"
#include "core/base/json.h"
#include "core/store/files.h"
#include "operations/team/sharing.h"

#define VERSION_FILE "team/version"

int sharing_check_version(const struct session *session, memories_error **error)
{
    if (!store_is_shared(session->store))
        return 0;
    AUTO_JSON json_object *files = store_file_list(session->store, session->id, VERSION_FILE, error);
    if (!files)
        return MEMORIES_FAILED;
    const char *shipped = json_get_string(files, VERSION_FILE);
    if (!shipped || strverscmp(shipped, PACKAGE_VERSION) <= 0)
        return 0;
    error_set(error, MEMORIES_UNSUPPORTED, "the nodes of %s run programs of memories %s, and this is " PACKAGE_VERSION,
              session->id, shipped);
    error_cause(error, "they would get the older ones, which may not read their data");
    error_hint(error, "install memories %s or later on this machine", shipped);
    return MEMORIES_UNSUPPORTED;
}

int sharing_note_version(struct session *session, memories_error **error)
{
    int failed = sharing_check_version(session, error);
    if (failed || !store_is_shared(session->store))
        return failed;
    AUTO_JSON json_object *files = json_object_new_object();
    return json_set_string(files, VERSION_FILE, PACKAGE_VERSION)
               ? error_no_memory(error)
               : store_file_change(session->store, session->id, session->lease->fence, files, error);
}
