/* model_files.h - looks into the files that server.models names, which a topology can't do */
#ifndef OPERATIONS_PACKING_MODEL_FILES_H
#define OPERATIONS_PACKING_MODEL_FILES_H

#include "operations/context/context.h"

/* For a valid configuration whose paths are packed. Refuses a file that is not GGUF or has another sha256, and a
 * directory without llama-server. */
int model_files_check(const memories_context *context, const memories_config *config, memories_error **error);

/* Adds "without_pooling" to a request of `plan`: {reference: true} of the files for embeddings that do not say how the
 * vectors of a text's tokens become one. 0 or MEMORIES_NO_MEMORY. */
int model_files_tell(const memories_context *context, json_object *request);

#endif
