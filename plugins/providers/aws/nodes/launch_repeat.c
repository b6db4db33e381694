/*
 * launch_repeat.c - the same launch again, see instance.h
 *
 * AWS gives back the instances that it has made when the same request comes again, under the same token and for the
 * same zone. Which nodes a launch was for, and where, follows from what was due and had room at that moment. So it is
 * written into a file before the launch is sent, for a process that comes after this one was killed, and stays there
 * until the core has the instances on record.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "sdk/kit/plugin.h"

/* ---- The file: an array of launches ---- */

static bool is_launch(json_object *json)
{
    json_object *nodes = json_get_array(json, "nodes"), *tokens = json_get_array(json, "tokens");
    size_t count = json_count(nodes);
    bool whole = json_get_string(json, "token") && count <= LAUNCHED_AT_ONCE && json_count(tokens) == count;
    for (size_t i = 0; whole && i < count; i++)
        whole = json_object_is_type(json_at(nodes, i), json_type_string) &&
                json_object_is_type(json_at(tokens, i), json_type_string);
    return whole;
}

int launches_open(struct aws *aws, const char *state_dir)
{
    AUTO_FREE char *text = NULL;
    aws->launches = json_object_new_object();
    if (!aws->launches)
        return MEMORIES_NO_MEMORY;
    if (!state_dir || !aws->cloud.deployment)
        return 0;
    aws->launches_file = text_format("%s/aws/%s.json", state_dir, aws->cloud.deployment);
    if (!aws->launches_file)
        return MEMORIES_NO_MEMORY;
    /* A file that can't be read is ignored. The launches are unknown then, like those from another machine. */
    if (file_read(aws->launches_file, &text))
        return 0;
    AUTO_JSON json_object *launches = json_tokener_parse(text);
    int failed = 0;
    json_each_while(launches, launch, json_object_is_type(launches, json_type_array)) {
        json_each_string_while(json_get_array(launch, "nodes"), node, is_launch(launch))
            failed |= json_set(aws->launches, node, json_ref(launch));
    }
    return failed;
}

void launches_close(struct aws *aws)
{
    json_object_put(aws->launches);
    free(aws->launches_file);
}

static int write_launches(struct aws *aws)
{
    AUTO_JSON json_object *list = json_object_new_array(), *listed = json_object_new_object();
    int failed = !list || !listed;
    json_each_member(aws->launches, node, launch) {
        const char *token = json_get_string(launch, "token");
        if (!failed && !json_get(listed, token))
            failed = json_set_bool(listed, token, true) | json_add(list, json_ref(launch));
    }
    const char *text = failed ? NULL : json_object_to_json_string_ext(list, JSON_C_TO_STRING_PLAIN);
    AUTO_FREE char *directory = strdup(aws->launches_file);
    if (!text || !directory)
        return ENOMEM;
    *strrchr(directory, '/') = '\0';
    if (mkdir(directory, 0700) && errno != EEXIST)
        return errno;
    return fs_replace(aws->launches_file, text, strlen(text), FS_OWNER_ONLY, FS_SYNC_CONTENT, NULL);
}

/* ---- What is remembered ---- */

/* {"token", "zone", "subnet", "nodes", "tokens"} */
static json_object *launch_json(const struct launch *launch)
{
    AUTO_JSON json_object *json = json_object_new_object();
    json_object *nodes = json_set_new_array(json, "nodes"), *tokens = json_set_new_array(json, "tokens");
    int failed = json_set_string(json, "token", launch->token) | json_set_string(json, "zone", launch->zone) |
                 json_set_string(json, "subnet", launch->subnet);
    for (size_t i = 0; i < launch->count; i++)
        failed |= json_add_string(nodes, launch->nodes[i]) | json_add_string(tokens, launch->tokens[i]);
    return failed ? NULL : STEAL(json);
}

