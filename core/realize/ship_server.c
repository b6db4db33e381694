/* ship_server.c - brings the Memories Server to nodes, see ship_server.h */
#include "core/realize/ship_server.h"

#include <stdlib.h>

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/text.h"
#include "core/bootstrap/server.h"
#include "core/bootstrap/shipment.h"
#include "core/bundle/pack.h"
#include "core/converge/run.h"
#include "core/realize/ship.h"
#include "core/session/server_secrets.h"

/* A receiver starts together with the programs that have just answered. */
#define REACH_WITHIN_MS 5000

static bool is_shipped(json_object *record)
{
    json_object *first = json_count(record_nodes(record)) ? json_object_array_get_idx(record_nodes(record), 0) : NULL;
    return shipment_is_server(shipment_of(first));
}

/* ---- The program ---- */

struct program {
    struct intake *intake; /* no configuration refers to the bundle, so only this keeps it from being swept away */
    json_object *file;     /* for the `files` of the settings */
};

static void program_close(struct program *program)
{
    intake_close(program->intake);
    json_object_put(program->file);
}
#define AUTO_PROGRAM __attribute__((cleanup(program_close)))

static int program_pack(struct program *program, memories_context *context, memories_error **error)
{
    const char *directory = secure_getenv("MEMORIES_IMAGE_DIR");
    AUTO_FREE char *path = text_format("%s/" SERVER_NAME, directory && *directory == '/' ? directory : IMAGE_DIRECTORY);
    AUTO_MANIFEST struct manifest manifest = { 0 };
    char digest[BUNDLE_DIGEST_BYTES];
    const struct tree tree = { path, false, context->state_dir, &context->cancel };
    program->intake = path ? intake_open(context->state_dir, error) : error_null(error);
    int failed = program->intake ? pack_tree(&tree, program->intake, &manifest, digest, error) : MEMORIES_FAILED;
    if (failed)
        return failed;
    AUTO_FREE char *reference = text_format(BUNDLE_PREFIX "%s", digest);
    program->file = json_object_new_object();
    return !reference || json_set_string(program->file, "path", SERVER_SHIPPED_PATH) ||
                   json_set_string(program->file, "source", reference) || json_set_string(program->file, "mode", "0755")
               ? error_no_memory(error)
               : 0;
}

/* ---- The steps ---- */

/* Turns what has gone wrong into a warning, unless the whole work has to end. */
static int excuse(struct session *session, const char *node, memories_error *problem, memories_error **error)
{
    int code = memories_error_code(problem);
    if (code == MEMORIES_CANCELLED || code == MEMORIES_NO_MEMORY || code == MEMORIES_BUSY)
        return error_move(error, problem);
    AUTO_FREE char *reason = error_reason(problem);
    bool has_arrived = pending_get(session->record, PENDING_SERVER_ARRIVED);
    session_printf(session, MEMORIES_EVENT_WARNING, "ship",
                   "the Memories Server could not be brought to %s, which %s: %s%s; try again with: memories start %s",
                   node, has_arrived ? "goes on with what it has" : "answers only /healthz and /v1/info",
                   reason ? reason : "",
                   problem->output ? " (it installs HAProxy from the node's package mirror, and its output is in the "
                                     "log of memories-receiver)"
                                   : "",
                   session->id);
    memories_error_free(problem);
    return 0;
}

static int note_arrival(struct session *session, memories_error **error)
{
    if (pending_get(session->record, PENDING_SERVER_ARRIVED))
        return 0;
    return session_set_pending(session, PENDING_SERVER_ARRIVED, json_object_new_boolean(true), error);
}

/* A server that was removed in between counts too: its nodes start it again with the tokens that it had. */
static bool replaces_server(json_object *record)
{
    return is_shipped(record) && pending_get(record, PENDING_SERVER_ARRIVED) && pending_changes_programs(record);
}

static int bring(struct session *session, bool is_required, memories_error **error)
{
    AUTO_PROGRAM struct program program = { 0 };
    memories_error *problem = NULL;
    json_object_put(session->shipped);
    session->shipped = json_object_new_object();
    int failed = session->shipped ? server_secrets_certify(session, RENEW_NOTHING, error) : error_no_memory(error);
    if (failed)
        return failed;
    if (!program_pack(&program, session->context, &problem)) {
        const struct shipping shipping = { .file = program.file,
                                           .reach_within_ms = is_required ? 0 : REACH_WITHIN_MS,
                                           .excuse = is_required ? NULL : excuse,
                                           .reached = session->shipped };
        ship_nodes(session, &shipping, &problem);
    }
    if (problem)
        return is_required ? error_move(error, problem) : excuse(session, session->id, problem, error);
    return json_object_object_length(session->shipped) ? note_arrival(session, error) : 0;
}

int ship_server_update(struct session *session, memories_error **error)
{
    json_object_put(STEAL(session->shipped));
    return replaces_server(session->record) ? bring(session, true, error) : 0;
}

int ship_server(struct session *session, memories_error **error)
{
    if (!is_shipped(session->record) || session->shipped)
        return 0;
    /* The record may not know of it: it was recovered, or the node went on when its sender was interrupted. */
    int failed = session->has_server ? note_arrival(session, error) : 0;
    if (!failed)
        failed = bring(session, replaces_server(session->record), error);
    return failed || !json_object_object_length(session->shipped) ? failed : session_converge(session, error);
}
