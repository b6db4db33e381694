/*
 * json_strict.h - strict parsing that accepts the same strings with every version of json-c
 *
 * With JSON_TOKENER_STRICT, json-c 0.18 (Debian 13) refuses control characters in strings, which 0.16 accepts. Where
 * char is signed, it takes every byte above 0x7f for one, and so refuses all text that is not ASCII (json-c issue 875).
 * Nothing else may set that flag.
 */
#ifndef COMMON_BASE_JSON_STRICT_H
#define COMMON_BASE_JSON_STRICT_H

#include <json-c/json.h>
#include <stddef.h>

struct json_syntax_error {
    const char *reason; /* static text */
    size_t offset_bytes;
};

/* Parses a whole document in UTF-8 that is nested no deeper than depth_max. Returns 0 and a new reference in *json
 * (NULL for "null"), EINVAL with *error, or ENOMEM. */
int json_parse_strict(const char *text, int depth_max, json_object **json, struct json_syntax_error *error);

/* Whether this JSON text has characters that the loaded json-c refuses with JSON_TOKENER_STRICT unless they are
 * escaped. False for NULL. */
bool json_needs_escaping(const char *text);

/* Writes the same document with \u escapes for the characters beyond ASCII. Those that json-c would not read back
 * from an escape, and bytes that are not UTF-8, stay. `escaped` has room for JSON_ESCAPED_BYTES(strlen(text)). */
void json_escape_non_ascii(const char *text, char *escaped);
#define JSON_ESCAPED_BYTES(length) (3 * (length) + 1)

#endif
