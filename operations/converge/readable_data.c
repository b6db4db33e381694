/* readable_data.c - whether machines of another architecture or system can read a deployment's data, see preflight.h */
#include "operations/converge/preflight.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "core/store/resource.h"
#include "operations/bootstrap/notes.h"
#include "operations/data/data_disks.h"
#include "operations/session/resources.h"

struct check {
    struct session *session;
    const struct succession *succession;
    json_object *recorded; /* the resources */
    json_object *disks;    /* of data_disks_sound */
    const char *owner;     /* the program whose files depend on the machine, such as "PostgreSQL"; or NULL */
    bool takes_risk;
};

static bool has_key(json_object *config, const char *path)
{
    const char *name;
    json_object *holder = effect_holder_of(config, path, &name);
    return json_get(holder, name);
}

static const char *find_owner(const struct session *session, const struct blueprint *blueprint)
{
    json_object *native = json_get_object(session->topology->description, "native_data");
    const char *key = json_get_string(native, "if");
    bool applies = !key || (has_key(record_config(session->record), key) && has_key(blueprint->config, key));
    return applies ? json_get_string(native, "of") : NULL;
}

static bool keeps_disk(const struct check *check, const char *node)
{
    return json_get(check->disks, node) && !json_has_string(check->succession->emptied, node);
}

/* A cluster's members copy each other's files. Returns the choice of one that stays, or NULL. */
static json_object *find_source(const struct check *check)
{
    json_each_member(choice_nodes(record_choices(check->session->record)), node, choice) {
        bool stays = json_get(choice_nodes(check->succession->blueprint->choices), node) &&
                     !json_has_string(check->succession->emptied, node);
        if (stays && check->session->topology->ops.topology.release && record_has_worked(check->session->record))
            return choice;
    }
    return NULL;
}

/* text: taken over. */
static int warn(const struct check *check, const char *node, char *text, memories_error **error)
{
    AUTO_FREE char *owned = text, *where = text_format("node %s", node);
    return !owned || !where || notes_warn(check->succession->blueprint->notes, where, owned) ? error_no_memory(error)
                                                                                             : 0;
}

static int check_architecture(const struct check *check, const char *node, const char *from, const char *to,
                              memories_error **error)
{
    const char *id = check->session->id;
    if (!from || !to || text_equals(from, to))
        return 0;
    if (!check->owner)
        return warn(check, node,
                    text_format("the node's data disk moves from the CPU architecture %s to %s without conversion; a "
                                "database on the disk may need a dump and a restore",
                                from, to),
                    error);

    error_set(error, MEMORIES_UNSUPPORTED,
              "%s would get %s's data files from %s, but its new machine has the CPU architecture %s", node,
              check->owner, from, to);
    error_cause(error, "the data files depend on the CPU architecture, so on another architecture a database index "
                       "could silently miss rows");
    error_hint(error,
               "keep a machine type with the architecture %s; or run `memories backup %s FILE`, and deploy "
               "the new configuration with --from FILE",
               from, id);
    return MEMORIES_UNSUPPORTED;
}

static int refuse_system(const struct check *check, const char *node, const char *move, memories_error **error)
{
    const char *id = check->session->id;
    error_set(error, MEMORIES_UNSUPPORTED, "the data files of %s on %s would move %s", check->owner, node, move);
    error_cause(error,
                "another operating system may lack the version of %s that wrote the files, or may sort text "
                "differently",
                check->owner);
    error_hint(error,
               "revert the key `image`; or run `memories backup %s FILE`, and deploy the new configuration "
               "with --from FILE; or, if the new image has the same database version, add --allow-data-loss "
               "and rebuild the indexes afterwards",
               id);
    return MEMORIES_UNSUPPORTED;
}

/* A system that is only unknown is no reason to leave a node without a machine. */
static int check_system(const struct check *check, const char *node, memories_error **error)
{
    json_object *change = json_get_object(check->succession->blueprint->system_changes, node);
    if (!change || !check->owner)
        return 0;

    const char *from = json_get_string(change, "from"), *to = json_get_string(change, "to");
    AUTO_FREE char *move = text_format("from %s to %s", from ? from : "an unknown operating system",
                                       to ? to : "an image with an unknown operating system");
    if (!move)
        return error_no_memory(error);

    json_object *machine = json_find(check->recorded, "node", node);
    bool has_machine = machine && !resource_is_lost_or_broken(machine);
    if (!check->takes_risk && (has_machine || (from && to)))
        return refuse_system(check, node, move, error);
    return warn(check, node,
                text_format("the data files of %s move %s; the new operating system must have the same version of %s, "
                            "and you must rebuild the indexes afterwards",
                            check->owner, move, check->owner),
                error);
}

static int check_node(const struct check *check, const char *node, json_object *choice, memories_error **error)
{
    json_object *source = NULL;
    if (keeps_disk(check, node))
        source = json_get(choice_nodes(record_choices(check->session->record)), node);
    else if (check->owner)
        source = find_source(check);
    if (!source)
        return 0;

    /* A member that stays as it is gets no files. */
    json_object *before = json_get(choice_nodes(record_choices(check->session->record)), node);
    const char *from = json_get_string(source, "architecture"), *to = json_get_string(choice, "architecture");
    if (json_says(before, "architecture", to))
        from = to;
    return FIRST_FAILURE(check_architecture(check, node, from, to, error), check_system(check, node, error));
}

int preflight_check_data(struct session *session, const struct succession *succession, bool takes_risk,
                         memories_error **error)
{
    if (!json_get_bool(session->provider->description, "checks_successors", false))
        return 0;

    AUTO_JSON json_object *recorded = session_recorded(session, error);
    AUTO_JSON json_object *disks = data_disks_sound(session, recorded);
    if (!recorded || !disks)
        return recorded ? error_no_memory(error) : MEMORIES_FAILED;

    const struct check check = {
        session, succession, recorded, disks, find_owner(session, succession->blueprint), takes_risk,
    };
    json_each_member(choice_nodes(succession->blueprint->choices), node, choice) {
        int failed = check_node(&check, node, choice, error);
        if (failed)
            return failed;
    }
    return 0;
}
