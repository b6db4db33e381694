/* workload.h - what the core, the topologies and memories-transfer have to agree on about a workload */
#ifndef COMMON_PRODUCT_WORKLOAD_H
#define COMMON_PRODUCT_WORKLOAD_H

#include "common/base/json.h"
#include "common/base/text.h"

/* A swarm's node that builds the workload, and its volume with %d and the kept paths. */
#define BUILDER "manager-1"
#define WORKLOAD_VOLUME "memories-workload"
/* %d in a swarm's containers. */
#define WORKLOAD_DATA "/memories/data"
/* Below %d: the kept paths, and a standalone's volumes. */
#define WORKLOAD_KEPT ".kept"
#define WORKLOAD_VOLUMES ".volumes"

/* The rest of a path that is `top` or lies below it, without a slash before it; or NULL. */
static inline const char *workload_path_within(const char *path, const char *top)
{
    const char *rest = text_after(path, top);
    if (!rest || (*rest && *rest != '/'))
        return NULL;
    return *rest ? rest + 1 : rest;
}

/* The path of the Dockerfile that config.workload is built from; or NULL. */
static inline const char *build_dockerfile(json_object *workload)
{
    if (json_says(workload, "build", "dockerfile"))
        return "Dockerfile";
    return json_get_string(json_get_object(workload, "build"), "dockerfile");
}

/* holder: config.workload, or one of its services. */
static inline bool names_image(json_object *holder)
{
    return json_get(holder, "image") || json_get(holder, "image_archive");
}

/* Whether the workload has an image itself: a ready one, or that of a Dockerfile. */
static inline bool images_has_own(json_object *workload)
{
    return build_dockerfile(workload) || names_image(workload);
}

#endif
