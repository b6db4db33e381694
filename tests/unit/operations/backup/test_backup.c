/* test_backup.c - files of backups, plain and sealed, whole and damaged, and where they go */
#include <check.h>
#include <fcntl.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/sealing.h"
#include "operations/archive/source.h"
#include "operations/archive/target.h"
#include "operations/archive/writer.h"
#include "tests/unit/support/cheap_scrypt.h"

#define FILE_BYTES_MAX (1u << 20)
#define SEED 20261223u
#define DAMAGED 2000

static char directory[64];

static void set_up(void)
{
    snprintf(directory, sizeof directory, "/tmp/memories-backup.XXXXXX");
    ck_assert_ptr_nonnull(mkdtemp(directory));
}

static void tear_down(void)
{
    ck_assert_int_eq(directory_remove(directory, NULL), 0);
}

static char *path_of(const char *name)
{
    return text_format("%s/%s", directory, name);
}

/* ---- Files ---- */

static const char data[] = "some data\nin lines\n\0and a NUL";

static void write_into(struct backup_target *target, const char *passphrase, const char *bytes, size_t count)
{
    AUTO_JSON json_object *header =
        json_parse("{\"topology\": \"consensus\", \"config\": {\"a\": \"line\\nbreak\"}}", "", NULL);
    struct backup_writer *writer = backup_writer_new(target->fd, target->name, header, passphrase, SEALING_COST, NULL);
    ck_assert_ptr_nonnull(writer);
    ck_assert_int_eq(backup_writer_add(writer, bytes, 1), 0);
    ck_assert_int_eq(backup_writer_add(writer, bytes + 1, count - 1), 0);
    ck_assert_int_eq(backup_writer_finish(writer, NULL), 0);
    backup_writer_free(writer);
}

static void write_file(const char *path, const char *passphrase, const char *bytes, size_t count)
{
    struct stat info;
    AUTO_BACKUP_TARGET struct backup_target target;
    ck_assert_int_eq(backup_target_open(&target, path, directory, NULL), 0);
    write_into(&target, passphrase, bytes, count);
    ck_assert_int_eq(backup_target_commit(&target, NULL), 0);
    ck_assert_int_eq(stat(path, &info), 0);
    ck_assert_uint_eq(info.st_mode & 0777, 0600);
}

static void write_backup(const char *path)
{
    write_file(path, NULL, data, sizeof data);
}

/* What a file opens and extracts as: its code. */
static int read_backup(const char *path, const char *target)
{
    struct backup_file file;
    int failed = backup_file_open(&file, path, path, NULL);
    if (failed)
        return failed;
    failed = backup_file_extract(&file, target, NULL);
    ck_assert(failed || !strcmp(json_get_string(file.header, "topology"), "consensus"));
    backup_file_close(&file);
    return failed;
}

START_TEST(data_come_back_as_they_were)
{
    size_t bytes = 0;
    AUTO_FREE char *path = path_of("one"), *target = path_of("data");
    write_backup(path);
    ck_assert_int_eq(read_backup(path, target), 0);
    AUTO_FREE char *found = file_read(target, FILE_BYTES_MAX, &bytes, NULL);
    ck_assert_uint_eq(bytes, sizeof data);
    ck_assert_mem_eq(found, data, sizeof data);
}
END_TEST

START_TEST(a_file_that_is_not_finished_is_not_there)
{
    AUTO_FREE char *path = path_of("one");
    struct backup_target target;
    ck_assert_int_eq(backup_target_open(&target, path, directory, NULL), 0);
    write_into(&target, NULL, data, sizeof data);
    backup_target_close(&target);
    ck_assert_int_eq(rmdir(directory), 0); /* it is empty */
    ck_assert_int_eq(mkdir(directory, 0700), 0);
}
END_TEST

/* Any bit, and any length. */
START_TEST(what_is_not_as_it_was_is_refused)
{
    size_t bytes = 0;
    AUTO_FREE char *path = path_of("one"), *target = path_of("data"), *other = path_of("other");
    write_backup(path);
    AUTO_FREE char *content = file_read(path, FILE_BYTES_MAX, &bytes, NULL);
    srand(SEED);
    for (int i = 0; i < DAMAGED; i++) {
        size_t at = (size_t)rand() % bytes, length = i % 3 ? bytes : at;
        char bit = (char)(1 << rand() % 8);
        content[at] ^= bit;
        ck_assert_int_eq(file_write(other, content, length, 0600, false, NULL), 0);
        int code = read_backup(other, target);
        ck_assert_msg(code == MEMORIES_INVALID || code == MEMORIES_UNSUPPORTED, "byte %zu, bit %d: %d", at, bit, code);
        ck_assert_int_ne(access(target, F_OK), 0);
        content[at] ^= bit;
    }
}
END_TEST

