/* refuse.c - the reasons for not loading a plugin, as errors, see descriptor.h */
#include "core/loader/descriptor.h"

#include "common/base/variadic.h"

static const struct {
    const char *name;
    int code;
} failures[] = {
    [LOAD_OK] = { "ok", MEMORIES_OK },
    [LOAD_NOT_FOUND] = { "not-found", MEMORIES_NOT_FOUND },
    [LOAD_UNTRUSTED_PATH] = { "untrusted-path", MEMORIES_DENIED },
    [LOAD_LINK] = { "link", MEMORIES_FAILED },
    [LOAD_NOT_A_PLUGIN] = { "not-a-plugin", MEMORIES_FAILED },
    [LOAD_OTHER_MAJOR] = { "other-major", MEMORIES_UNSUPPORTED },
    [LOAD_NEEDS_NEWER_CORE] = { "needs-newer-core", MEMORIES_UNSUPPORTED },
    [LOAD_TRUNCATED] = { "truncated", MEMORIES_INTERNAL },
    [LOAD_MISSING_SLOT] = { "missing-slot", MEMORIES_INTERNAL },
    [LOAD_NAME_MISMATCH] = { "name-mismatch", MEMORIES_FAILED },
    [LOAD_DUPLICATE] = { "duplicate", MEMORIES_CONFLICT },
    [LOAD_INIT_FAILED] = { "init-failed", MEMORIES_FAILED },
};

const char *load_failure_name(enum load_failure failure)
{
    return (size_t)failure < ARRAY_COUNT(failures) ? failures[failure].name : "unknown";
}

enum load_failure refuse(enum load_failure failure, const char *path, const char *hint, memories_error **error,
                         const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    error_set(error, failures[failure].code, "%s", text ? text : "can't be loaded");
    if (path)
        error_where(error, "%s", path);
    if (hint)
        error_hint(error, "%s", hint);
    return failure;
}
