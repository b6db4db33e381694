/* container_ids.h - the ids that the users of containers have on a node, as in node/updater/entry.py */
#ifndef COMMON_PRODUCT_CONTAINER_IDS_H
#define COMMON_PRODUCT_CONTAINER_IDS_H

/* A provider leaves files of this owner and above, with all that is in them, when it gives a node's files to its
 * accounts. */
#define CONTAINER_FIRST_ID 2001000000U

#endif
