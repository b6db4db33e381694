/* container_ids.h - the ids that containers and builds have on a node, as in entry.py and layout.py of node/updater */
#ifndef COMMON_PRODUCT_CONTAINER_IDS_H
#define COMMON_PRODUCT_CONTAINER_IDS_H

/* A provider leaves files of this owner and above, with all that is in them, when it gives a node's files to its
 * accounts. */
#define CONTAINER_FIRST_ID 2001000000U

/* It owns the builds' home, with their caches. */
#define BUILDER_ID 65533U

#endif
