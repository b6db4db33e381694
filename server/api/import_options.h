/* import_options.h - the parameters of an import's request */
#ifndef SERVER_API_IMPORT_OPTIONS_H
#define SERVER_API_IMPORT_OPTIONS_H

#include "server/api/import_state.h"

/* Sets the options of `import` from its request. Returns 0, or the status of the request's problem. */
int import_read_options(struct import *import);

#endif
