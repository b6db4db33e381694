/*
 * firewall.c - chooses the key of the security group, and checks who may log in
 *
 * A security group can't be deleted while subnets use it. So one with another name gets another key: the core then
 * creates it, updates its users, and deletes the former one.
 */
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/prepare/logins.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* Some versions of PuTTYgen make keys that are one bit short. Azure itself may judge these. */
#define RSA_BITS_LEAST 2047

/* The key of the deployment's group with this name; a new one if it has only groups with other names. */
static const char *key_among(struct preparation *preparation, json_object *groups, const char *name, bool *is_renamed)
{
    json_each(groups, group) {
        json_object *tags = json_get_object(group, "tags");
        const char *key = json_get_string(tags, TAG_KEY);
        if (!key || !text_equals(json_get_string(tags, TAG_DEPLOYMENT), preparation->cloud->deployment))
            continue;
        *is_renamed = !is_same_id(json_get_string(group, "name"), name);
        if (!*is_renamed)
            return plugin_copy(preparation->call, key);
    }
    return *is_renamed ? plugin_format(preparation->call, FIREWALL_KEY "/%s", name) : FIREWALL_KEY;
}

/* In an existing subnet the group is tied to each interface. One that came with its machine is never updated. */
static int32_t check_rename(struct preparation *preparation)
{
    for (size_t i = 0; json_get(preparation->cloud->config, "subnet_id") && i < preparation->count; i++)
        if (preparation->demands[i].earlier && !preparation->demands[i].has_address)
            return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.firewall_name",
                               "keep the security group's current name, or create a new deployment",
                               "the node %s is in an existing subnet, so its security group can't be renamed",
                               preparation->demands[i].name);
    return MEMORIES_OK;
}

int32_t firewall_choose(struct preparation *preparation)
{
    json_object *earlier = json_get_object(preparation->earlier, "firewall");
    const char *deployment = preparation->cloud->deployment;
    const char *name =
        azure_firewall_name(preparation->call, json_get_object(preparation->spec, "network"), deployment);
    const char *key = earlier ? json_get_string(earlier, "key") : FIREWALL_KEY;
    if (!deployment)
        return MEMORIES_OK;
    if (!name)
        return plugin_no_memory(preparation->call);
    int32_t code = MEMORIES_OK;
    bool is_renamed = false;
    if (json_get(preparation->earlier, "home") && !text_equals(json_get_string(earlier, "name"), name)) {
        struct question question;
        code = preparation_list(preparation, &kind_firewall, "networkSecurityGroups.list", &question);
        key = key_among(preparation, question.answer, name, &is_renamed);
    }
    json_object *choice = json_set_new_object(preparation->choices, "firewall");
    preparation->failed |= !key || json_set_string(choice, "name", name) | json_set_string(choice, "key", key);
    return code || !is_renamed ? code : check_rename(preparation);
}

static const struct public_key_fault *judge_key(const struct public_key *key)
{
    static const struct public_key_fault not_taken = {
        "is neither Ed25519 nor RSA of at least 2048 bits, the only types that Azure accepts",
        "create a new key with: ssh-keygen -t ed25519"
    };
    return !strcmp(key->type, "ssh-ed25519") || key->bits >= RSA_BITS_LEAST ? NULL : &not_taken;
}

int32_t keys_choose(struct preparation *preparation)
{
    return logins_choose(preparation, &(struct login_rules){ .judge = judge_key });
}
