/* import_compare.h - compares imported notes with the stored ones */
#ifndef SERVER_API_IMPORT_COMPARE_H
#define SERVER_API_IMPORT_COMPARE_H

#include "server/api/import_state.h"

/* Sets the verdict and the final id of each record in the batch. Returns 0, or the status of the problem. */
int import_compare_batch(struct import *import, struct problem *problem);

#endif
