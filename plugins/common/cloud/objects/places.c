/* places.c - zones without capacity and images that were withdrawn, see places.h */
#include "plugins/common/cloud/objects/places.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* The key of a refused zone and type. The same object has node names as keys, and these contain no space. */
static char *place(const char *zone, const char *type)
{
    return text_format("%s %s", zone, type);
}

static bool is_noted(struct cloud *cloud, const char *key)
{
    LOCK_SCOPE(&cloud->lock);
    return key && json_get_bool(cloud->refused, key, false);
}

bool place_is_refused(struct cloud *cloud, const char *zone, const char *type)
{
    AUTO_FREE char *key = place(zone ? zone : "", type ? type : "");
    return is_noted(cloud, key);
}

bool place_is_lost(struct cloud *cloud, const char *node)
{
    return is_noted(cloud, node);
}

bool place_any_is_refused(struct cloud *cloud)
{
    LOCK_SCOPE(&cloud->lock);
    return json_object_object_length(cloud->refused) > 0;
}

void place_note_refused(struct cloud *cloud, const char *node, const char *zone, const char *type)
{
    AUTO_FREE char *key = place(zone, type);
    LOCK_SCOPE(&cloud->lock);
    if (key) /* when memory runs out the same zone is tried again */
        json_set_bool(cloud->refused, key, true);
    json_set_bool(cloud->refused, node, true);
}

void place_note_found(struct cloud *cloud, const char *node)
{
    LOCK_SCOPE(&cloud->lock);
    json_object_object_del(cloud->refused, node);
}

bool image_is_withdrawn(struct cloud *cloud, const char *node, const char *image)
{
    LOCK_SCOPE(&cloud->lock);
    return image && text_equals(json_get_string(cloud->withdrawn, node), image);
}

void image_note_withdrawn(struct cloud *cloud, const char *node, const char *image)
{
    LOCK_SCOPE(&cloud->lock);
    json_set_string(cloud->withdrawn, node, image); /* when memory runs out the same image is tried again */
}
