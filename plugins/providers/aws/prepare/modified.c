/*
 * modified.c - notes which parts of existing instances a change modifies, and checks the permissions for disks and
 * profiles; see prepare.h
 *
 * An update compares a part with the instance only from its first change on. Until then it needs no permission for it,
 * and leaves alone what others have given to the instance, such as the profile of Systems Manager.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/archive_role.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/doctor.h"
#include "sdk/kit/plugin.h"

#define VOLUME_ACTIONS                                                                                    \
    "ec2:AttachVolume, ec2:CreateVolume (also as ec2:CreateAction of ec2:CreateTags), ec2:DeleteVolume, " \
    "ec2:DescribeVolumes, ec2:DescribeVolumesModifications and ec2:ModifyVolume"
#define PROFILE_ACTIONS                                                             \
    "ec2:AssociateIamInstanceProfile, ec2:DescribeIamInstanceProfileAssociations, " \
    "ec2:DisassociateIamInstanceProfile, ec2:ModifyInstanceMetadataOptions and "    \
    "ec2:ReplaceIamInstanceProfileAssociation"

/* ---- What differs from the deployment on record ---- */

static json_object *former_spec(const struct preparation *preparation)
{
    return json_get_object(preparation->request, "former_spec");
}

static bool changes_key(const struct preparation *preparation, const char *key)
{
    json_object *former = json_get_object(preparation->request, "former_config");
    return former && !json_object_equal(json_get(former, key), json_get(preparation->cloud->config, key));
}

static bool changes_archive_role(const struct preparation *preparation)
{
    json_object *former = json_get_object(preparation->request, "former_config");
    const char *before = archive_role_of(former), *after = archive_role_of(preparation->cloud->config);
    return former && (before || after) && !text_equals(before, after);
}

static bool changes_profile(const struct preparation *preparation)
{
    return changes_key(preparation, "iam_instance_profile") || changes_archive_role(preparation) ||
           (former_spec(preparation) && !node_role_of(preparation->cloud->config, "iam_instance_profile") &&
            aws_needs_agent(former_spec(preparation)) != aws_needs_agent(preparation->spec));
}

/* A disk that comes, goes or shrinks replaces the instance. */
static bool stays(json_object *before, json_object *after, const char *disk)
{
    int64_t former = json_get_int(json_get(before, disk), "size", 0),
            size = json_get_int(json_get(after, disk), "size", 0);
    return !former == !size && former <= size;
}

static bool changes_volumes(struct preparation *preparation, const struct demand *demand)
{
    json_object *node = json_find(json_get_array(former_spec(preparation), "nodes"), "name", demand->name);
    if (!node || !demand->earlier)
        return false;
    if (json_get_bool(demand->earlier, "one_large_disk", false))
        preparation->failed |= disks_divide(&aws_disks, node);

    int64_t least = json_get_int(image_of_node(preparation, demand), "size", 1);
    AUTO_JSON json_object *before = disks_of(aws_disks_for(preparation->earlier), node, least),
                          *after = disks_of(aws_disks_for(preparation->choices), demand->node, least);
    preparation->failed |= !before || !after;
    if (demand->has_data_disk)
        return stays(before, after, "root") && !json_object_equal(json_get(before, "root"), json_get(after, "root"));
    return stays(before, after, "root") && stays(before, after, "data") && !json_object_equal(before, after);
}

static bool is_repaired(struct preparation *preparation, const struct demand *demand, const char *input)
{
    const char *key = plugin_format(preparation->call, NODE_PREFIX "%s", demand->name);
    json_each_string(json_get_array(json_get(preparation->request, "repaired"), key), path)
        if (text_begins_with(path, input))
            return true;
    return false;
}

int32_t modified_choose(struct preparation *preparation)
{
    bool profile = changes_profile(preparation), groups = changes_key(preparation, "security_group_ids");
    array_each(preparation->demands, preparation->count, demand) {
        json_object *choice = json_get_object(json_get_object(preparation->choices, "nodes"), demand->name);
        const struct {
            const char *name;
            bool changes;
        } parts[] = { { "profile", profile },
                      { "security_groups", groups },
                      { "volumes", changes_volumes(preparation, demand) } };
        for (size_t k = 0; demand->earlier && k < ARRAY_COUNT(parts); k++)
            if (parts[k].changes || is_repaired(preparation, demand, parts[k].name) ||
                json_has_string(json_get_array(demand->earlier, "modified"), parts[k].name))
                preparation->failed |= json_add_string(json_ensure_array(choice, "modified"), parts[k].name);
    }
    return MEMORIES_OK;
}

/* ---- Permissions: one action stands for those that came into the policy with it ---- */

int permissions_ask_volumes(struct questions *questions)
{
    return questions_add(questions, ASK_MAY_VOLUMES, json_build(JSON_BOOL("DryRun", true)));
}

static bool is_denied(const struct questions *questions, enum aws_question question)
{
    const struct aws_list *list = questions_error(questions, question);
    return list && text_equals(list->code, "UnauthorizedOperation");
}

static bool gives_data_disk(const struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (demand->has_data_disk && !json_get(demand->earlier, "data_disk"))
            return true;
    return false;
}

int permissions_ask(struct preparation *preparation)
{
    bool volumes = gives_data_disk(preparation);
    array_each_while(preparation->demands, preparation->count, demand, !volumes)
        volumes = changes_volumes(preparation, demand);
    /* The actions for profiles have no dry run. */
    return (volumes ? permissions_ask_volumes(questions_of(preparation)) : 0) |
           (changes_profile(preparation)
                ? questions_add(questions_of(preparation), ASK_MAY_PROFILES, json_object_new_object())
                : 0);
}

int32_t permissions_check(struct preparation *preparation)
{
    bool is_new = gives_data_disk(preparation);
    if (is_denied(questions_of(preparation), ASK_MAY_VOLUMES))
        return plugin_fail(preparation->call, MEMORIES_DENIED, "AWS permissions",
                           is_new ? POLICY_HINT VOLUME_ACTIONS
                               "; or set hardware.storage.keep_data to false, in which case a node's data is lost "
                               "with its machine"
                                  : POLICY_HINT VOLUME_ACTIONS,
                           "%s, but these credentials are not authorized to perform ec2:DescribeVolumes",
                           is_new ? "the nodes need data disks" : "the nodes' disks must be modified in place");
    if (is_denied(questions_of(preparation), ASK_MAY_PROFILES))
        return plugin_fail(preparation->call, MEMORIES_DENIED, "AWS permissions", POLICY_HINT PROFILE_ACTIONS,
                           "the nodes' instance profile must be changed in place, but these credentials are not "
                           "authorized to perform ec2:DescribeIamInstanceProfileAssociations");
    return MEMORIES_OK;
}

void permissions_examine(struct doctor *doctor, const struct questions *questions)
{
    if (is_denied(questions, ASK_MAY_VOLUMES))
        doctor_add(doctor, "permissions", "warning", "these credentials can neither create data disks nor modify disks",
                   POLICY_HINT VOLUME_ACTIONS);
}
