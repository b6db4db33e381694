/* slots.c - logical slots that postgres.slots does not name; node/postgresql/adopting_launcher.py adopts them */
#include "postgres.h"

static bool is_logical(json_object *shared)
{
    return json_says(json_get(json_get(shared, "postgresql"), "parameters"), "wal_level", "logical");
}

void postgres_plan_slots(struct spec *spec, json_object *shared)
{
    if (!is_logical(shared))
        return;

    if (!postgres_has_rule(spec->request, "drop_unnamed_slots")) {
        json_object *matcher = json_add_new_object(json_set_new_array(shared, "ignore_slots"));
        spec->failed |= json_set_string(matcher, "type", "logical");
    } else if (!json_get(shared, "slots")) {
        spec_warn(spec, "logical replication slots are refused unless they are listed in postgres.slots, because "
                        "unlisted slots would not survive a switchover (with defaults: \"1.0\" unlisted slots are "
                        "adopted and copied to the standbys)");
    }
}

bool postgres_adopts_slots(json_object *settings)
{
    return json_get(json_get(settings, "shared"), "ignore_slots");
}

bool postgres_standbys_adopt_slots(const struct postgres *cluster)
{
    return postgres_adopts_slots(cluster->settings) && cluster->primary && !postgres_tag(cluster->primary, "orders");
}

bool postgres_lacks_slots(const struct postgres *cluster, const struct node *standby)
{
    json_object *needed = postgres_tag(cluster->primary, "slots"), *copied = postgres_tag(standby, "slots");
    if (!copied)
        return postgres_standbys_adopt_slots(cluster) && postgres_tag(standby, "orders");

    for (size_t i = 0; i < json_count(needed); i++)
        if (!json_has_string(copied, json_string_at(needed, i)))
            return true;
    return false;
}

/* PostgreSQL does not start with a logical slot at a lower wal_level. */
int postgres_keep_adopted_slots(json_object *present, json_object *wanted)
{
    json_object *slots = json_get_object(present, "slots");
    if (!slots || !is_logical(wanted))
        return 0;

    json_object_object_foreach(slots, name, slot) {
        bool stays = json_get_bool(slot, "adopted", false) && !json_get(json_get(wanted, "slots"), name);
        if (stays && json_set(json_ensure_object(wanted, "slots"), name, json_ref(slot)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int32_t postgres_check_slots(const struct postgres *cluster, json_object *wanted)
{
    json_object *shared = json_get(wanted, "shared");
    bool may_have_slots = !cluster->has_accounts && is_logical(json_get(cluster->settings, "shared"));
    bool drops_them = json_get(json_get(cluster->request, "wanted"), "accounts") && is_logical(shared) &&
                      !json_get(shared, "slots") && !postgres_adopts_slots(wanted);
    if (!may_have_slots || !drops_them)
        return MEMORIES_OK;

    return plugin_fail(cluster->call, MEMORIES_CONFLICT, "config.defaults",
                       "first update with defaults: \"1.0\", which keeps the existing replication slots, or list the "
                       "slots in postgres.slots",
                       "this update would drop the logical replication slots of %s", cluster->deployment);
}
