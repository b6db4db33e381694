/* file.h - reads the small files of settings and credentials */
#ifndef PLUGINS_COMMON_CLOUD_FILE_H
#define PLUGINS_COMMON_CLOUD_FILE_H

#define FILE_BYTES_MAX (1u << 20)

/* The text, however an editor has saved it (common/base/encoding.h), for the caller to free. Returns 0 or an errno
 * value. EFBIG: it has more than FILE_BYTES_MAX; EILSEQ: it has NUL characters. */
int file_read(const char *path, char **text);

#endif
