/* quota.c - what fits into an account's quotas, see quota.h */
#include "plugins/common/cloud/prepare/quota.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/plugin.h"

/* The smallest cluster that survives the loss of a node. */
#define CLUSTER_NODES 3

static bool would_fit(struct preparation *preparation, quota_test *fits, struct demand *demands, size_t count)
{
    struct demand *asked = preparation->demands;
    size_t asked_count = preparation->count;
    preparation->demands = demands;
    preparation->count = count;
    bool does_fit = fits(preparation);
    preparation->demands = asked;
    preparation->count = asked_count;
    return does_fit;
}

/* ---- Fewer nodes ---- */

struct role {
    const char *name;
    size_t asked, existing;
    size_t count;  /* that is being tried */
    size_t placed; /* counts up to it */
};

struct reduction {
    struct preparation *preparation;
    quota_test *fits;
    struct role *roles; /* in the order of the spec; there is room for one for each node */
    size_t role_count;
    struct demand *kept;
};

/* Adds the role if it is new. */
static struct role *role_of(struct reduction *reduction, const struct demand *demand)
{
    const char *name = json_get_string(demand->node, "role");
    for (size_t i = 0; i < reduction->role_count; i++)
        if (!strcmp(reduction->roles[i].name, name))
            return &reduction->roles[i];
    reduction->roles[reduction->role_count].name = name;
    return &reduction->roles[reduction->role_count++];
}

static bool counts_fit(struct reduction *reduction)
{
    struct preparation *preparation = reduction->preparation;
    size_t count = 0;
    for (size_t i = 0; i < reduction->role_count; i++)
        reduction->roles[i].placed = reduction->roles[i].existing;
    for (size_t i = 0; i < preparation->count; i++) {
        const struct demand *demand = &preparation->demands[i];
        struct role *role = role_of(reduction, demand);
        if (demand->earlier || role->placed++ < role->count)
            reduction->kept[count++] = *demand;
    }
    return would_fit(preparation, reduction->fits, reduction->kept, count);
}

static json_object *group_of(const struct preparation *preparation, const struct role *role)
{
    return json_get_object(json_get_object(json_get_object(preparation->spec, "scaling"), "groups"), role->name);
}

/* Bisects for the largest count that fits; if none does, the role is left with the least. Only the group that follows
 * the load gets an even count, since the others may vote. */
static void reduce(struct reduction *reduction, struct role *role)
{
    const char *automatic = json_get_string(json_get_object(reduction->preparation->spec, "scaling"), "automatic");
    size_t allowed = (size_t)json_get_int(group_of(reduction->preparation, role), "min", 1);
    size_t least = allowed > role->existing ? allowed : role->existing, low = least, high = role->asked;
    while (low + 1 < high) {
        role->count = low + (high - low) / 2;
        if (counts_fit(reduction))
            low = role->count;
        else
            high = role->count;
    }
    role->count = low > least && low % 2 == 0 && !text_equals(automatic, role->name) ? low - 1 : low;
}

static const char *tell_counts(const struct reduction *reduction)
{
    struct buffer text = plugin_buffer(reduction->preparation->call);
    for (size_t i = 0; i < reduction->role_count; i++) {
        const struct role *role = &reduction->roles[i];
        const char *key = json_get_string(group_of(reduction->preparation, role), "config");
        if (role->count == role->asked)
            continue;
        buffer_add(&text, text.length ? " and " : "use ");
        if (key)
            buffer_printf(&text, "`%s: %zu`", key, role->count);
        else
            buffer_printf(&text, "%zu %s%s instead of %zu", role->count, role->name, role->count == 1 ? "" : "s",
                          role->asked);
    }
    return buffer_text(&text);
}

/* The last role shrinks first: workers before their managers. */
const char *quota_fewer_nodes(struct preparation *preparation, quota_test *fits)
{
    AUTO_FREE struct role *roles = calloc(preparation->count, sizeof *roles);
    AUTO_FREE struct demand *kept = calloc(preparation->count, sizeof *kept);
    struct reduction reduction = { .preparation = preparation, .fits = fits, .roles = roles, .kept = kept };
    if (!roles || !kept)
        return NULL;
    for (size_t i = 0; i < preparation->count; i++) {
        struct role *role = role_of(&reduction, &preparation->demands[i]);
        role->count = ++role->asked;
        role->existing += preparation->demands[i].earlier != NULL;
    }
    for (size_t i = reduction.role_count; i > 0; i--) {
        reduce(&reduction, &roles[i - 1]);
        if (counts_fit(&reduction))
            return tell_counts(&reduction);
    }
    return NULL;
}

/* ---- Another type ---- */

bool quota_may_change_type(const struct preparation *preparation)
{
    for (size_t i = 0; i < preparation->count; i++) {
        const struct demand *demand = &preparation->demands[i];
        if (text_equals(json_get_string(demand->earlier, preparation->terms->type_key), demand->chosen_type))
            return false;
    }
    return true;
}

bool quota_fits_type(struct preparation *preparation, quota_test *fits, const char *type)
{
    AUTO_FREE struct demand *demands = calloc(preparation->count, sizeof *demands);
    if (!demands)
        return false;
    for (size_t i = 0; i < preparation->count; i++) {
        demands[i] = preparation->demands[i];
        demands[i].type = demands[i].chosen_type = type;
    }
    return would_fit(preparation, fits, demands, preparation->count);
}

const char *quota_hint(const struct preparation *preparation, const char *type, const char *fewer_nodes,
                       const char *otherwise)
{
    struct buffer text = plugin_buffer(preparation->call);
    if (!otherwise)
        return NULL;
    if (type)
        buffer_printf(&text, "say `%s: %s`, ", preparation->terms->type_key, type);
    if (fewer_nodes)
        buffer_printf(&text, "%s%s, ", type ? "or " : "", fewer_nodes);
    buffer_printf(&text, "%s%s", text.length ? "or " : "", otherwise);
    return buffer_text(&text);
}

/* ---- How many default nodes fit ---- */

void quota_room_narrow(struct quota_room *room, const char *name, double limit, double used, double per_node)
{
    double left = limit > used ? (limit - used) / per_node : 0;
    int64_t nodes = left < INT32_MAX ? (int64_t)left : INT32_MAX;
    if (limit >= 0 && (!room->name || nodes < room->nodes))
        *room = (struct quota_room){ name, limit, used, nodes };
}

void doctor_add_quota(struct doctor *doctor, const struct quota_room *room, const char *region,
                      const char *how_to_raise)
{
    struct memories_call *call = doctor->call;
    if (!room->name) {
        doctor_add(doctor, "quota", "warning", plugin_format(call, "none is known for default nodes in %s", region),
                   "`memories plan` checks a configuration against the region");
        return;
    }
    const char *text =
        plugin_format(call, "allows %" PRId64 " more default node%s in %s (%s: %.0f of %.0f in use)", room->nodes,
                      room->nodes == 1 ? "" : "s", region, room->name, room->used, room->limit);
    if (room->nodes >= CLUSTER_NODES)
        doctor_add(doctor, "quota", "ok", text, NULL);
    else
        doctor_add(doctor, "quota", "warning", text,
                   plugin_format(call, "for a cluster of %d, ask for more: %s", CLUSTER_NODES, how_to_raise));
}
