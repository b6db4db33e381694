/* attached_disks.c - whether a machine has the data disk that memories gave it, see attached_disks.h */
#include "operations/data/attached_disks.h"

#include <strings.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"

#define ADOPTION_HINT "to keep using that disk, adopt it: memories heal %s --node %s --disk %s"
#define KEEPING_HINT "in the cloud's console, set the disk to be kept when its machine is deleted"

/* NULL: the machine is not meant to have a data disk. After a recovery the input may be null. */
static const char *input_of(const struct session *session, json_object *machine)
{
    json_object *type = engine_type_of(session->provider, resource_type(machine));
    const char *input = json_get_string(type, "data_disk_input");
    return input && json_object_object_get_ex(resource_inputs(machine), input, NULL) ? input : NULL;
}

static const char *given_disk(const struct session *session, json_object *machine)
{
    const char *input = input_of(session, machine);
    return input ? json_get_string(resource_inputs(machine), input) : NULL;
}

static const char *attached_disk(const struct session *session, json_object *machine)
{
    return input_of(session, machine) ? json_get_string(resource_outputs(machine), "data_disk") : NULL;
}

/* Azure writes parts of an id in either case. */
const char *attached_disk_foreign(const struct session *session, json_object *machine)
{
    const char *attached = attached_disk(session, machine), *given = given_disk(session, machine);
    return attached && (!given || strcasecmp(attached, given) != 0) ? attached : NULL;
}

static bool ends_with_machine(const struct session *session, json_object *machine)
{
    return attached_disk(session, machine) && resource_state(machine) != RESOURCE_LOST &&
           json_get_bool(resource_outputs(machine), "deletes_data_disk", false);
}

static int refuse_foreign(const struct session *session, json_object *machine, memories_error **error)
{
    const char *node = resource_node(machine), *given = given_disk(session, machine);
    const char *foreign = attached_disk_foreign(session, machine);
    error_set(error, MEMORIES_CONFLICT, "%s of %s has the disk %s, which is not its recorded data disk", node,
              session->id, foreign);
    if (!given) {
        error_hint(error, ADOPTION_HINT, session->id, node, foreign);
        return MEMORIES_CONFLICT;
    }

    error_cause(error,
                "the recorded data disk %s is out of date: another disk was attached in its place, and the "
                "data written since then is only on that other disk",
                given);
    error_hint(error,
               ADOPTION_HINT "; to return to the recorded disk, use the same command with the recorded disk's id",
               session->id, node, foreign);
    return MEMORIES_CONFLICT;
}

int attached_disk_check(const struct session *session, json_object *machine, enum disk_use use, memories_error **error)
{
    bool is_foreign = attached_disk_foreign(session, machine);
    if (is_foreign && use != DISK_GIVEN_UP)
        return refuse_foreign(session, machine, error);

    bool must_stay = is_foreign || use == DISK_MOVES;
    if (!must_stay || !ends_with_machine(session, machine))
        return 0;

    error_set(error, MEMORIES_CONFLICT, "the disk %s would be deleted with the machine of %s",
              attached_disk(session, machine), resource_node(machine));
    error_hint(error, KEEPING_HINT ", and run the command again");
    return MEMORIES_CONFLICT;
}

int attached_disk_describe(const struct session *session, json_object *machine, char **text)
{
    const char *node = resource_node(machine), *foreign = attached_disk_foreign(session, machine);
    if (foreign)
        *text = text_format(
            "%s can't be healed, because the attached disk %s is not its recorded data disk; " ADOPTION_HINT, node,
            foreign, session->id, node, foreign);
    else if (ends_with_machine(session, machine))
        *text = text_format("the data disk of %s would be deleted with its machine; " KEEPING_HINT, node);
    else
        return 0;
    return *text ? 0 : MEMORIES_NO_MEMORY;
}

int attached_disk_accept(const struct session *session, json_object *machine)
{
    const char *foreign = attached_disk_foreign(session, machine);
    return foreign ? json_set_string(resource_inputs(machine), input_of(session, machine), foreign) : 0;
}

/* Another command may have replaced the machine since it was read. */
static bool is_news(struct session *session, json_object *machine)
{
    AUTO_JSON json_object *recorded = store_resource_list(session->store, session->id, NULL);
    json_object *row = json_find(recorded, "key", resource_key(machine));
    return row && !resource_doubt(row) && resource_generation(row) == resource_generation(machine) &&
           !json_says(resource_outputs(row), "data_disk", attached_disk(session, machine));
}

void attached_disk_remember(struct session *session, json_object *machine)
{
    struct lease *lease = NULL;
    if (session->lease || !attached_disk_foreign(session, machine) || !is_news(session, machine) ||
        store_lease_take(session->store, session->id, store_lease_ms(session->store), &lease, NULL))
        return;

    const struct journal_outcome seen = { .key = resource_key(machine),
                                          .state = resource_state_name(machine),
                                          .outputs = resource_outputs(machine) };
    if (is_news(session, machine))
        store_journal_outcome(session->store, session->id, lease->fence, &seen, 1, NULL);
    store_lease_release(session->store, lease);
}
