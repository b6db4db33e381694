/* holders.c - what still uses an object that AWS refuses to delete, see objects.h */
#include "plugins/providers/aws/objects/objects.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* How many of a list are named. */
#define HOLDERS_TOLD 5

/* A VPC's own group and route table go with it. */
static bool goes_along(json_object *item)
{
    return json_says(item, "groupName", "default") || json_find(json_get(item, "associationSet"), "main", "true");
}

/* Adds what is known of an object that still uses another: what it is attached to, its owner, and its name. Interfaces
 * that a service of AWS has created tell in their description what they are for. */
static void tell_user(struct buffer *text, json_object *item)
{
    json_object *attachment = json_get_object(item, "attachment");
    const char *description = json_get_string(item, "description");
    const char *name = tag_of(json_get_array(item, "tagSet"), "Name");
    const char *const known[][2] = { { " of the instance ", json_get_string(attachment, "instanceId") },
                                     { " of the account ", json_get_string(attachment, "instanceOwnerId") },
                                     { ": ", description ? description : json_get_string(item, "groupDescription") },
                                     { ", named ", name ? name : json_get_string(item, "groupName") } };
    bool of_instance = known[0][1] && *known[0][1];
    for (size_t i = 0; i < ARRAY_COUNT(known); i++)
        if (known[i][1] && *known[i][1] && !(i == 1 && of_instance))
            buffer_printf(text, "%s%s", known[i][0], known[i][1]);
}

static void tell_holders(struct buffer *text, const struct holder *holder, json_object *items)
{
    size_t told = 0;
    json_each_while(items, item, told < HOLDERS_TOLD) {
        const char *id = json_get_string(item, holder->id);
        if (!id || goes_along(item))
            continue;
        buffer_printf(text, "%sthe %s %s", text->length ? ", " : "", holder->noun, id);
        tell_user(text, item);
        told++;
    }
}

static json_object *question_about(const struct holder *holder, const struct object *object)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    return aws_add_filter(parameters, holder->filter, object_text(object, holder->member)) ? NULL : STEAL(parameters);
}

const char *object_holders(struct objects *objects, const struct object *object)
{
    struct aws_request requests[HOLDERS_MAX];
    struct aws_reply replies[HOLDERS_MAX];
    struct buffer text = plugin_buffer(objects->call);
    const struct holder *holders = object->kind->holders;
    size_t count = 0;
    for (; holders && count < HOLDERS_MAX && holders[count].action; count++)
        requests[count] =
            (struct aws_request){ &aws_ec2, holders[count].action, question_about(&holders[count], object) };
    bool answered = count && !objects_send(objects, requests, count, replies);
    for (size_t i = 0; i < count; i++) {
        if (answered)
            tell_holders(&text, &holders[i], json_get_array(replies[i].document, holders[i].list));
        json_object_put(requests[i].parameters);
    }
    aws_replies_clear(replies, count);
    return buffer_text(&text);
}
