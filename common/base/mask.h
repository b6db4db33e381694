/* mask.h - finds known secrets in a text, and takes them out */
#ifndef COMMON_BASE_MASK_H
#define COMMON_BASE_MASK_H

#include <json-c/json.h>

/* A shorter secret stands in many texts and files by chance. */
#define MASK_BYTES_MIN 6
/* Whoever cuts a line keeps so much of it for the next part. */
#define MASK_OVERLAP_BYTES 8192

/* A mask begins as an empty array. These add a text; and a secret with each of its lines, since programs often quote
 * only one line of their input. White space at the end does not count. Non-zero: no memory. */
int mask_add_text(json_object *mask, const char *text, size_t length, size_t bytes_min);
int mask_add(json_object *mask, const char *secret, size_t bytes_min);
/* Whether the text has one of them, also percent-encoded or with backslashes. The mask may be NULL. */
bool mask_finds(json_object *mask, const char *text);
/* Replaces each by "(secret)", or by asterisks where that would make the text grow. The bytes have a NUL behind them.
 * Returns their new number. */
size_t mask_apply(json_object *mask, char *bytes, size_t count);

#endif
