/* shipped_version.h - the version of the programs that nodes get: the Memories Server, the gateway and the worker */
#ifndef COMMON_PRODUCT_SHIPPED_VERSION_H
#define COMMON_PRODUCT_SHIPPED_VERSION_H

/* The last release that changed them. A node restarts a program whose bytes differ, so they contain neither
 * MEMORIES_VERSION nor the commit: a release that changes something else leaves them running. */
#define SHIPPED_VERSION "1.2.0"

#endif
