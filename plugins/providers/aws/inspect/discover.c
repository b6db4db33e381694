/*
 * discover.c - finds the objects of deployments in a region by their tags, see discovery.h
 *
 * Ties between objects, and what IAM, CloudWatch Logs and SNS keep, are not found but known by name from what the
 * configuration leads to: the core looks for them by read.
 */
#include "plugins/providers/aws/inspect/discover.h"

#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/api/failure.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "plugins/providers/aws/nodes/user_data.h"
#include "sdk/kit/plugin.h"

static struct aws *provider_of(const struct discovery *discovery)
{
    return (struct aws *)discovery->cloud;
}

/* ---- Where ---- */

/* A zone somewhere in the configuration names its region. */
static const char *zone_in(json_object *value)
{
    const char *zone = json_get_string(value, "zone");
    if (!zone && json_object_is_type(value, json_type_object)) {
        json_each_member(value, name, inner)
            zone = zone ? zone : zone_in(inner);
    }
    json_each_while(value, element, !zone && json_object_is_type(value, json_type_array))
        zone = zone_in(element);
    return zone;
}

static int32_t find_region(struct discovery *discovery)
{
    json_object *config = discovery->cloud->config;
    /* The environment may have changed since the deployment was made. */
    discovery->region = aws_noted_region(provider_of(discovery), discovery->call);
    if (!discovery->region)
        discovery->region = json_get_string(config, "region");
    if (!discovery->region)
        discovery->region = aws_region_of_zone(discovery->call, zone_in(config));
    if (!discovery->region) {
        const struct settings *settings = aws_client_settings(&provider_of(discovery)->client, discovery->call);
        if (!settings)
            return MEMORIES_INVALID;
        discovery->region = settings_region(settings);
    }
    if (discovery->region)
        return aws_check_region(discovery->call, discovery->region);
    return plugin_fail(discovery->call, MEMORIES_INVALID, "region",
                       "specify a region, for example with --region us-west-2, or set AWS_REGION",
                       "no AWS region is set to search in");
}

/* ---- What is marked ---- */

/* What its kind sees of it; false: nothing any more. */
static bool look(const struct snapshot *snapshot, const struct kind *kind, const char *key, const char *token,
                 struct observed *observed)
{
    const struct memories_operation operation = {
        .size = sizeof operation, .key = key, .type = kind->type, .token = token
    };
    const struct object object = { .operation = &operation, .kind = kind };
    *observed = (struct observed){ .state = MEMORIES_STATE_ABSENT };
    kind_look(snapshot, &object, observed);
    return observed->state != MEMORIES_STATE_ABSENT && observed->outputs;
}

static void add_resource(struct discovery *discovery, const struct snapshot *snapshot, json_object *home,
                         const struct kind *kind, json_object *item)
{
    json_object *tags = json_get_array(item, "tagSet");
    const char *deployment = tag_of(tags, TAG_DEPLOYMENT);
    struct identity identity = { .key = tag_of(tags, TAG_KEY), .token = tag_of(tags, TAG_TOKEN) };
    struct observed observed;
    if (!deployment || (kind->identify && !kind->identify(discovery->call, item, &identity)) || !identity.key)
        return;
    if (!look(snapshot, kind, identity.key, identity.token ? identity.token : "", &observed)) {
        json_object_put(observed.outputs);
        return;
    }
    discovery->failed |= json_set(observed.outputs, "home", json_ref(home));
    const struct found_resource found = {
        deployment, identity.key, kind->type, identity.token, identity.node, observed.state,
    };
    discovery_add(discovery, &found, observed.outputs);
}

/* The key of the alarm memories-ID-NODE-NUMBER-WATCHED (lower/watch.c), given what follows the id; NULL: it has another
 * form. A number in the node's place is the end of another deployment's id, which was made in the same second. */
static const char *alarm_key(struct memories_call *call, const char *rest)
{
    const char *watched = strrchr(rest, '-'), *number = watched;
    while (number && number > rest && isdigit((unsigned char)number[-1]))
        number--;
    if (number == watched || number - rest < 2 || number[-1] != '-' || isdigit((unsigned char)*rest))
        return NULL;
    return plugin_format(call, "alarm/%.*s/%s", (int)(number - rest - 1), rest, number);
}

