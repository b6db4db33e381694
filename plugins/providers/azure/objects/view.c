/* view.c - the objects in a resource group, see looks.h */
#include "plugins/providers/azure/objects/looks.h"

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* There is a list of all objects in a group, but it has only a few of their members. Parts of other objects are only
 * in that one. */
static bool needs_own_list(const struct kind *kind, bool whole)
{
    return kind->provider && !kind->part && (whole || kind->tell || kind->is_detailed);
}

/* Whether an object of the batch needs all members of this kind: for the steps of its change, or because a request that
 * created it together with others has failed, and the common list does not show for which of them. */
static bool is_needed_whole(const struct objects *batch, const struct kind *kind)
{
    array_each_while(batch->items, batch->count, object, batch) {
        bool is_for_steps = object->kind->advanced_with && object->kind->advanced_with(object) == kind;
        if (!object->answered && (is_for_steps || (object->kind == kind && kind->create_all && object->error.code)))
            return true;
    }
    return false;
}

static const char *own_path(struct memories_call *call, const struct kind *kind, const char *scope)
{
    return kind_path(call, kind, plugin_format(call, "%s/providers/%s", scope, kind->provider), NULL);
}

/* ---- Whether machines run ---- */

static json_object *status_of(json_object *item)
{
    return json_get_object(json_get_object(item, "properties"), "instanceView");
}

static const char *status_path(struct memories_call *call, const struct kind *kind, json_object *home)
{
    const char *scope = plugin_format(call, "/subscriptions/%s", json_get_string(home, "subscription"));
    const char *path = scope ? own_path(call, kind, scope) : NULL;
    return path ? url_query(call, path, "statusOnly", "true", NULL) : NULL;
}

static const char *key_of(struct memories_call *call, json_object *item)
{
    return id_key(call, json_get_string_or(item, "id", ""));
}

static int set_status(json_object *item, json_object *status)
{
    json_object *properties = json_get_object(item, "properties");
    return properties && status ? json_set(properties, "instanceView", json_ref(status)) : 0;
}

/* The two lists need not write an id in the same case. */
static int join_statuses(struct memories_call *call, json_object *items, json_object *statuses)
{
    AUTO_JSON json_object *by_id = json_object_new_object();
    int failed = !by_id;
    json_each_while(statuses, status, !failed) {
        const char *id = key_of(call, status);
        failed = !id || json_set(by_id, id, json_ref(status));
    }
    json_each_while(items, item, !failed) {
        const char *id = key_of(call, item);
        failed = !id || set_status(item, status_of(json_get(by_id, id)));
    }
    return failed;
}

/* The group may hold machines that another batch has just created, or those of another deployment. */
static bool lacks_status(const struct view *view, json_object *item)
{
    if (status_of(item))
        return false;
    array_each_while(view->batch->items, view->batch->count, object, view->batch)
        if (!object->answered && is_same_id(object_id(view->batch, object), json_get_string(item, "id")))
            return true;
    return !view->batch;
}

/* Asks one by one for those that the subscription's list lacks: it may be refused, or behind the group's. */
static int32_t ask_statuses(struct view *view, struct azure *azure, struct memories_call *call, size_t k)
{
    json_object *items = view->items[k];
    struct rest_list *lists = plugin_allocate(call, (json_count(items) + 1) * sizeof *lists);
    size_t count = 0;
    if (!lists)
        return plugin_no_memory(call);
    json_each(items, item) {
        if (!lacks_status(view, item))
            continue;
        lists[count] = azure_list_at(kind_path(call, kinds[k], json_get_string(item, "id"), "/instanceView"));
        lists[count++].member = NULL; /* the reply is one object */
    }
    int32_t code = azure_collect(&azure->client, call, lists, count);
    for (size_t i = 0, at = 0; !code && at < count; i++) {
        if (!lacks_status(view, json_at(items, i)))
            continue;
        const struct rest_list *list = &lists[at++];
        if (list->error.code && list->reason != REASON_NOT_FOUND)
            view->errors[k] = list->error;
        else if (set_status(json_at(items, i), json_at(list->items, 0)))
            code = plugin_no_memory(call);
    }
    rest_lists_clear(lists, count);
    return code;
}

static int32_t take_statuses(struct view *view, struct azure *azure, struct memories_call *call, size_t k,
                             const struct rest_list *list)
{
    if (list->error.code == MEMORIES_THROTTLED) /* more requests would make that worse */
        return plugin_host->fail(call, &list->error);
    if (join_statuses(call, view->items[k], list->items))
        return plugin_no_memory(call);
    return ask_statuses(view, azure, call, k);
}

/* ---- Lists ---- */

/* Notes why a kind can't be listed. What is about the credentials or the subscription, or will pass, is reported. */
static int32_t take_error(struct view *view, struct memories_call *call, size_t k,
                          const struct memories_error_detail *error, unsigned reason)
{
    if (!error->code || reason == REASON_NOT_FOUND) /* without the group, the list is empty */
        return MEMORIES_OK;
    if (reason != REASON_PERMISSION && reason != REASON_SERVICE_OFF && error->code != MEMORIES_INVALID)
        return plugin_host->fail(call, error);
    view->errors[k] = *error;
    return MEMORIES_OK;
}

