/* logins.c - `ssh_keys` of a configuration, see logins.h */
#include "plugins/common/cloud/prepare/logins.h"

#include <string.h>

#include "common/base/encoding.h"
#include "common/base/json.h"

#define USER_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789_-"

static const struct public_key_fault no_user = { "does not begin with a user name and a colon",
                                                 "write USER:KEY, with lower-case letters, digits, - and _ in USER" };

/* Whether the nodes may have the item already, exactly as it is written. Then it stays so, even if it is of no use:
 * another key can mean another machine. Choices without a list are from before keys were read, or were recovered; then
 * each line was passed on that began like a key. */
static bool may_be_in_use(const struct preparation *preparation, const char *item)
{
    json_object *earlier = json_get_array(preparation->earlier, "ssh_keys");
    if (earlier || !preparation->earlier)
        return json_has_string(earlier, item);
    return strspn(item, USER_CHARACTERS) && !strchr(item, '\n') && !strstr(item, ENCODING_MARK) &&
           (strstr(item, "ssh-") || strstr(item, "ecdsa-"));
}

struct reading {
    const char *line; /* the item as the cloud gets it; NULL without memory */
    const struct public_key_fault *fault;
    bool is_refused; /* by the cloud's rules, so that no node can have it */
};

static struct reading read_item(struct memories_call *call, const struct login_rules *rules, const char *item)
{
    item = public_key_trim(call, item);
    size_t user = item && rules->has_users ? strspn(item, USER_CHARACTERS) : 0;
    user = user && item[user] == ':' ? user + 1 : 0;
    const char *text = item ? public_key_trim(call, item + user) : NULL;
    const char *line = text ? plugin_format(call, "%.*s%s", (int)user, item, text) : NULL;
    struct public_key key;
    const struct public_key_fault *fault = line ? public_key_read(call, text, &key) : NULL;
    if (line && rules->has_users && !user)
        return (struct reading){ line, fault && !strchr(text, ':') ? fault : &no_user, true };
    if (!line || fault || !rules->judge)
        return (struct reading){ line, fault, false };
    fault = rules->judge(&key);
    return (struct reading){ line, fault, fault != NULL };
}

int32_t logins_choose(struct preparation *preparation, const struct login_rules *rules)
{
    struct memories_call *call = preparation->call;
    json_object *given = json_get_array(preparation->cloud->config, "ssh_keys");
    json_object *chosen = json_set_new_array(preparation->choices, "ssh_keys");
    for (size_t i = 0; chosen && i < json_count(given); i++) {
        const char *item = json_string_at(given, i);
        const char *where = plugin_format(call, "config.ssh_keys[%zu]", i);
        const struct reading read = read_item(call, rules, item);
        bool stays = !read.is_refused && may_be_in_use(preparation, item);
        if (!read.line || !where)
            return plugin_no_memory(call);
        if (read.fault && !stays)
            return plugin_fail(call, MEMORIES_INVALID, where, read.fault->hint, "the SSH key %s", read.fault->words);
        if (read.fault)
            preparation_note(preparation, where, "nobody can log in with this SSH key: it %s", read.fault->words);
        if (stays || !json_has_string(chosen, read.line))
            preparation->failed |= json_add_string(chosen, stays ? item : read.line);
    }
    return chosen ? MEMORIES_OK : plugin_no_memory(call);
}

json_object *logins_chosen(json_object *choices, json_object *config)
{
    json_object *chosen = json_get_array(choices, "ssh_keys");
    return json_count(chosen) ? chosen : json_get_array(config, "ssh_keys");
}
