/* search_path.h - the search path for a node's programs: the provider checks them, the supervisor starts them */
#ifndef LOCAL_NODE_SEARCH_PATH_H
#define LOCAL_NODE_SEARCH_PATH_H

/* Where Debian keeps system programs; a user's PATH often lacks the sbin directories. */
#define NODE_SYSTEM_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* That directory, the absolute ones of PATH, and NODE_SYSTEM_PATH, each once. The caller's (free); NULL: no memory. */
char *node_search_path(void);

#endif
