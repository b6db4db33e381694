/* zones.c - the zones that nodes may be in */

#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/aws/prepare/prepare.h"
#include "sdk/kit/plugin.h"

/* Chooses the zones: those that the deployment is in, those of the region, or those of the configured subnets. */
int32_t zones_choose(struct preparation *preparation)
{
    bool existing = json_get_array(preparation->cloud->config, "subnet_ids");
    const char *in_use[ZONES_USED];
    size_t used = existing ? 0 : preparation_zones_in_use(preparation, in_use);
    if (used)
        return preparation_choose_zones(preparation, in_use, used);
    enum aws_question question = existing ? ASK_SUBNETS : ASK_ZONES;
    const struct aws_list *failed = questions_error(questions_of(preparation), question);
    if (failed)
        return plugin_host->fail(preparation->call, &failed->error);
    json_object *items = questions_items(questions_of(preparation), question);
    const char **zones = plugin_host->allocate(preparation->call, (json_count(items) + 1) * sizeof(const char *));
    size_t count = 0;
    if (!zones)
        return plugin_no_memory(preparation->call);
    json_each(items, item) {
        const char *zone = json_get_string(item, existing ? "availabilityZone" : "zoneName");
        if (zone && !text_is_among(zone, zones, count))
            zones[count++] = zone;
    }
    return preparation_choose_zones(preparation, zones, count);
}
