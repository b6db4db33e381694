/* fingerprints.c - the part of the register of secrets that outlives deployments, see fingerprints.h */
#include "operations/record/fingerprints.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "common/base/hex.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"

#define FILE_NAME "fingerprints"
#define OPENSSH_MAGIC "openssh-key-v1"

enum { CONTENT = 'c', KEY_NUMBER = 'k' };

struct fingerprint {
    char kind;
    size_t bytes;
    char digest[32 + 1];
};
#define LINE_TO_READ "%c %7zu %32s"
/* The line end comes first, so a line that was cut off does not damage the next one. */
#define LINE_TO_WRITE "\n%c %zu %s"

static int append(struct fingerprints *known, const struct fingerprint *print)
{
    struct fingerprint *items = reallocarray(known->items, known->count + 1, sizeof *items);
    if (!items)
        return MEMORIES_NO_MEMORY;

    known->items = items;
    known->items[known->count++] = *print;
    known->longest_bytes = MAX(known->longest_bytes, print->bytes);
    known->has_keys |= print->kind == KEY_NUMBER;
    return 0;
}

int fingerprints_load(const memories_context *context, struct fingerprints *known, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/" FILE_NAME, context->state_dir);
    AUTO_FREE char *key_path = text_format("%s/memories.key", context->state_dir);
    if (!path || !key_path)
        return error_no_memory(error);

    known->key = file_read(key_path, BUFSIZ, &known->key_bytes, NULL);
    if (!known->key || access(path, F_OK))
        return 0;

    FILE *file = fopen(path, "re");
    if (!file)
        return error_set_errno(error, errno, "can't read %s", path);

    int failed = 0;
    for (char line[128]; !failed && fgets(line, sizeof line, file);) {
        struct fingerprint print;
        if (sscanf(line, LINE_TO_READ, &print.kind, &print.bytes, print.digest) == 3 && append(known, &print))
            failed = error_no_memory(error);
    }
    if (!failed && ferror(file))
        failed = error_set_errno(error, errno, "can't read %s", path);
    fclose(file);
    return failed;
}

void fingerprints_clear(struct fingerprints *known)
{
    free(known->key);
    free(known->items);
    *known = (struct fingerprints){ 0 };
}

/* ---- Comparing ---- */

static bool set_digest(const struct fingerprints *known, struct fingerprint *print, const char *bytes)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    if (!HMAC(EVP_sha256(), known->key, (int)known->key_bytes, (const unsigned char *)bytes, print->bytes, digest,
              NULL))
        return false;

    hex_write(digest, sizeof print->digest / 2, print->digest);
    return true;
}

/* Without memory to decide, they are known. */
static bool has_bytes(const struct fingerprints *known, const char *bytes, size_t count)
{
    struct fingerprint wanted = { .bytes = count };
    if (known->count && !set_digest(known, &wanted, bytes))
        return true;

    for (size_t i = 0; i < known->count; i++)
        if (text_equals(known->items[i].digest, wanted.digest))
            return true;
    return false;
}

/* OpenSSH's format is not parsed, so a key's number is sought at each offset. */
static bool is_known(const struct fingerprints *known, json_object *form)
{
    const char *bytes = json_object_get_string(form);
    size_t count = secret_forms_bare_length(form);

    for (size_t i = 0; text_equals(bytes, OPENSSH_MAGIC) && i < known->count; i++) {
        const struct fingerprint *print = &known->items[i];
        for (size_t at = 0; print->kind == KEY_NUMBER && at + print->bytes <= count; at++)
            if (has_bytes(known, bytes + at, print->bytes))
                return true;
    }
    return has_bytes(known, bytes, count);
}

bool fingerprints_match(const struct fingerprints *known, const struct secret_forms *forms)
{
    json_each(forms->contents, content)
        if (is_known(known, content))
            return true;
    json_each(forms->numbers, number)
        if (is_known(known, number))
            return true;
    return false;
}

/* ---- Adding ---- */

static int add_lines(struct buffer *lines, struct fingerprints *known, char kind, json_object *forms,
                     memories_error **error)
{
    json_each(forms, form) {
        if (is_known(known, form))
            continue;

        struct fingerprint print = { .kind = kind, .bytes = secret_forms_bare_length(form) };
        if (!known->key)
            return error_set(error, MEMORIES_FAILED, "memories.key can't be read");
        if (!set_digest(known, &print, json_object_get_string(form)) || append(known, &print))
            return error_no_memory(error);
        buffer_printf(lines, LINE_TO_WRITE, print.kind, print.bytes, print.digest);
    }
    return lines->failed ? error_no_memory(error) : 0;
}

/* One appending write needs no lock against other commands. */
static int write_lines(const char *directory, const struct buffer *lines, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/" FILE_NAME, directory);
    if (!path)
        return error_no_memory(error);

    __attribute__((cleanup(cleanup_fd))) int file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    ssize_t written = file < 0 ? -1 : write(file, lines->data, lines->length);
    if (written < 0 || fdatasync(file))
        return error_set_errno(error, errno, "can't write %s", path);
    if ((size_t)written < lines->length)
        return error_set_errno(error, ENOSPC, "can't write %s", path);
    return file_sync_name(path, error);
}

static int store_forms(memories_context *context, const struct secret_forms *forms, memories_error **error)
{
    if (!forms->contents)
        return 0;
    if (!context_store(context, error)) /* creates the directory and the key */
        return MEMORIES_FAILED;

    __attribute__((cleanup(fingerprints_clear))) struct fingerprints known = { 0 };
    AUTO_BUFFER struct buffer lines = { 0 };
    int failed = FIRST_FAILURE(fingerprints_load(context, &known, error),
                               add_lines(&lines, &known, CONTENT, forms->contents, error),
                               add_lines(&lines, &known, KEY_NUMBER, forms->numbers, error));
    if (failed || !lines.length)
        return failed;
    return write_lines(context->state_dir, &lines, error);
}

static void add_value(struct secret_forms *forms, const char *value, memories_error **error)
{
    if (value && secret_forms_add(forms, value, strlen(value)))
        error_no_memory(error);
}

static void store_or_warn(memories_context *context, const struct secret_forms *forms, memories_error **problem)
{
    if (!*problem && !store_forms(context, forms, problem))
        return;

    AUTO_FREE char *reason = error_reason(*problem);
    AUTO_FREE char *text =
        text_format("later commands may not detect files that contain these secrets, so keep such files outside "
                    "of the directories that are shipped to the nodes: %s",
                    reason ? reason : "out of memory");
    context_say(context, MEMORIES_EVENT_WARNING, NULL, "pack", text);
}

void fingerprints_add(memories_context *context, json_object *values)
{
    __attribute__((cleanup(secret_forms_clear))) struct secret_forms forms = { 0 };
    AUTO_ERROR memories_error *problem = NULL;
    json_each_member(values, name, value)
        add_value(&forms, json_object_get_string(value), &problem);
    store_or_warn(context, &forms, &problem);
}

void fingerprints_add_register(const struct secret_register *secrets)
{
    __attribute__((cleanup(secret_forms_clear))) struct secret_forms forms = { 0 };
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *entries = register_list(secrets, REGISTER_WITH_RELEASES, &problem);
    json_each(entries, entry)
        if (json_says(entry, "kind", REGISTER_GIVEN))
            add_value(&forms, json_get_string(entry, "value"), &problem);
    store_or_warn(secrets->context, &forms, &problem);
}
