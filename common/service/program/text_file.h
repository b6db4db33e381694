/* text_file.h - reads the small files that options and settings name */
#ifndef COMMON_SERVICE_PROGRAM_TEXT_FILE_H
#define COMMON_SERVICE_PROGRAM_TEXT_FILE_H

#include "common/service/support/problem.h"

/* In both the caller frees the text, also after a failure. */

/* The problem does not name the file. */
int text_file_read(const char *path, char **text, struct problem *problem);

/* One word, which white space may follow. The problem begins with `option` and the path. */
int text_file_read_token(const char *option, const char *path, char **token, struct problem *problem);

#endif