void launches_remember(struct memories_call *call, struct aws *aws, const struct launch *launches, size_t count)
{
    int failed = 0;
    pthread_mutex_lock(&aws->cloud.lock); /* also round the references, which others count too */
    for (size_t i = 0; i < count; i++) {
        AUTO_JSON json_object *json = launch_json(&launches[i]);
        for (size_t k = 0; json && k < launches[i].count; k++)
            failed |= json_set(aws->launches, launches[i].nodes[k], json_ref(json));
        failed |= !json;
    }
    int number = failed ? ENOMEM : aws->launches_file && count ? write_launches(aws) : 0;
    pthread_mutex_unlock(&aws->cloud.lock);
    if (number)
        plugin_log(call, MEMORIES_LOG_WARNING, "can't save the list of instance launches in progress: %s: %s",
                   aws->launches_file ? aws->launches_file : "memory", strerrordesc_np(number));
}

void launches_forget(struct aws *aws, const char *node)
{
    LOCK_SCOPE(&aws->cloud.lock);
    bool any = json_get(aws->launches, node);
    json_object_object_del(aws->launches, node);
    if (any && !json_object_object_length(aws->launches) && aws->launches_file) {
        unlink(aws->launches_file);
        char *slash = strrchr(aws->launches_file, '/');
        *slash = '\0';
        rmdir(aws->launches_file); /* unless other deployments have launches there */
        *slash = '/';
    }
}

void launches_settle(struct objects *objects, bool removed)
{
    array_each(objects->items, objects->count, object)
        if (object->kind == &kind_instance && (removed || object->operation->outputs))
            launches_forget(aws_of(objects), object_node(object));
}

/* The recorded launch of this attempt to create the node, or NULL. *index: the node's position in it. */
static json_object *launch_of(const struct aws *aws, const struct object *object, size_t *index)
{
    json_object *launch = json_get_object(aws->launches, object_node(object));
    json_object *tokens = json_get_array(launch, "tokens");
    for (*index = 0; *index < json_count(tokens); *index += 1)
        if (!strcmp(json_string_at(tokens, *index), object->operation->token))
            return launch;
    return NULL;
}

bool launch_is_known(struct aws *aws, const struct object *object)
{
    size_t index;
    LOCK_SCOPE(&aws->cloud.lock);
    return launch_of(aws, object, &index);
}

/* False: memory has run out. */
static bool read_launch(struct memories_call *call, json_object *known, struct launch *launch)
{
    json_object *nodes = json_get_array(known, "nodes"), *tokens = json_get_array(known, "tokens");
    const char *token = json_get_string(known, "token");
    bool whole = token;
    snprintf(launch->token, sizeof launch->token, "%s", token ? token : "");
    launch->zone = plugin_copy(call, json_get_string(known, "zone"));
    launch->subnet = plugin_copy(call, json_get_string(known, "subnet"));
    launch->count = json_count(nodes);
    for (size_t i = 0; i < launch->count; i++) {
        launch->nodes[i] = plugin_copy(call, json_string_at(nodes, i));
        launch->tokens[i] = plugin_copy(call, json_string_at(tokens, i));
        whole = whole && launch->nodes[i] && launch->tokens[i];
    }
    return whole;
}

bool launch_repeat(struct objects *objects, struct launch *launches, size_t *count, struct object *object)
{
    struct launch *launch = launches, *end = launches + *count;
    size_t index;
    pthread_mutex_lock(&objects->cloud->lock);
    json_object *known = launch_of(aws_of(objects), object, &index);
    const char *token = json_get_string(known, "token");
    while (token && launch < end && strcmp(launch->token, token) != 0)
        launch++;
    bool there = token && (launch < end || read_launch(objects->call, known, launch));
    pthread_mutex_unlock(&objects->cloud->lock);
    if (!there) {
        if (token)
            *launch = (struct launch){ 0 };
        return false;
    }
    if (launch == end) {
        launch->example = object;
        *count += 1;
    }
    launch->members[index] = object;
    return true;
}
