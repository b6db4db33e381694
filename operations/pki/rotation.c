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

#include <openssl/crypto.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/pki/secrets.h"

#define STEP_FILE "rotation"
#define FILE_MAX_BYTES 65536

static const char *const step_names[] = {
    [ROTATION_NONE] = "none", [ROTATION_KEYS] = "keys",   [ROTATION_TRUST] = "trust",
    [ROTATION_SIGN] = "sign", [ROTATION_LEAVE] = "leave", [ROTATION_AT_ONCE] = "at_once"
};

static char *read_file(const struct secrets *secrets, const char *name, memories_error **error)
{
    AUTO_FREE char *path = secrets_path(secrets, name);
    return path ? file_read(path, FILE_MAX_BYTES, NULL, error) : NULL;
}

static int write_file(const struct secrets *secrets, const char *name, const char *text, memories_error **error)
{
    AUTO_FREE char *path = secrets_path(secrets, name);
    return path && text ? file_write(path, text, strlen(text), 0600, true, error) : error_no_memory(error);
}

enum rotation secrets_rotation(const struct secrets *secrets)
{
    AUTO_FREE char *text = read_file(secrets, STEP_FILE, NULL);
    for (size_t i = 0; text && i < ARRAY_COUNT(step_names); i++)
        if (!strcmp(text, step_names[i]))
            return (enum rotation)i;
    return ROTATION_NONE;
}

static int write_step(const struct secrets *secrets, enum rotation step, memories_error **error)
{
    return write_file(secrets, STEP_FILE, step_names[step], error);
}

/* Removes what the steps have left, and the step last: as long as it exists, the next authority is the one in use. */
static int clear_steps(const struct secrets *secrets, memories_error **error)
{
    static const char *const files[] = { "old.crt", "next.crt", "next.key", STEP_FILE };
    int failed = 0;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(files); i++) {
        AUTO_FREE char *path = secrets_path(secrets, files[i]);
        failed = file_put(path, NULL, false, error);
    }
    return failed;
}

/* Copies a file unless the target has the same content. */
static int copy(const struct secrets *secrets, const char *from, const char *to, memories_error **error)
{
    char *text = read_file(secrets, from, error), *present = text ? read_file(secrets, to, NULL) : NULL;
    int failed = !text ? MEMORIES_FAILED : text_equals(present, text) ? 0 : write_file(secrets, to, text, error);
    text_wipe(&text);
    text_wipe(&present);
    return failed;
}

/* Writes the certificates of both authorities to ca.crt, which all nodes trust. */
static int trust_both(const struct secrets *secrets, const char *first, const char *second, memories_error **error)
{
    AUTO_FREE char *one = read_file(secrets, first, error), *two = one ? read_file(secrets, second, error) : NULL;
    AUTO_FREE char *both = two ? text_format("%s%s", one, two) : NULL;
    AUTO_FREE char *present = read_file(secrets, "ca.crt", NULL);
    if (!two)
        return MEMORIES_FAILED;
    return both && present && !strcmp(both, present) ? 0 : write_file(secrets, "ca.crt", both, error);
}

int rotation_settle(const struct secrets *secrets, enum rotation step, memories_error **error)
{
    if (step < ROTATION_TRUST || !secrets_have_file(secrets, "next.crt"))
        return 0;
    if (step == ROTATION_LEAVE)
        return copy(secrets, "next.crt", "ca.crt", error);
    if (step == ROTATION_AT_ONCE)
        return FIRST_FAILURE(copy(secrets, "next.key", "ca.key", error), copy(secrets, "next.crt", "ca.crt", error));
    int failed = secrets_have_file(secrets, "old.crt") ? 0 : copy(secrets, "ca.crt", "old.crt", error);
    if (!failed && step == ROTATION_TRUST)
        return trust_both(secrets, "old.crt", "next.crt", error);
    return FIRST_FAILURE(failed, copy(secrets, "next.key", "ca.key", error),
                         trust_both(secrets, "next.crt", "old.crt", error));
}

int secrets_rotate(struct secrets *secrets, bool authority, memories_error **error)
{
    enum rotation step = secrets_rotation(secrets);
    bool has_authority = secrets_have_authority(secrets);
    if (step == ROTATION_AT_ONCE || (step >= ROTATION_TRUST && has_authority))
        return 0;
    enum rotation first = !authority ? ROTATION_KEYS : has_authority ? ROTATION_TRUST : ROTATION_AT_ONCE;
    return FIRST_FAILURE(secrets_make_directories(secrets, error), clear_steps(secrets, error),
                         write_step(secrets, first, error));
}

int secrets_rotation_advance(struct secrets *secrets, memories_error **error)
{
    enum rotation step = secrets_rotation(secrets);
    if (step == ROTATION_TRUST || step == ROTATION_SIGN)
        return write_step(secrets, step + 1, error);
    /* Without this, work that ends between two of the files that are removed would make yet another authority. */
    int failed = step == ROTATION_AT_ONCE ? write_step(secrets, ROTATION_LEAVE, error) : 0;
    return failed ? failed : clear_steps(secrets, error);
}
