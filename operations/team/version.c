/* version.c - keeps an older memories from taking the nodes' programs back, see operations/team/sharing.h */
#include <string.h>

#include "common/product/shipped_version.h"
#include "core/base/json.h"
#include "core/store/replica.h"
#include "operations/team/sharing.h"

#define VERSION_FILE "team/version"

/* {VERSION_FILE: version}; empty if none is on record. New reference. */
static json_object *read_recorded(const struct session *session, memories_error **error)
{
    return store_file_list(session->store, session->id, VERSION_FILE, error);
}

static int refuse_later(const struct session *session, const char *recorded, memories_error **error)
{
    if (!recorded || strverscmp(recorded, PACKAGE_VERSION) <= 0)
        return 0;
    error_set(error, MEMORIES_UNSUPPORTED, "the nodes of %s run programs of memories %s, and this is " PACKAGE_VERSION,
              session->id, recorded);
    error_cause(error, "they would get the older ones, which may not read their data");
    error_hint(error,
               "install memories %s or later on this machine; until then you can only look, back up, stop and delete",
               recorded);
    return MEMORIES_UNSUPPORTED;
}

int sharing_check_version(const struct session *session, memories_error **error)
{
    if (!store_is_shared(session->store))
        return 0;
    AUTO_JSON json_object *files = read_recorded(session, error);
    return files ? refuse_later(session, json_get_string(files, VERSION_FILE), error) : MEMORIES_FAILED;
}

int sharing_add_version(json_object *files, memories_error **error)
{
    return json_set_string(files, VERSION_FILE, SHIPPED_VERSION) ? error_no_memory(error) : 0;
}

int sharing_note_version(struct session *session, memories_error **error)
{
    if (!store_is_shared(session->store))
        return 0;
    AUTO_JSON json_object *files = read_recorded(session, error);
    const char *recorded = json_get_string(files, VERSION_FILE);
    int failed = files ? refuse_later(session, recorded, error) : MEMORIES_FAILED;
    if (failed)
        return failed;
    if (recorded && strverscmp(recorded, SHIPPED_VERSION) < 0)
        session_printf(session, MEMORIES_EVENT_WARNING, "ship",
                       "the nodes get the programs of memories " SHIPPED_VERSION
                       ": machines with an earlier release can no longer change %s",
                       session->id);
    failed = sharing_add_version(files, error);
    return failed ? failed : store_file_change(session->store, session->id, session->lease->fence, files, error);
}
