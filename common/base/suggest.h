/* suggest.h - finds the known name that was probably meant */
#ifndef COMMON_BASE_SUGGEST_H
#define COMMON_BASE_SUGGEST_H

#include <stddef.h>

/* The name that is closest to `word`, if the difference may be a typing error; else NULL. Letters may be added,
 * missing, wrong, or swapped with the next one. Upper and lower case are the same. */
const char *suggest_name(const char *word, const char *const *names, size_t count);

/* A stricter test, for where unknown words are allowed: one letter is wrong, or two in a name that is long or begins
 * alike, or only the unit at its end ("_ms") is missing. */
bool suggest_is_misspelt(const char *word, const char *name);

#endif