/* Alarms are listed without their tags, and are known by their names. */
static void add_alarms(struct discovery *discovery, const struct aws_list *list, json_object *home)
{
    size_t prefix_length = strlen("memories--") + strlen(discovery->deployment);
    /* The permissions for CloudWatch may be left out. */
    if (list->error.code && list->error.code != MEMORIES_DENIED)
        plugin_log(discovery->call, MEMORIES_LOG_WARNING,
                   "can't search AWS for CloudWatch alarms that are missing from the stored state: %s",
                   list->error.message);
    json_each(list->items, item) {
        const char *name = json_get_string(item, "AlarmName");
        const char *key =
            name && strlen(name) > prefix_length ? alarm_key(discovery->call, name + prefix_length) : NULL;
        if (!key)
            continue;
        const struct found_resource found = {
            .deployment = discovery->deployment, .key = key, .type = kind_alarm.type, .state = MEMORIES_STATE_READY
        };
        json_object *outputs = json_object_new_object();
        discovery->failed |= json_set_string(outputs, "name", name) | json_set(outputs, "home", json_ref(home));
        discovery_add(discovery, &found, outputs);
    }
}

/* Deployments without data disks work with a policy that does not let anybody list volumes. */
static bool may_lack_volumes(const struct snapshot *snapshot)
{
    json_each_while(snapshot->lists[LIST_INSTANCES].items, instance, snapshot->deployment)
        if (json_says(instance_volume_at(instance, USER_DATA_DEVICE), "deleteOnTermination", "false"))
            return false;
    return text_equals(snapshot->lists[LIST_VOLUMES].code, "UnauthorizedOperation");
}

/* Fails if any list of EC2 fails, because an incomplete answer would look complete. */
static int32_t take_snapshot(struct discovery *discovery, struct snapshot *snapshot)
{
    const struct snapshot_scope scope = { .deployment = discovery->deployment };
    snapshot->wanted[LIST_CALLER] = true;
    snapshot->wanted[LIST_ALARMS] = discovery->deployment != NULL;
    for (size_t i = 0; i < KINDS_COUNT; i++)
        snapshot->wanted[kinds[i]->list] |= kinds[i]->tag_type != NULL;
    int32_t code = snapshot_take(snapshot, provider_of(discovery), discovery->call, discovery->region, &scope);
    for (int list = 0; !code && list < LIST_COUNT; list++)
        if (snapshot->lists[list].error.code && list != LIST_ALARMS &&
            !(list == LIST_VOLUMES && may_lack_volumes(snapshot)))
            code = plugin_host->fail(discovery->call, &snapshot->lists[list].error);
    return code;
}

static void add_marked(struct discovery *discovery, const struct snapshot *snapshot)
{
    const char *account = json_get_string(json_at(snapshot->lists[LIST_CALLER].items, 0), "Account");
    AUTO_JSON json_object *home = json_object_new_object();
    if (account)
        aws_note_account(provider_of(discovery), account);
    discovery->place =
        plugin_format(discovery->call, "%s of the account %s", discovery->region, account ? account : "?");
    discovery->failed |= json_fill(home, JSON_TEXT("account", account), JSON_TEXT("region", discovery->region),
                                   JSON_TEXT("partition", aws_partition_of(discovery->region)->id));
    for (size_t i = 0; i < KINDS_COUNT; i++) {
        json_object *items = kinds[i]->tag_type ? snapshot->lists[kinds[i]->list].items : NULL;
        json_each(items, item)
            add_resource(discovery, snapshot, home, kinds[i], item);
    }
    if (!discovery->deployment)
        return;
    add_alarms(discovery, &snapshot->lists[LIST_ALARMS], home);
    discovery->failed |= discover_choices(discovery->call, snapshot, discovery->deployment, home, discovery->choices);
}

static int32_t find_marked(struct discovery *discovery)
{
    AUTO_SNAPSHOT struct snapshot snapshot = { 0 };
    int32_t code = take_snapshot(discovery, &snapshot);
    if (!code)
        add_marked(discovery, &snapshot);
    return code || !discovery->deployment ? code : discover_balancer(discovery);
}

/* ---- What differs ---- */

/* The first disks are in no list by tags. A policy of an earlier version does not show them. */
static int32_t add_root_volumes(struct discovery *discovery, struct snapshot *snapshot)
{
    AUTO_JSON json_object *ids = json_object_new_object();
    json_each(snapshot->lists[LIST_INSTANCES].items, instance)
        if (instance_root_volume(instance))
            discovery->failed |= json_set_string(ids, instance_root_volume(instance), "");
    return snapshot_add_by_id(snapshot, provider_of(discovery), discovery->region, LIST_VOLUMES, ids);
}

/* What `recover` accepts as it is. */
static int compare_for_drift(const struct snapshot *snapshot, const struct objects *objects,
                             const struct object *object, json_object *names)
{
    if (object->kind == &kind_instance)
        return instance_compare_parts(snapshot, object, names);
    return object->kind == &kind_load_balancer ? listeners_add_foreign(snapshot, objects, names) : 0;
}

