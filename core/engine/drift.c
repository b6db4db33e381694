/* drift.c - compares outputs with what a resource should have, see drift.h */
#include "core/engine/drift.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/store/resource.h"

const char *drift_static_address(json_object *type, const char *field)
{
    json_object *declared = json_get_object(type, "static_address");
    if (declared)
        return json_get_string(declared, field);
    if (json_get_bool(type, "is_node", false))
        return !strcmp(field, "input") ? "access_address" : "address";
    return !strcmp(field, "input") ? NULL : "public_ip";
}

static bool has_address(const struct drift_subject *subject, json_object *outputs)
{
    const char *input = drift_static_address(subject->type, "input");
    const char *output = drift_static_address(subject->type, "output");
    bool is_wanted = input && json_get_object(resource_inputs(subject->wanted), input);
    if (!is_wanted || resource_state(subject->recorded) != RESOURCE_READY)
        return true;

    json_object *address = json_get(resource_inputs(subject->recorded), input);
    return json_equal(address, json_get(outputs, output));
}

/* The disk is also missing after a creation that was interrupted before the disk was attached. */
static bool has_data_disk(const struct drift_subject *subject, json_object *outputs)
{
    return !subject->wants_data_disk || json_get_bool(outputs, "data_disk_attached", true);
}

static const struct attachment {
    bool (*is_intact)(const struct drift_subject *subject, json_object *outputs);
    enum plan_reason why;
    const char *text;
    const char *live_flag; /* set by types that repair it without a restart; NULL: all types do */
} attachments[] = {
    { has_address, REASON_ADDRESS_LOST, "has lost its static address", "regains_address_running" },
    { has_data_disk, REASON_CHANGED, "lacks its data disk", NULL },
};

bool drift_find(const struct drift_subject *subject, struct drift *drift)
{
    json_object *outputs = resource_outputs(subject->recorded);
    array_each(attachments, ARRAY_COUNT(attachments), attachment) {
        if (attachment->is_intact(subject, outputs))
            continue;

        drift->why = attachment->why;
        drift->text = attachment->text;
        drift->interrupts = attachment->live_flag && !json_get_bool(subject->type, attachment->live_flag, false);
        return true;
    }
    return false;
}
