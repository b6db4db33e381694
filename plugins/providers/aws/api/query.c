/* query.c - parameters as the form that the query protocols send, see request.h */
#include "plugins/providers/aws/api/request.h"

#include <string.h>

#include "common/base/json.h"
#include "sdk/kit/plugin.h"

struct form {
    struct memories_call *call;
    struct buffer body;
    const char *list_word; /* between a list's name and an element's number */
};

static void add(struct form *form, const char *name, json_object *value);

static const char *joined(struct form *form, const char *name, const char *member)
{
    const char *path = *name && member ? plugin_format(form->call, "%s.%s", name, member) : member;
    form->body.failed |= !path;
    return path ? path : "";
}

/* JSON's words for booleans and numbers are those of the protocols. */
static void add_scalar(struct form *form, const char *name, json_object *value)
{
    const char *text = json_object_get_string(value);
    buffer_add(&form->body, "&");
    buffer_add_encoded(&form->body, name, strlen(name), "");
    buffer_add(&form->body, "=");
    buffer_add_encoded(&form->body, text, strlen(text), "");
}

static void add(struct form *form, const char *name, json_object *value)
{
    if (json_object_is_type(value, json_type_array)) {
        for (size_t i = 0; i < json_count(value); i++) {
            const char *number = plugin_format(form->call, "%s%zu", form->list_word, i + 1);
            add(form, joined(form, name, number), json_at(value, i));
        }
    } else if (json_object_is_type(value, json_type_object)) {
        json_each_member(value, member, inner)
            add(form, joined(form, name, member), inner);
    } else if (value) {
        add_scalar(form, name, value);
    }
}

const char *query_body(struct memories_call *call, const struct aws_service *service, const char *action,
                       json_object *parameters, size_t *bytes)
{
    struct form form = { .call = call,
                         .body = plugin_buffer(call),
                         .list_word = service->protocol == AWS_PROTOCOL_EC2 ? "" : "member." };
    buffer_printf(&form.body, "Action=%s&Version=%s", action, service->version);
    add(&form, "", parameters);
    *bytes = form.body.length;
    return buffer_text(&form.body);
}
