/*
 * nfc.h - texts that Unicode calls canonically equivalent, such as ü and u with a combining diaeresis
 *
 * Notes keep the spelling that their writers gave them, so comparisons have to know all.
 */
#ifndef SERVER_NOTES_NFC_H
#define SERVER_NOTES_NFC_H

#include "common/base/buffer.h"

/* The text in NFC: the text itself, or the content of the empty buffer `copy`, with its *length. If memory runs out it
 * is the text itself, and the buffer has failed. */
const char *nfc_compose(const char *text, size_t *length, struct buffer *copy);

/* Whether it is certain that no other text is equivalent. */
bool nfc_is_unique(const char *text);

/* Orders the texts by the bytes of their NFC. Sets *has_failed if memory runs out. */
int nfc_compare(const char *one, size_t one_length, const char *other, size_t other_length, bool *has_failed);
bool nfc_equals(const char *one, const char *other, bool *has_failed);

/* The length of the shortest beginning of the text that no spelling of `wanted` has; 0 if none is seen. */
size_t nfc_mismatch(const char *wanted, const char *text);

#endif
