/* successors.c - what AWS tells beforehand of a node's next instance, and of a volume that it adopts; see prepare.h */
#include "plugins/common/cloud/prepare/successors.h"
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/kinds/kinds.h"
#include "plugins/providers/aws/nodes/instance.h"
#include "plugins/providers/aws/prepare/prepare.h"

/* Takes the parameters over. The question's own error is left to the caller. */
static int32_t ask(struct preparation *preparation, enum aws_question question, json_object *parameters)
{
    if (questions_add(questions_of(preparation), question, parameters))
        return plugin_no_memory(preparation->call);
    return questions_ask(questions_of(preparation), aws_preparing(preparation), preparation->call, preparation->region);
}

/* *item: NULL if there is no such object. Unlike an id, a filter makes no error of that. */
static int32_t find(struct preparation *preparation, enum aws_question question, const char *filter, const char *value,
                    json_object **item)
{
    AUTO_JSON json_object *parameters = json_object_new_object();
    int32_t code = ask(preparation, question, aws_add_filter(parameters, filter, value) ? NULL : STEAL(parameters));
    *item = json_at(questions_items(questions_of(preparation), question), 0);
    return code;
}

static bool has_code(const struct preparation *preparation, enum aws_question question, const char *code)
{
    const struct aws_list *list = questions_error(questions_of(preparation), question);
    return list && text_equals(list->code, code);
}

/* ---- Instances ---- */

static int32_t find_image(struct preparation *preparation, json_object *successor, bool *is_available)
{
    const char *id = json_get_string(json_get(successor, "inputs"), "image");
    AUTO_JSON json_object *parameters = json_build(JSON_BOOL("IncludeDeprecated", true)); /* these still launch */
    int32_t code = ask(preparation, ASK_IMAGE, aws_add_filter(parameters, "image-id", id) ? NULL : STEAL(parameters));
    json_object *image = json_at(questions_items(questions_of(preparation), ASK_IMAGE), 0);
    *is_available = json_says(image, "imageState", "available");
    return code ? code : machines_fail_question(preparation, ASK_IMAGE, "config.image");
}

static int32_t check_key_pair(struct preparation *preparation, json_object *successor)
{
    json_object *pair;
    const char *name = json_get_string(json_get(successor, "inputs"), "key_name");
    int32_t code = name ? find(preparation, ASK_KEY_PAIR, "key-name", name, &pair) : MEMORIES_OK;
    if (code || !name || pair)
        return code;

    if (has_code(preparation, ASK_KEY_PAIR, "UnauthorizedOperation")) {
        plugin_log(preparation->call, MEMORIES_LOG_WARNING,
                   "can't check that the key pair %s exists: " POLICY_HINT "ec2:DescribeKeyPairs", name);
        return MEMORIES_OK;
    }
    return FIRST_FAILURE(machines_fail_question(preparation, ASK_KEY_PAIR, "config.key_name"),
                         plugin_fail(preparation->call, MEMORIES_INVALID, "config.key_name",
                                     "choose a key pair from the output of: aws ec2 describe-key-pairs",
                                     "there is no key pair %s in %s", name, preparation->region));
}

/* The predecessor still counts to the quotas. */
static bool refuses_successor(const struct aws_list *answer, bool is_in_former_place)
{
    if (!answer || text_equals(answer->code, "DryRunOperation"))
        return false;
    if (is_in_former_place)
        return answer->error.code == MEMORIES_DENIED;
    return answer->error.code != MEMORIES_QUOTA || !strstr(answer->code, "LimitExceeded");
}

/* The dry run is the whole request, since policies may depend on any parameter. A subnet or group that is yet to be
 * created can't be named, so the predecessor's stand in. */
static int32_t try_launch(struct preparation *preparation, json_object *successor)
{
    static const char *const place[] = { "subnet", "security_groups", NULL };
    json_object *inputs = json_get(successor, "inputs");
    bool is_in_former_place = !json_get(inputs, "subnet") || !json_get(inputs, "security_groups");
    if (is_in_former_place)
        preparation->failed |= json_take_members(inputs, json_get(successor, "before"), place);
    if (!json_get(inputs, "subnet") || !json_get(inputs, "security_groups"))
        return MEMORIES_OK;

    const char *key = json_get_string(successor, "key");
    int32_t code = ask(preparation, ASK_MAY_LAUNCH, launch_dry_run(preparation->cloud, preparation->call, key, inputs));
    const struct aws_list *answer = questions_error(questions_of(preparation), ASK_MAY_LAUNCH);
    if (code || !refuses_successor(answer, is_in_former_place))
        return code;

    struct memories_error_detail error = answer->error;
    error.where = key;
    instance_explain_profile(inputs, &error);
    return plugin_host->fail(preparation->call, &error);
}

static int32_t check_creation(struct preparation *preparation, json_object *successor)
{
    return FIRST_FAILURE(check_key_pair(preparation, successor), try_launch(preparation, successor));
}

/* ---- Volumes ---- */

/* The published policy lets memories attach only what has its tags. */
static int32_t try_tagging(struct preparation *preparation, json_object *question, const char *id)
{
    const char *deployment = preparation->cloud->deployment;
    json_object *parameters = json_build(JSON_BOOL("DryRun", true));
    preparation->failed |= volume_fill_adoption(parameters, id, deployment, json_get_string(question, "key"));

    int32_t code = ask(preparation, ASK_MAY_TAG, parameters);
    if (code || has_code(preparation, ASK_MAY_TAG, "DryRunOperation"))
        return code;
    if (!has_code(preparation, ASK_MAY_TAG, "UnauthorizedOperation"))
        return machines_fail_question(preparation, ASK_MAY_TAG, id);

    const char *hint = plugin_format(
        preparation->call,
        POLICY_HINT
        "the policy statement named Adoption; or run: aws ec2 create-tags --resources %s --tags Key=" TAG_DEPLOYMENT
        ",Value=%s",
        id, deployment);
    return plugin_fail(
        preparation->call, MEMORIES_DENIED, "AWS permissions", hint,
        "an adopted volume must be tagged, but these credentials are not authorized to perform ec2:CreateTags on %s",
        id);
}

static int32_t find_disk(struct preparation *preparation, json_object *question, struct found_disk *disk)
{
    json_object *volume;
    int32_t code = FIRST_FAILURE(find(preparation, ASK_VOLUME, "volume-id", json_get_string(question, "disk"), &volume),
                                 machines_fail_question(preparation, ASK_VOLUME, NULL));
    if (code || !volume || volume_is_gone(volume))
        return code;

    json_object *tags = volume_is_foreign_copy(volume) ? NULL : json_get_array(volume, "tagSet");
    *disk = (struct found_disk){
        .id = json_get_string(volume, "volumeId"),
        .zone = json_get_string(volume, "availabilityZone"),
        .flaw = json_says(volume, "status", "error") ? "has failed" : NULL,
        .is_attached = json_says(volume, "status", "in-use"),
        .deployment = tag_of(tags, TAG_DEPLOYMENT),
        .key = tag_of(tags, TAG_KEY),
    };
    disk->outputs = json_build(JSON_TEXT("id", disk->id), JSON_TEXT("zone", disk->zone), JSON_BOOL("adopted", true),
                               JSON_REF("home", json_get(preparation->earlier, "home")));
    return try_tagging(preparation, question, disk->id);
}

const struct successor_terms aws_successors = {
    .find_image = find_image,
    .check_creation = check_creation,
    .find_disk = find_disk,
    .disk_hint = "give the id of a volume in the deployment's region, such as vol-0123456789abcdef0",
};