START_TEST(unknown_flags_are_refused)
{
    struct memories_backup_options backup = memories_backup_options_init();
    struct memories_restore_options restore = memories_restore_options_init();
    AUTO_ERROR memories_error *one = NULL;
    AUTO_ERROR memories_error *two = NULL;
    backup.flags = restore.flags = 1u << 30;
    ck_assert_ptr_null(memories_backup(NULL, "one", "file", &backup, &one));
    ck_assert_int_eq(memories_error_code(one), MEMORIES_INVALID);
    ck_assert_ptr_nonnull(strstr(memories_error_message(one), "flag 0x40000000"));
    ck_assert_ptr_null(memories_restore(NULL, "one", "file", &restore, &two));
    ck_assert_int_eq(memories_error_code(two), MEMORIES_INVALID);
    ck_assert_ptr_nonnull(strstr(memories_error_message(two), "flag 0x40000000"));
}
END_TEST

/* ---- Sealed files ---- */

#define PASSPHRASE "correct horse"
#define SEALED_CHUNK_BYTES (SEALING_CHUNK_BYTES + SEALING_TAG_BYTES)
/* With the header of write_into this is two chunks, so that an empty one follows. */
#define SEALED_DATA_BYTES \
    (2 * SEALING_CHUNK_BYTES - sizeof "{\"topology\":\"consensus\",\"config\":{\"a\":\"line\\nbreak\"}}")

static int leave_header(json_object *header, void *user_data, memories_error **error)
{
    (void)header, (void)user_data, (void)error;
    return 0;
}

static void expect_refusal(const char *content, size_t bytes, const char *passphrase, int code, const char *words)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_FREE char *path = path_of("changed");
    ck_assert_int_eq(file_write(path, content, bytes, 0600, false, NULL), 0);
    AUTO_BACKUP_SOURCE memories_backup_file *source = backup_source_open(path, directory, 0, &error);
    if (source)
        backup_source_unseal(source, passphrase, leave_header, NULL, &error);
    ck_assert_int_eq(memories_error_code(error), code);
    ck_assert_msg(strstr(memories_error_message(error), words), "%s", memories_error_message(error));
}

START_TEST(a_sealed_file_opens_only_whole_and_with_its_passphrase)
{
    size_t bytes = 0, found_bytes = 0;
    AUTO_FREE char *path = path_of("one"), *target = path_of("data"), *written = calloc(1, SEALED_DATA_BYTES);
    memcpy(written + SEALING_CHUNK_BYTES, data, sizeof data);
    write_file(path, PASSPHRASE, written, SEALED_DATA_BYTES);
    AUTO_FREE char *content = file_read(path, FILE_BYTES_MAX, &bytes, NULL);
    size_t line = strcspn(content, "\n") + 1;
    ck_assert_uint_eq(bytes, line + 2 * SEALED_CHUNK_BYTES + SEALING_TAG_BYTES);
    ck_assert_ptr_null(memmem(content, bytes, "consensus", 9));
    ck_assert_ptr_null(memmem(content, bytes, data, 9));

    AUTO_BACKUP_SOURCE memories_backup_file *source = backup_source_open(path, directory, 0, NULL);
    ck_assert_int_eq(backup_source_read(source, &(struct backup_file){ 0 }, NULL), MEMORIES_DENIED);
    ck_assert_int_eq(backup_source_unseal(source, "another", leave_header, NULL, NULL), MEMORIES_DENIED);
    ck_assert_int_eq(backup_source_unseal(source, PASSPHRASE, leave_header, NULL, NULL), 0);
    ck_assert_int_eq(read_backup(source->path, target), 0);
    AUTO_FREE char *found = file_read(target, FILE_BYTES_MAX, &found_bytes, NULL);
    ck_assert_uint_eq(found_bytes, SEALED_DATA_BYTES);
    ck_assert_mem_eq(found, written, found_bytes);

    for (size_t at = strlen("memories-backup 2"); at < line; at++) {
        content[at] ^= 1;
        expect_refusal(content, bytes, PASSPHRASE, MEMORIES_INVALID, "damaged at its beginning");
        content[at] ^= 1;
    }
    expect_refusal(content, bytes - SEALING_TAG_BYTES, PASSPHRASE, MEMORIES_INVALID, "damaged or truncated");
    expect_refusal(content, bytes + 1, PASSPHRASE, MEMORIES_INVALID, "damaged or truncated");
    memcpy(content + line + SEALED_CHUNK_BYTES, content + line, SEALED_CHUNK_BYTES);
    expect_refusal(content, bytes, PASSPHRASE, MEMORIES_INVALID, "damaged or truncated");
}
END_TEST

