/* quota.c - what fits into an account's quotas, see quota.h */
#include "plugins/common/cloud/prepare/quota.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/plugin.h"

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

/* Fills `kept` by the roles' counts, and returns their sum. */
static size_t keep_counts(struct reduction *reduction)
{
    struct preparation *preparation = reduction->preparation;
    size_t count = 0;
    for (size_t i = 0; i < reduction->role_count; i++)
        reduction->roles[i].placed = reduction->roles[i].existing;
    array_each(preparation->demands, preparation->count, demand) {
        struct role *role = role_of(reduction, demand);
        if (demand->earlier || role->placed++ < role->count)
            reduction->kept[count++] = *demand;
    }
    return count;
}

static bool counts_fit(struct reduction *reduction)
{
    return would_fit(reduction->preparation, reduction->fits, reduction->kept, keep_counts(reduction));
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
    json_object *group = group_of(reduction->preparation, role);
    size_t allowed = (size_t)json_get_int(group, "min", json_get_int(group, "fewest", 1));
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

/* The key that sets a role's count, or NULL. A cluster's members are no scaling group: `scale` does not take them. */
static const char *key_of(const struct preparation *preparation, const struct role *role)
{
    if (text_equals(json_get_string(preparation->spec, "topology"), "consensus"))
        return json_get(preparation->cloud->config, "node_specs") ? NULL : "consensus.min_nodes";
    return json_get_string(group_of(preparation, role), "config");
}

static const char *tell_counts(const struct reduction *reduction)
{
    struct buffer text = plugin_buffer(reduction->preparation->call);
    array_each(reduction->roles, reduction->role_count, role) {
        const char *key = key_of(reduction->preparation, role);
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

/* The last role shrinks first: workers before their managers. NULL: no number fits that the spec allows and that keeps
 * the existing nodes; each role is left with its least. */
static const char *advise_fewer(struct reduction *reduction)
{
    for (size_t i = 0; i < reduction->role_count; i++)
        reduction->roles[i].count = reduction->roles[i].asked;
    for (size_t i = reduction->role_count; i > 0; i--) {
        reduce(reduction, &reduction->roles[i - 1]);
        if (counts_fit(reduction))
            return tell_counts(reduction);
    }
    return NULL;
}

/* ---- Another type ---- */

bool quota_may_change_type(const struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (text_equals(json_get_string(demand->earlier, preparation->terms->type_key), demand->chosen_type))
            return false;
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

/* ---- The hint ---- */

/* After advise_fewer has failed: a type with which the fewest nodes fit, and then as many of them as do. */
static int32_t advise_both(struct reduction *reduction, quota_type_search *search, struct buffer *text)
{
    struct preparation *preparation = reduction->preparation;
    struct demand *asked = preparation->demands;
    size_t asked_count = preparation->count, least = keep_counts(reduction);
    const char *type;
    if (least == 0 || least == asked_count)
        return MEMORIES_OK;
    preparation->demands = reduction->kept;
    preparation->count = least;
    int32_t code = search(preparation, reduction->fits, &type);
    preparation->demands = asked;
    preparation->count = asked_count;
    if (code || !type)
        return code;
    for (size_t i = 0; i < asked_count; i++)
        asked[i].type = asked[i].chosen_type = type;
    const char *fewer = advise_fewer(reduction);
    if (fewer)
        buffer_printf(text, "set `%s: %s` and %s, or ", preparation->terms->type_key, type, fewer);
    return MEMORIES_OK;
}

int32_t quota_hint(struct preparation *preparation, quota_test *fits, quota_type_search *search, const char *otherwise,
                   const char **hint)
{
    AUTO_FREE struct role *roles = calloc(preparation->count, sizeof *roles);
    AUTO_FREE struct demand *kept = calloc(preparation->count, sizeof *kept);
    struct reduction reduction = { .preparation = preparation, .fits = fits, .roles = roles, .kept = kept };
    if (!roles || !kept || !otherwise)
        return plugin_no_memory(preparation->call);
    array_each(preparation->demands, preparation->count, demand) {
        struct role *role = role_of(&reduction, demand);
        role->asked++;
        role->existing += demand->earlier != NULL;
    }
    struct buffer text = plugin_buffer(preparation->call);
    const char *fewer = advise_fewer(&reduction), *type = NULL;
    int32_t code = search ? search(preparation, fits, &type) : MEMORIES_OK;
    if (type)
        buffer_printf(&text, "set `%s: %s`, or ", preparation->terms->type_key, type);
    if (fewer)
        buffer_printf(&text, "%s, or ", fewer);
    if (!code && search && !type && !fewer)
        code = advise_both(&reduction, search, &text);
    buffer_add(&text, otherwise);
    *hint = buffer_text(&text);
    return code;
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
        doctor_add(doctor, "quota", "warning",
                   plugin_format(call, "no quota is known for the default node type in %s", region),
                   "to check whether a configuration fits the region's quotas, run `memories plan`");
        return;
    }
    const char *text =
        plugin_format(call, "allows %" PRId64 " more node%s of the default type in %s (%s: %.0f of %.0f in use)",
                      room->nodes, room->nodes == 1 ? "" : "s", region, room->name, room->used, room->limit);
    if (room->nodes >= CLUSTER_NODES)
        doctor_add(doctor, "quota", "ok", text, NULL);
    else
        doctor_add(doctor, "quota", "warning", text,
                   plugin_format(call, "for a cluster of %d nodes, request a quota increase: %s", CLUSTER_NODES,
                                 how_to_raise));
}

void doctor_refuse_region(struct doctor *doctor, const char *cloud, const char *region, const char *hint)
{
    for (size_t i = json_count(doctor->checks); i > 0; i--)
        if (text_equals(json_get_string(json_at(doctor->checks, i - 1), "name"), "region"))
            json_object_array_del_idx(doctor->checks, i - 1, 1);
    doctor_add(doctor, "region", "failed", plugin_format(doctor->call, "%s has no region %s", cloud, region), hint);
}
