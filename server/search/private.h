/* private.h - an open search, as search.c and paging.c share it */
#ifndef SERVER_SEARCH_PRIVATE_H
#define SERVER_SEARCH_PRIVATE_H

#include "server/search/cursors.h"

struct search {
    struct store *store;
    struct splitter *splitter;
    struct index *index;
    struct cursors cursors;
};

#endif
