/* scalar.h - the value of a YAML scalar without quotes, by the core schema of YAML 1.2 */
#ifndef OPERATIONS_CONFIG_SCALAR_H
#define OPERATIONS_CONFIG_SCALAR_H

#include <json-c/json.h>

enum scalar_fault {
    SCALAR_OK,
    SCALAR_TOO_LARGE,  /* the number needs more than 64 bits, or is too large for a double */
    SCALAR_NOT_FINITE, /* .inf or .nan, which JSON does not have */
    SCALAR_NO_MEMORY,
};

/* *value: NULL for null. */
enum scalar_fault scalar_read(const char *text, json_object **value);

#endif