START_TEST(a_file_does_not_get_any_memory_that_it_asks_for)
{
    static const char begin[] = "memories-backup 2 scrypt 40 00 00";
    unsigned char sum[SHA256_DIGEST_LENGTH];
    SHA256((const unsigned char *)begin, strlen(begin), sum);
    AUTO_FREE char *line = text_format("%s %02x%02x%02x%02x\n", begin, sum[0], sum[1], sum[2], sum[3]);
    expect_refusal(line, strlen(line), PASSPHRASE, MEMORIES_INVALID, "more than 1 GiB");
}
END_TEST

/* ---- Where a file goes, and comes from ---- */

static void expect_no_target(const char *path, const char *words)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_BACKUP_TARGET struct backup_target target;
    ck_assert_int_ne(backup_target_open(&target, path, directory, &error), 0);
    ck_assert_msg(strstr(memories_error_message(error), words), "%s", memories_error_message(error));
}

START_TEST(only_a_backup_or_an_empty_file_is_replaced)
{
    AUTO_FREE char *path = path_of("one"), *fifo = path_of("fifo"), *loop = path_of("loop");
    ck_assert_int_eq(file_write(path, "topology: standalone\n", 21, 0600, false, NULL), 0);
    ck_assert_int_eq(mkfifo(fifo, 0600) | symlink("loop", loop), 0);
    expect_no_target(path, "is not a backup");
    expect_no_target(fifo, "a named pipe");
    expect_no_target(directory, "a directory");
    expect_no_target("/dev/null", "a device");
    expect_no_target(loop, "can't write");
    expect_no_target("", "can't write");
    AUTO_FD int own = open(path, O_RDWR | O_CLOEXEC);
    AUTO_FREE char *own_name = text_format("/dev/fd/%d", own);
    expect_no_target(own_name, "was not opened for writing when this program");
    ck_assert_int_eq(truncate(path, 0), 0);
    write_backup(path);
    write_backup(path);
}
END_TEST

START_TEST(links_are_followed)
{
    struct stat info;
    AUTO_FREE char *first = path_of("first"), *second = path_of("second"), *path = path_of("one");
    ck_assert_int_eq(symlink(second, first) | symlink("one", second), 0);
    for (int i = 0; i < 2; i++) { /* to a file that is not there, and to one that is */
        write_backup(first);
        ck_assert(!lstat(first, &info) && S_ISLNK(info.st_mode) && !lstat(second, &info) && S_ISLNK(info.st_mode));
        ck_assert_int_eq(read_backup(path, NULL), 0);
    }
}
END_TEST

START_TEST(a_backup_goes_through_a_pipe_and_leaves_nothing)
{
    int ends[2];
    atomic_int cancel = 0;
    struct backup_target target;
    AUTO_FREE char *abandoned = path_of("copy.abandoned");
    ck_assert_int_eq(pipe(ends) | mkdir(abandoned, 0700), 0);
    ck_assert_int_eq(utimensat(AT_FDCWD, abandoned, (struct timespec[2]){ 0 }, 0), 0);
    AUTO_FREE char *in = text_format("/dev/fd/%d", ends[0]), *out = text_format("/dev/fd/%d", ends[1]);
    ck_assert_int_eq(backup_target_open(&target, out, directory, NULL), 0);
    write_into(&target, NULL, data, sizeof data);
    ck_assert_int_eq(backup_target_send(&target, &cancel, NULL), 0);
    backup_target_close(&target);
    close(ends[1]);
    memories_backup_file *source = backup_source_open(in, directory, 0, NULL);
    close(ends[0]);
    ck_assert_ptr_nonnull(source);
    ck_assert_int_eq(read_backup(source->path, NULL), 0);
    memories_backup_file_free(source);
    ck_assert_int_eq(rmdir(directory), 0); /* it is empty */
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("backup");
    TCase *backup = tcase_create("backup");
    tcase_set_timeout(backup, 120);
    tcase_add_checked_fixture(backup, set_up, tear_down);
    tcase_add_test(backup, data_come_back_as_they_were);
    tcase_add_test(backup, a_file_that_is_not_finished_is_not_there);
    tcase_add_test(backup, what_is_not_as_it_was_is_refused);
    tcase_add_test(backup, a_sealed_file_opens_only_whole_and_with_its_passphrase);
    tcase_add_test(backup, a_file_does_not_get_any_memory_that_it_asks_for);
    tcase_add_test(backup, only_a_backup_or_an_empty_file_is_replaced);
    tcase_add_test(backup, links_are_followed);
    tcase_add_test(backup, a_backup_goes_through_a_pipe_and_leaves_nothing);
    tcase_add_test(backup, unknown_flags_are_refused);
    suite_add_tcase(suite, backup);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
