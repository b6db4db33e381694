/* growth.c - the file systems of disks that have grown, see run.h */
#include "operations/converge/run.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "operations/node/node_command.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"

/* How long a machine may take to let a login in, and to see its disk's new size. */
#define LOGIN_MS 90000
#define SEEING_MS 600000
#define LOOK_EVERY_MS 2000
#define GROWING_MS 600000
#define BYTES_OF_GB 1000000000LL
#define BYTES_OF_GIB (1LL << 30)

extern const char script_grow[];

/* Notes the sizes that the operation changes, as {"root": GB, "data": GB}. The first of a node's is its boot disk's. */
static int note_sizes(json_object *nodes, json_object *type, const struct plan_operation *operation)
{
    const char *node = operation->node ? operation->node : json_get_string(operation->inputs, "node");
    json_object *paths = json_get_array(type, "grows");
    int failed = 0;
    for (size_t i = 0; node && i < json_count(paths); i++) {
        const char *path = json_string_at(paths, i), *name;
        json_object *before = effect_holder_of(json_get(operation->recorded, "inputs"), path, &name);
        json_object *after = effect_holder_of(operation->inputs, path, &name);
        int64_t size = json_get_int(after, name, 0);
        if (size != json_get_int(before, name, 0))
            failed |= json_set_int(json_ensure_object(nodes, node), operation->node && !i ? "root" : "data", size);
    }
    return failed;
}

int growth_note(struct session *session, const struct plan *plan, memories_error **error)
{
    json_object *types = json_get(session->provider->description, "resource_types");
    json_object *earlier = pending_get(session->record, PENDING_GROWING);
    AUTO_JSON json_object *nodes = earlier ? json_copy(earlier) : json_object_new_object();
    int failed = nodes ? 0 : MEMORIES_NO_MEMORY;
    for (size_t i = 0; !failed && i < plan->count; i++)
        if (plan->operations[i].resizes)
            failed = note_sizes(nodes, json_get(types, plan->operations[i].type), &plan->operations[i]);
    for (size_t i = 0; !failed && i < plan->count; i++) /* a new machine sees to it when it boots */
        if (plan->operations[i].kind == OPERATION_CREATE && plan->operations[i].node)
            json_object_object_del(nodes, plan->operations[i].node);
    if (failed)
        return error_no_memory(error);
    if (json_same_members(nodes, earlier))
        return 0;
    return session_set_pending(session, PENDING_GROWING, json_first_entry(nodes) ? STEAL(nodes) : NULL, error);
}

/* The size of `sizes` that the node does not see yet, or 0. lines: "DIRECTORY DISK_BYTES FILE_SYSTEM_BYTES", as
 * node/scripts/grow.sh prints them; a directory that is on no disk has 0 bytes. Most clouds give a GiB for each GB. */
static int64_t find_unseen(const char *lines, json_object *sizes)
{
    for (const char *line = lines; line && *line; line = strchr(line, '\n'), line += line != NULL) {
        int64_t size = json_get_int(sizes, text_after(line, "/ ") ? "root" : "data", 0);
        long long bytes = strtoll(line + strcspn(line, " \n"), NULL, 10);
        if (bytes && bytes / (bytes % BYTES_OF_GIB ? BYTES_OF_GB : BYTES_OF_GIB) < size)
            return size;
    }
    return 0;
}

static int grow_once(struct session *session, json_object *resources, const char *node, json_object *sizes,
                     memories_error **error)
{
    const char *const words[] = { "sh", "-c", script_grow, "sh", NULL };
    AUTO_BUFFER struct buffer output = { 0 };
    const struct node_command command = { .node = node,
                                          .resources = resources,
                                          .words = words,
                                          .trust = EXEC_NEW_MACHINE,
                                          .doing = "enlarge the file systems on its disks",
                                          .output = &output,
                                          .timeout_ms = GROWING_MS };
    int failed = node_command_run(session, &command, error);
    int64_t size = failed ? 0 : find_unseen(buffer_text(&output), sizes);
    if (!size)
        return failed;
    return error_set(error, MEMORIES_CONFLICT, "%s does not see a disk of %lld GB yet", node, (long long)size);
}

/* Half of the caller's time is left for the rest of the change. */
static struct wait begin_wait(struct session *session)
{
    int64_t half_ms = (session_deadline_ms(session) - clock_monotonic_ms()) / 2;
    return wait_at_most(session, session->options.timeout_ms ? half_ms : SEEING_MS + LOGIN_MS);
}

static bool may_pass(const struct wait *wait, int code)
{
    if (wait_is_over(wait))
        return false;
    if (code == MEMORIES_CONFLICT)
        return wait_elapsed_ms(wait) < SEEING_MS;
    return code == MEMORIES_TRANSIENT && wait_elapsed_ms(wait) < LOGIN_MS;
}

static int grow(struct session *session, json_object *resources, const char *node, json_object *sizes,
                struct wait *wait, memories_error **error)
{
    for (bool is_told = false;; is_told = true) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = grow_once(session, resources, node, sizes, &problem);
        if (!may_pass(wait, failed))
            return failed ? error_move(error, STEAL(problem)) : 0;
        if (!is_told)
            session_printf(session, MEMORIES_EVENT_PHASE, "grow", "waiting: %s", memories_error_message(problem));

        failed = wait_for_node(wait, node, LOOK_EVERY_MS, error);
        if (failed)
            return failed;
    }
}

int growth_finish(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *nodes = json_ref(pending_get(session->record, PENDING_GROWING));
    if (!nodes)
        return 0;
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *wanted = json_index(record_nodes(session->record), "name");
    if (!resources || !wanted)
        return resources ? error_no_memory(error) : MEMORIES_FAILED;
    session_say(session, MEMORIES_EVENT_PHASE, "grow", "enlarging the file systems");
    AUTO_WAIT struct wait wait = begin_wait(session);
    json_each_member(nodes, node, sizes) {
        AUTO_ERROR memories_error *problem = NULL;
        if (!json_get(wanted, node) || !grow(session, resources, node, sizes, &wait, &problem))
            continue;
        if (atomic_load(&session->context->cancel))
            return error_move(error, STEAL(problem));
        AUTO_FREE char *reason = error_reason(problem);
        session_printf(session, MEMORIES_EVENT_WARNING, "grow",
                       "the file system of %s may not fill its larger disk yet: %s. The file system grows at the "
                       "next boot; to reboot now, run: memories restart %s --node %s",
                       node, reason ? reason : memories_error_message(problem), session->id, node);
    }
    return session_set_pending(session, PENDING_GROWING, NULL, error);
}
