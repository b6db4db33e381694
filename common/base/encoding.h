/* encoding.h - reads text as editors save it: UTF-8 or UTF-16, with or without a byte order mark, LF or CR LF */
#ifndef COMMON_BASE_ENCODING_H
#define COMMON_BASE_ENCODING_H

#include <stddef.h>
#include <stdint.h>

#define ENCODING_MARK "\xEF\xBB\xBF" /* the byte order mark in UTF-8 */

/* Writes a character as UTF-8, up to four bytes, and returns their number. */
size_t encoding_put(char *to, uint32_t character);

/* Whether they begin with a byte order mark of UTF-16. */
bool encoding_is_utf16(const char *bytes, size_t count);

/* The two bytes here as a unit of UTF-16. */
uint32_t encoding_unit(const char *at, bool big_endian);

/* Writes UTF-16 that begins with its mark as UTF-8, and returns the length: at most one and a half times `count`. */
size_t encoding_put_utf16(char *to, const char *bytes, size_t count);

/* Replaces each CR LF by LF in a text that has a NUL behind it, and returns the new length. */
size_t encoding_use_lf(char *text, size_t count);

/* The text as UTF-8, without the mark and with a NUL behind it. *count: its length, before and after. Invalid UTF-16
 * becomes a byte that is invalid in UTF-8 too, at the same place. The caller frees it; NULL without memory. */
char *encoding_read(const char *bytes, size_t *count);

/* The same with LF in place of each CR LF. */
char *encoding_read_lines(const char *bytes, size_t *count);

/* A single line loses all line ends behind it. Several lines lose only the last one, so that a value can still end with
 * one. */
void encoding_drop_line_end(char *text, size_t length);

#endif