static int32_t take_list(struct view *view, struct memories_call *call, size_t k, const struct rest_list *list,
                         bool is_common)
{
    int failed = !(view->items[k] = json_object_new_array());
    json_each_while(list->items, item, !failed)
        if (!is_common || is_same_id(json_get_string(item, "type"), kinds[k]->provider))
            failed = json_add(view->items[k], json_ref(item));
    return failed ? plugin_no_memory(call) : take_error(view, call, k, &list->error, list->reason);
}

static int32_t ask(struct view *view, struct azure *azure, struct memories_call *call, json_object *home,
                   const bool wanted[KINDS_COUNT], bool whole)
{
    const char *group = group_id(call, home);
    struct rest_list lists[2 * KINDS_COUNT] = { 0 }, *of[KINDS_COUNT] = { NULL }, *common = NULL;
    size_t count = 0;
    for (size_t k = 0; group && k < KINDS_COUNT; k++) {
        bool is_whole = is_needed_whole(view->batch, kinds[k]);
        if (!(wanted[k] || is_whole) || !kinds[k]->provider)
            continue;
        if (needs_own_list(kinds[k], whole || is_whole)) {
            of[k] = &lists[count++];
            *of[k] = azure_list_at(own_path(call, kinds[k], group));
        } else if (!(of[k] = common)) {
            of[k] = common = &lists[count++];
            *common = azure_list_at(kind_path(call, &kind_group, group, "/resources"));
        }
        if (kinds[k]->has_status) /* behind its own list */
            lists[count++] = azure_list_at(status_path(call, kinds[k], home));
    }
    if (!group)
        return plugin_no_memory(call);
    int32_t code = azure_collect(&azure->client, call, lists, count);
    for (size_t k = 0; !code && k < KINDS_COUNT; k++) {
        if (of[k])
            code = take_list(view, call, k, of[k], of[k] == common);
        if (!code && of[k] && kinds[k]->has_status)
            code = take_statuses(view, azure, call, k, of[k] + 1);
    }
    rest_lists_clear(lists, count);
    return code;
}

static int32_t ask_group(struct view *view, struct azure *azure, struct memories_call *call, json_object *home)
{
    struct rest_request request = { .method = "GET", .path = kind_path(call, &kind_group, group_id(call, home), NULL) };
    AUTO_REPLY struct rest_reply reply = { 0 };
    int32_t code = azure_send(&azure->client, call, &request, 1, &reply);
    if (!code && !reply.error.code)
        view->group = json_ref(reply.document);
    else if (!code)
        code = take_error(view, call, kind_index(&kind_group), &reply.error, reply.reason);
    return code;
}

static int32_t fill(struct view *view, struct azure *azure, struct memories_call *call, json_object *home,
                    const bool asked[KINDS_COUNT], enum view_use use)
{
    bool wanted[KINDS_COUNT] = { false }, tells = use != VIEW_COMPARE;
    for (size_t i = 0; i < KINDS_COUNT; i++) {
        wanted[i] |= asked[i];
        for (const struct kind *const *other = kinds[i]->told_by; tells && asked[i] && other && *other; other++)
            wanted[kind_index(*other)] = true;
    }
    int32_t code = wanted[kind_index(&kind_group)] ? ask_group(view, azure, call, home) : MEMORIES_OK;
    return code ? code : ask(view, azure, call, home, wanted, use != VIEW_TELL);
}

int32_t view_open(struct view *view, struct azure *azure, struct memories_call *call, json_object *home,
                  const bool asked[KINDS_COUNT], enum view_use use)
{
    *view = (struct view){ 0 };
    int32_t code = fill(view, azure, call, home, asked, use);
    for (size_t k = 0; !code && k < KINDS_COUNT; k++)
        if (view->errors[k].code)
            code = plugin_host->fail(call, &view->errors[k]);
    return code;
}

int32_t view_open_partly(struct view *view, const struct objects *batch, const bool asked[KINDS_COUNT])
{
    *view = (struct view){ .batch = batch };
    return fill(view, azure_of(batch), batch->call, batch->home, asked, VIEW_TELL);
}

const struct memories_error_detail *view_error(const struct view *view, const struct kind *kind)
{
    const struct memories_error_detail *error = &view->errors[kind_index(kind)];
    for (const struct kind *const *other = kind->told_by; !error->code && other && *other; other++)
        error = &view->errors[kind_index(*other)];
    return error->code ? error : NULL;
}

void view_clear(struct view *view)
{
    json_object_put(view->group);
    for (size_t i = 0; i < KINDS_COUNT; i++)
        json_object_put(view->items[i]);
}

json_object *view_find(const struct view *view, const struct kind *kind, const char *id)
{
    return kind->provider ? id_find(view->items[kind_index(kind)], "id", id) : view->group;
}
