/* secret.h - "secret:db-password": a text in a configuration that stands for a secret */
#ifndef CORE_BASE_SECRET_H
#define CORE_BASE_SECRET_H

#include <stdbool.h>

/* The secret's name in such a text; NULL if the text is not a reference. References with a slash mean the deployment's
 * own certificates and keys (core/pki). */
const char *secret_name(const char *text);
/* Whether the text begins like a reference. */
bool secret_looks_like_one(const char *text);
/* A name has letters, digits, `_`, `.` and `-`, begins with a letter or digit, and is at most 63 characters long. */
bool secret_is_name(const char *name);

#endif
