/* file.h - reading and writing small files */
#ifndef PLUGINS_COMMON_CLOUD_FILE_H
#define PLUGINS_COMMON_CLOUD_FILE_H

#include <stddef.h>

/* The whole file with a NUL behind it, at most FILE_BYTES_MAX. 0 or an errno value (EFBIG: it is larger). free it. */
#define FILE_BYTES_MAX (1u << 20)
int file_read_bytes(const char *path, char **bytes, size_t *count);
/* The same for its text, however an editor has saved it (common/base/encoding.h). EILSEQ: it has NUL characters. */
int file_read(const char *path, char **text);
/* The whole text or the file as it was, also after a loss of power; readable by the user only. 0 or an errno value. */
int file_replace(const char *path, const char *text);

#endif
