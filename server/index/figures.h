/* figures.h - what the index tells of its memory */
#ifndef SERVER_INDEX_FIGURES_H
#define SERVER_INDEX_FIGURES_H

#include <stddef.h>
#include <stdint.h>

struct index_figures {
    size_t bytes;       /* without the files' pages */
    uint64_t evictions; /* of spaces, to keep that within the budget */
};

#endif