static int32_t compare_objects(struct discovery *discovery, struct objects *objects)
{
    AUTO_SNAPSHOT struct snapshot snapshot = { 0 };
    int32_t code = objects_snapshot(objects, &snapshot);
    if (!code && discovery->differences)
        code = add_root_volumes(discovery, &snapshot);

    array_each_while(objects->items, objects->count, object, !code) {
        const struct memories_error_detail *error = &snapshot.lists[object->kind->list].error;
        AUTO_JSON json_object *names = json_object_new_array();
        if (error->code)
            code = plugin_host->fail(objects->call, error);
        else if (object->inputs)
            discovery->failed |= kind_compare(&snapshot, object, names);
        if (!code && discovery->differences)
            discovery->failed |= compare_for_drift(&snapshot, objects, object, names);
        discovery_note_changed(discovery, object->operation->key, names);
    }
    return code;
}

/* ---- Secrets ---- */

static bool is_first_instance(const struct objects *objects, const struct object *object)
{
    size_t first = 0;
    while (first < objects->count && !json_get(objects->items[first].inputs, "bootstrap"))
        first++;
    return object == objects->items + first;
}

/* AWS tells the user data of one instance a request. Any of them tells the login key, if there is one. */
static bool ask_user_data(struct objects *objects, struct object *object, struct aws_request *request)
{
    json_object *files = json_get_array(json_get_object(object->inputs, "bootstrap"), "files");
    if (!json_find_having(files, "secret") && !is_first_instance(objects, object))
        return false;
    AUTO_JSON json_object *parameters = json_object_new_object();
    int failed = json_set_string(parameters, "Attribute", "userData") |
                 json_set_string(parameters, "InstanceId", object_text(object, "instance_id"));
    *request = (struct aws_request){ &aws_ec2, "DescribeInstanceAttribute", failed ? NULL : STEAL(parameters) };
    return true;
}

static void take_user_data(struct objects *objects, struct object *object, const struct aws_reply *reply)
{
    object->seen = json_ref(reply->document);
    object->error = reply->error;
}

/* What may pass is asked again; who may not see it is told what is lost by that. */
static int32_t add_secrets(struct memories_call *call, const struct object *object, json_object *secrets)
{
    const char *data = json_get_string(json_get_object(object->seen, "userData"), "value");
    const struct memories_error_detail *error = &object->error;
    if (failure_may_pass(error->code))
        return plugin_host->fail(call, error);
    if (error->code)
        plugin_log(call, MEMORIES_LOG_WARNING, "the user data of %s can't be read: %s%s%s", object->operation->key,
                   error->message, error->cause ? ": " : "", error->cause ? error->cause : "");
    return data && user_data_secrets(call, data, object->inputs, secrets) ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- The slot ---- */

/* The resources as operations; in the call's memory. NULL: none left. */
static const struct memories_operation *const *operations_of(struct memories_call *call, json_object *resources)
{
    size_t count = json_count(resources);
    struct memories_operation *operations = plugin_host->allocate(call, (count + 1) * sizeof *operations);
    const struct memories_operation **pointers = plugin_host->allocate(call, (count + 1) * sizeof *pointers);
    for (size_t i = 0; operations && pointers && i < count; i++) {
        json_object *resource = json_at(resources, i), *inputs = json_get_object(resource, "inputs");
        json_object *outputs = json_get_object(resource, "outputs");
        operations[i] = (struct memories_operation){
            .size = sizeof operations[i],
            .key = json_get_string(resource, "key"),
            .type = json_get_string(resource, "type"),
            .token = "",
            .inputs = inputs ? json_object_to_json_string(inputs) : NULL,
            .outputs = outputs ? json_object_to_json_string(outputs) : NULL,
        };
        pointers[i] = &operations[i];
    }
    return operations ? pointers : NULL;
}

static int32_t compare_all(struct discovery *discovery, json_object *resources)
{
    const struct memories_operation *const *operations = operations_of(discovery->call, resources);
    struct objects objects;
    if (!operations)
        return plugin_no_memory(discovery->call);
    if (!json_count(resources))
        return MEMORIES_OK;
    int32_t code = FIRST_FAILURE(
        objects_parse(&objects, discovery->cloud, discovery->call, operations, json_count(resources), kind_of),
        objects_open(&objects), compare_objects(discovery, &objects));
    if (!code && discovery->secrets)
        code = objects_ask(&objects, &(struct errand){ ask_user_data, take_user_data, false });
    for (size_t i = 0; !code && discovery->secrets && i < objects.count; i++)
        code = add_secrets(discovery->call, &objects.items[i], discovery->secrets);
    objects_clear(&objects);
    return code;
}

int32_t aws_discover(void *instance, struct memories_call *call, const char *request)
{
    static const struct discovery_steps steps = { find_region, find_marked, compare_all };
    return discovery_run(instance, call, request, &steps);
}
