/* static_files.h - serves the files of a page, which are built into the program (common/base/embedded.h) */
#ifndef COMMON_SERVICE_HTTP_STATIC_FILES_H
#define COMMON_SERVICE_HTTP_STATIC_FILES_H

#include <stddef.h>

#include "common/service/http/request.h"

#define ETAG_BYTES 12

struct static_file {
    const char *name; /* its extension tells its type */
    const char *begin, *end;
    char etag[2 * ETAG_BYTES + 1]; /* empty until it is first asked for */
};

/* An entry of a table, for what EMBED_FILE has called `symbol`. */
#define STATIC_FILE(file_name, symbol)                          \
    {                                                           \
        .name = file_name, .begin = symbol, .end = symbol##_end \
    }

/* Answers with the file that the route's "*" names, or else with index.html. The browser lets such a page load
 * nothing from another origin. */
int static_files_answer(struct request *request, struct static_file *files, size_t count);

#endif
