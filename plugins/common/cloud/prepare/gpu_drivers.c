/* gpu_drivers.c - which nodes install NVIDIA's driver, see preparation.h */
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/rules.h"
#include "plugins/common/cloud/prepare/images.h"

/* A configuration for an earlier release may install a driver that conflicts with the distribution's. */
static bool may_bring_driver(json_object *config)
{
    json_object *workload = json_get_object(config, "workload");
    const char *packages = json_object_get_string(json_get(workload, "packages"));
    return image_of_user(config) || json_count(json_get(workload, "commands")) ||
           (packages && (strstr(packages, "nvidia") || strstr(packages, "cuda")));
}

/* A driver would restart such a node. */
static bool has_run_without(const struct preparation *preparation, const struct demand *demand)
{
    return json_says(demand->earlier, preparation->terms->type_key, demand->chosen_type) &&
           !text_equals(preparation->reason, "recover");
}

static bool installs_by_default(const struct preparation *preparation, const struct demand *demand)
{
    if (json_get_bool(demand->earlier, "gpu_driver", false) || later_rule_applies(preparation->spec, RULE_GPU_DRIVER))
        return true;
    return !has_run_without(preparation, demand) && !may_bring_driver(preparation->cloud->config);
}

void gpu_drivers_choose(struct preparation *preparation)
{
    json_object *nodes = json_get_object(preparation->choices, "nodes");
    bool is_noted = false;
    array_each(preparation->demands, preparation->count, demand) {
        json_object *choice = json_get(nodes, demand->name), *gpu = json_get_object(demand->hardware, "gpu");
        if (!demand->has_nvidia_gpu && !json_get_bool(choice, "has_gpu", false))
            continue;

        bool installs = json_get_bool(gpu, "driver", installs_by_default(preparation, demand));
        preparation->failed |= json_set_bool(choice, "gpu_driver", installs);
        if (installs || json_get(gpu, "driver") || is_noted)
            continue;

        preparation_note(preparation, preparation_where(preparation, demand),
                         "no driver is installed for the node's GPU; to install one, set hardware.gpu.driver to true");
        is_noted = true;
    }
}
