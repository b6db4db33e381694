/* scalar.h - the values of YAML's scalars */
#ifndef OPERATIONS_CONFIG_SCALAR_H
#define OPERATIONS_CONFIG_SCALAR_H

#include <json-c/json.h>
#include <stddef.h>

/* ---- scalar.c: the value of a YAML scalar without quotes, by the core schema of YAML 1.2 ---- */

enum scalar_fault {
    SCALAR_OK,
    SCALAR_TOO_LARGE,  /* the number needs more than 64 bits, or is too large for a double */
    SCALAR_NOT_FINITE, /* .inf or .nan, which JSON does not have */
    SCALAR_NO_MEMORY,
};

/* *value: NULL for null. */
enum scalar_fault scalar_read(const char *text, json_object **value);

/* ---- surrogates.c: joins the escapes of JSON that YAML does not know ----
 *
 * JSON writes a character above U+FFFF as two escapes. YAML 1.2 has everything else of JSON, but not this. */

/* A copy of a JSON text with the characters themselves in place of such escapes. *bytes: its length. NULL without
 * memory. */
char *surrogates_join(const char *text, size_t *bytes);

#endif
