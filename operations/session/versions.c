/* versions.c - keeps older versions of memories and of plugins from changing a deployment, see versions.h */
#include "operations/session/versions.h"

#include "common/product/shipped_version.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "core/store/replica.h"
#include "operations/record/software.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"

/* The version of the nodes' programs is in this file of a shared state, where released versions read it. Other
 * deployments have it in this field of PENDING_SOFTWARE. */
#define VERSION_FILE "team/version"
#define VERSION_FIELD "programs"

/* ---- The version of the nodes' programs ---- */

/* *version: a new reference to a string, or NULL if none is recorded. */
static int read_programs_version(const struct session *session, json_object **version, memories_error **error)
{
    if (!store_is_shared(session->store)) {
        *version = json_ref(json_get(pending_get(session->record, PENDING_SOFTWARE), VERSION_FIELD));
        return 0;
    }

    AUTO_JSON json_object *files = store_file_list(session->store, session->id, VERSION_FILE, error);
    *version = json_ref(json_get(files, VERSION_FILE));
    return files ? 0 : MEMORIES_FAILED;
}

int versions_add_file(json_object *files, memories_error **error)
{
    return json_set_string(files, VERSION_FILE, SHIPPED_VERSION) ? error_no_memory(error) : 0;
}

static int write_to_file(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *files = json_object_new_object();
    return FIRST_FAILURE(versions_add_file(files, error),
                         store_file_change(session->store, session->id, session->lease->fence, files, error));
}

static int write_to_record(struct session *session, memories_error **error)
{
    const char *release = software_release(session->record);
    if (release && !software_is_older(release, SHIPPED_VERSION))
        return 0; /* that release excludes the same versions */

    AUTO_JSON json_object *software = json_object_new_object();
    if (json_set_all(software, pending_get(session->record, PENDING_SOFTWARE)) ||
        json_set_string(software, VERSION_FIELD, SHIPPED_VERSION))
        return error_no_memory(error);
    return session_set_pending(session, PENDING_SOFTWARE, STEAL(software), error);
}

/* ---- Refusals ---- */

static int advise(const struct session *session, const char *what, const char *needed, memories_error **error)
{
    error_hint(error,
               "install %s %s or later on this machine; until then you can only inspect, back up, stop and "
               "delete the deployment; to downgrade to the older version, create a backup and run: memories "
               "update %s --allow-downgrade",
               what, needed, session->id);
    return MEMORIES_UNSUPPORTED;
}

static int check_programs(const struct session *session, const char *recorded, memories_error **error)
{
    if (!software_is_older(PACKAGE_VERSION, recorded))
        return 0;

    error_set(
        error, MEMORIES_UNSUPPORTED,
        "the nodes of %s have the setup or programs of memories %s, but the installed version is " PACKAGE_VERSION,
        session->id, recorded);
    error_cause(error, "the nodes would get older programs, which may be unable to read their data");
    return advise(session, "memories", recorded, error);
}

static int check_designer(const struct session *session, const char *what, const char *installed, const char *recorded,
                          memories_error **error)
{
    if (!software_is_older(installed, recorded))
        return 0;

    error_set(error, MEMORIES_UNSUPPORTED, "%s was last configured by %s %s, but the installed version is %s",
              session->id, what, recorded, installed);
    error_cause(error, "an older version may not understand the nodes' setup or their data");
    return advise(session, what, recorded, error);
}

static int check_plugin(const struct session *session, const struct plugin *plugin, memories_error **error)
{
    if (!plugin->name) /* it is missing, and the work does not need it */
        return 0;

    AUTO_FREE char *what = text_format("%s %s", plugin_kind_name(plugin->kind), plugin->name);
    if (!what)
        return error_no_memory(error);

    const char *recorded = json_get_string(software_plugin(session->record, plugin->kind), "version");
    return check_designer(session, what, plugin->version, recorded, error);
}

int versions_check(const struct session *session, memories_error **error)
{
    AUTO_JSON json_object *programs = NULL;
    return FIRST_FAILURE(read_programs_version(session, &programs, error),
                         check_programs(session, json_object_get_string(programs), error),
                         check_designer(session, "memories", PACKAGE_VERSION, software_release(session->record), error),
                         check_plugin(session, session->topology, error),
                         check_plugin(session, session->provider, error));
}

int versions_note_programs(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *programs = NULL;
    int failed = FIRST_FAILURE(read_programs_version(session, &programs, error),
                               check_programs(session, json_object_get_string(programs), error));
    if (failed)
        return failed;
    if (!store_is_shared(session->store))
        return write_to_record(session, error);
    if (text_equals(json_object_get_string(programs), SHIPPED_VERSION))
        return 0;

    if (software_is_older(json_object_get_string(programs), SHIPPED_VERSION))
        session_printf(session, MEMORIES_EVENT_WARNING, "ship",
                       "the nodes get the setup or programs of memories " SHIPPED_VERSION
                       ": computers with an earlier release of memories can no longer change %s",
                       session->id);
    return write_to_file(session, error);
}

int versions_note_design(struct session *session, memories_error **error)
{
    bool is_new = session_traits(session)->is_untried && !session->options.keeps_design;
    return is_new ? versions_note_programs(session, error) : 0;
}

int versions_accept_downgrade(struct session *session, memories_error **error)
{
    if (!store_is_shared(session->store))
        return 0;

    AUTO_JSON json_object *programs = NULL;
    int failed = read_programs_version(session, &programs, error);
    if (failed || !software_is_older(PACKAGE_VERSION, json_object_get_string(programs)))
        return failed;
    return write_to_file(session, error);
}
