/* charset.h - makes UTF-8 of a table's cells. Excel's plain "CSV" is in the code page of its machine, without a mark.
 */
#ifndef SERVER_BULK_CHARSET_H
#define SERVER_BULK_CHARSET_H

#include "common/base/arena.h"
#include "server/bulk/input.h"

/* Unknown until the first byte beyond ASCII. */
enum charset { CHARSET_UNKNOWN, CHARSET_UTF8, CHARSET_WINDOWS_1252 };

/* Leaves *text as it is, or replaces it by a copy in the arena. *charset is what the cells so far have shown. */
int charset_decode(enum charset *charset, struct input *input, struct arena *arena, char **text,
                   struct problem *problem);

#endif
