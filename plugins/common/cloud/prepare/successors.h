/*
 * successors.h - `prepare` for the reasons "successors" and "adopt" (docs/sdk/documents.md, "Before a replacement")
 *
 * Both have the recorded choices and no spec. What a cloud has to be asked is in its struct successor_terms.
 */
#ifndef PLUGINS_COMMON_CLOUD_SUCCESSORS_H
#define PLUGINS_COMMON_CLOUD_SUCCESSORS_H

#include "plugins/common/cloud/prepare/preparation.h"

/* A disk that is to be adopted. The strings live as long as the preparation. */
struct found_disk {
    const char *id;   /* as a machine's output "data_disk" has it; NULL: there is no such disk */
    const char *zone; /* NULL or "": it is in none */
    const char *flaw; /* why no node can use it: "is a boot disk"; or NULL */
    bool is_attached;
    const char *deployment, *key; /* its marks, unless they were copied from another disk; or NULL */
    json_object *outputs;         /* for the record; owned */
};

/* Each function reports its failure. successor: {"node", "key", "type", "inputs", "before"}. */
struct successor_terms {
    /* Whether the successor's image is available. Fails if it does not fit the machine. */
    int32_t (*find_image)(struct preparation *preparation, json_object *successor, bool *is_available);
    /* Whether the cloud would accept the creation, as far as it tells beforehand. */
    int32_t (*check_creation)(struct preparation *preparation, json_object *successor);
    /* question: {"node", "key", "inputs": of the node's data disk, "disk": the user's name for the other one}. */
    int32_t (*find_disk)(struct preparation *preparation, json_object *question, struct found_disk *disk);
    const char *disk_hint; /* how a disk is named */
};

/* The only steps for these reasons. */
int32_t successors_check(struct preparation *preparation);
int32_t successors_adopt_disks(struct preparation *preparation);

#endif
