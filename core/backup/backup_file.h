/*
 * backup_file.h - writes and reads the files of `memories backup`
 *
 * A file has three parts: a line with the format, the length of the data and a digest; a line of JSON that says what it
 * is a backup of; and the data, as the topology gave them. docs/backup.md describes them.
 */
#ifndef CORE_BACKUP_BACKUP_FILE_H
#define CORE_BACKUP_BACKUP_FILE_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

/* ---- Writing ---- */

struct backup_writer;

/* Begins a file that will be at `path`, with mode 0600 and with `header` in it. */
struct backup_writer *backup_writer_new(const char *path, json_object *header, memories_error **error);
/* Adds data. Non-zero after a failure, which backup_writer_finish reports. */
int backup_writer_add(struct backup_writer *writer, const char *bytes, size_t count);
/* Returns the error of a write that has failed: this may be why the data have ended early. */
int backup_writer_check(struct backup_writer *writer, memories_error **error);
/* Waits until the file is on disk, and then gives it its name. *bytes: its length. */
int backup_writer_finish(struct backup_writer *writer, uint64_t *bytes, memories_error **error);
/* Frees the writer. A file that is not finished is removed. */
void backup_writer_free(struct backup_writer *writer);

/* ---- Reading ---- */

struct backup_file {
    int fd;
    char *path;
    json_object *header;
    uint64_t data_at; /* the offset of the data */
    uint64_t data_bytes;
    char digest[65];
};

/* Reads the header. Refuses a file that is not a backup, has a later format or is incomplete. After success the caller
 * has to call backup_file_close. */
int backup_file_open(struct backup_file *file, const char *path, memories_error **error);
/* Copies the data to a new file; NULL: to none. Refuses a file whose digest is wrong; then no copy is left. */
int backup_file_extract(const struct backup_file *file, const char *target, memories_error **error);
void backup_file_close(struct backup_file *file);
#define AUTO_BACKUP_FILE __attribute__((cleanup(backup_file_close)))

#endif
