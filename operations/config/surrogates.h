/*
 * surrogates.h - joins the escapes of JSON that YAML does not know
 *
 * JSON writes a character above U+FFFF as two escapes. YAML 1.2 has everything else of JSON, but not this.
 */
#ifndef OPERATIONS_CONFIG_SURROGATES_H
#define OPERATIONS_CONFIG_SURROGATES_H

#include <stddef.h>

/* A copy of a JSON text with the characters themselves in place of such escapes. *bytes: its length. NULL without
 * memory. */
char *surrogates_join(const char *text, size_t *bytes);

#endif
