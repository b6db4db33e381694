/* text.h - strings: formats, compares, keeps and wipes them */
#ifndef COMMON_BASE_TEXT_H
#define COMMON_BASE_TEXT_H

#include <stdarg.h>
#include <stddef.h>

#include <memories/kit/text.h>

#define PRINTF_LIKE MEMORIES_PRINTF

/* The caller frees the string; NULL without memory. No other copy is left on the heap, so a secret can be wiped. */
char *text_format(const char *format, ...) PRINTF_LIKE(1, 2);
char *text_vformat(const char *format, va_list arguments) PRINTF_LIKE(1, 0);

/* As snprintf, into so many bytes that last to the end of the enclosing block. */
#define SHORT_TEXT(bytes, ...) text_write((char[bytes]){ 0 }, bytes, __VA_ARGS__)
char *text_write(char *text, size_t bytes, const char *format, ...) PRINTF_LIKE(3, 4);

/* NULL in place of an empty text. */
const char *text_or_null(const char *text);
/* As text_equals, but two that are NULL are the same too. */
bool text_is_same(const char *one, const char *other);
/* Whether it is one of so many, or one of a list that ends with NULL and may be NULL. */
bool text_is_among(const char *text, const char *const *texts, size_t count);
bool text_is_listed(const char *text, const char *const *list);
/* The value in such a list of HTTP's lines "Name: value", whatever the case of the name; NULL if it has none. */
const char *text_find_header(const char *const *lines, const char *name);
/* For qsort and bsearch on an array of strings. */
int text_compare_elements(const void *one, const void *other);

/* Stores a copy in *kept, which must be empty; NULL stays NULL. false: no memory. */
bool text_keep(char **kept, const char *text);
/* Overwrites and frees a string that may be secret, or NULL, and sets *kept to NULL. */
void text_wipe(char **kept);
/* Frees the strings of a list that ends with NULL, and the list, which may be NULL. */
void text_free_list(char **list);
/* Puts "?" in place of each byte that is not printable ASCII. Returns the text, which may be NULL. */
char *text_make_printable(char *text);

/* A variable of the environment, borrowed. NULL if it is empty too, and in a set-id program, whose caller sets them. */
const char *text_of_variable(const char *name);

#endif
