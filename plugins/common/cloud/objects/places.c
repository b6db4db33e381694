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
    pthread_mutex_lock(&cloud->lock);
    bool noted = key && json_get_bool(cloud->refused, key, false);
    pthread_mutex_unlock(&cloud->lock);
    return noted;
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
    pthread_mutex_lock(&cloud->lock);
    bool any = json_object_object_length(cloud->refused) > 0;
    pthread_mutex_unlock(&cloud->lock);
    return any;
}

void place_note_refused(struct cloud *cloud, const char *node, const char *zone, const char *type)
{
    AUTO_FREE char *key = place(zone, type);
    pthread_mutex_lock(&cloud->lock);
    if (key) /* when memory runs out the same zone is tried again */
        json_set_bool(cloud->refused, key, true);
    json_set_bool(cloud->refused, node, true);
    pthread_mutex_unlock(&cloud->lock);
}

void place_note_found(struct cloud *cloud, const char *node)
{
    pthread_mutex_lock(&cloud->lock);
    json_object_object_del(cloud->refused, node);
    pthread_mutex_unlock(&cloud->lock);
}

bool image_is_withdrawn(struct cloud *cloud, const char *node, const char *image)
{
    pthread_mutex_lock(&cloud->lock);
    bool withdrawn = image && text_equals(json_get_string(cloud->withdrawn, node), image);
    pthread_mutex_unlock(&cloud->lock);
    return withdrawn;
}

void image_note_withdrawn(struct cloud *cloud, const char *node, const char *image)
{
    pthread_mutex_lock(&cloud->lock);
    json_set_string(cloud->withdrawn, node, image); /* when memory runs out the same image is tried again */
    pthread_mutex_unlock(&cloud->lock);
}
