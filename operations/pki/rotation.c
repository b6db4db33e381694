/*
 * rotation.c - new keys for a deployment that runs, and a new certificate authority, see pki.h
 *
 *     DIRECTORY/rotation            the step
 *     DIRECTORY/next.crt next.key   the next authority
 *     DIRECTORY/old.crt             the former authority
 *
 * ca.crt and ca.key are copied from these, so that repeating the step repairs what a crash between two files has left.
 * The first certificate in ca.crt belongs to ca.key.
 */
#include "operations/pki/pki.h"

#include <errno.h>
#include <openssl/crypto.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/file.h"

#define STEP_FILE "rotation"
#define FILE_MAX_BYTES 65536

static const char *const step_names[] = {
    [ROTATION_NONE] = "none", [ROTATION_KEYS] = "keys",   [ROTATION_TRUST] = "trust",
    [ROTATION_SIGN] = "sign", [ROTATION_LEAVE] = "leave", [ROTATION_AT_ONCE] = "at_once"
};

static char *read_file(const char *directory, const char *name, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    return path ? file_read(path, FILE_MAX_BYTES, NULL, error) : NULL;
}

static int write_file(const char *directory, const char *name, const char *text, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    return path && text ? file_write(path, text, strlen(text), 0600, true, error) : error_no_memory(error);
}

static int remove_file(const char *directory, const char *name, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    if (!path)
        return error_no_memory(error);
    return unlink(path) && errno != ENOENT ? error_set(error, MEMORIES_FAILED, "can't remove %s", path) : 0;
}

enum rotation rotation_read(const char *directory)
{
    AUTO_FREE char *text = read_file(directory, STEP_FILE, NULL);
    for (size_t i = 0; text && i < ARRAY_COUNT(step_names); i++)
        if (!strcmp(text, step_names[i]))
            return (enum rotation)i;
    return ROTATION_NONE;
}

int rotation_write(const char *directory, enum rotation step, memories_error **error)
{
    return write_file(directory, STEP_FILE, step_names[step], error);
}

/* Removes the step last: as long as it exists, the next authority is the one in use. */
int rotation_clear(const char *directory, memories_error **error)
{
    static const char *const files[] = { "old.crt", "next.crt", "next.key", STEP_FILE };
    int failed = 0;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(files); i++)
        failed = remove_file(directory, files[i], error);
    return failed;
}

/* Copies a file unless the target has the same content. */
static int copy(const char *directory, const char *from, const char *to, memories_error **error)
{
    char *text = read_file(directory, from, error), *present = text ? read_file(directory, to, NULL) : NULL;
    int failed = !text ? MEMORIES_FAILED : text_equals(present, text) ? 0 : write_file(directory, to, text, error);
    text_wipe(&text);
    text_wipe(&present);
    return failed;
}

/* Writes the certificates of both authorities to ca.crt, which all nodes trust. */
static int trust_both(const char *directory, const char *first, const char *second, memories_error **error)
{
    AUTO_FREE char *one = read_file(directory, first, error), *two = one ? read_file(directory, second, error) : NULL;
    AUTO_FREE char *both = two ? text_format("%s%s", one, two) : NULL;
    AUTO_FREE char *present = read_file(directory, "ca.crt", NULL);
    if (!two)
        return MEMORIES_FAILED;
    return both && present && !strcmp(both, present) ? 0 : write_file(directory, "ca.crt", both, error);
}

static bool has_file(const char *directory, const char *name)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    return path && !access(path, F_OK);
}

int rotation_settle(const char *directory, enum rotation step, memories_error **error)
{
    if (step < ROTATION_TRUST || !has_file(directory, "next.crt"))
        return 0;
    if (step == ROTATION_LEAVE)
        return copy(directory, "next.crt", "ca.crt", error);
    if (step == ROTATION_AT_ONCE)
        return FIRST_FAILURE(copy(directory, "next.key", "ca.key", error),
                             copy(directory, "next.crt", "ca.crt", error));
    int failed = has_file(directory, "old.crt") ? 0 : copy(directory, "ca.crt", "old.crt", error);
    if (!failed && step == ROTATION_TRUST)
        return trust_both(directory, "old.crt", "next.crt", error);
    return FIRST_FAILURE(failed, copy(directory, "next.key", "ca.key", error),
                         trust_both(directory, "next.crt", "old.crt", error));
}
