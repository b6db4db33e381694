/* variables.h - merges variables by Jansson. Documents are passed as text, for no file can include both libraries. */
#ifndef VARIABLES_H
#define VARIABLES_H

#include <stdbool.h>

#include <memories/kit/buffer.h>

/* Writes the object `defaults` with WORKERS, PORT and DEBUG of `given`, each as its JSON text. *is_same: `given` has
 * changed nothing. false: no memory, or a text is not an object. */
bool variables_merge(struct memories_kit_buffer *merged_text, const char *defaults, const char *given, bool *is_same);

#endif
