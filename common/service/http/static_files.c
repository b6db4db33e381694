/* static_files.c - serves the files of a page, see static_files.h */
#include "common/service/http/static_files.h"

#include <nettle/sha2.h>
#include <pthread.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/hex.h"

#define PART_BYTES ((size_t)16 << 10)

/* Nothing comes from another origin or stands inline. With Trusted Types and no policy, a script can't turn a string
 * into markup at all. */
#define SECURITY_POLICY                                                                                 \
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "     \
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; " \
    "trusted-types 'none'"

static const char *type_of(const char *name)
{
    static const struct {
        const char *extension, *type;
    } types[] = {
        { ".css", "text/css; charset=utf-8" },
        { ".html", "text/html; charset=utf-8" },
        { ".js", "text/javascript; charset=utf-8" },
        { ".json", "application/json" },
        { ".svg", "image/svg+xml" },
    };
    const char *extension = strrchr(name, '.');
    for (size_t i = 0; extension && i < ARRAY_COUNT(types); i++)
        if (!strcmp(extension, types[i].extension))
            return types[i].type;
    return "text/plain; charset=utf-8";
}

static const char *etag_of(struct static_file *file)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    LOCK_SCOPE(&lock);
    if (!*file->etag) {
        struct sha256_ctx hash;
        uint8_t digest[SHA256_DIGEST_SIZE];
        sha256_init(&hash);
        sha256_update(&hash, (size_t)(file->end - file->begin), (const uint8_t *)file->begin);
        sha256_digest(&hash, sizeof digest, digest);
        hex_write(digest, ETAG_BYTES, file->etag);
    }
    return file->etag;
}

/* Anybody may ask for these files, so a slow reader gets no copy of a whole one to hold. */
static int add_part(struct buffer *part, void *context, struct problem *problem)
{
    struct static_file *rest = context;
    size_t bytes = MIN((size_t)(rest->end - rest->begin), PART_BYTES);
    buffer_add_bytes(part, rest->begin, bytes);
    rest->begin += bytes;
    return 0;
}

static int send_file(struct request *request, struct static_file *file)
{
    const char *etag = etag_of(file);
    request->content_type = type_of(file->name);
    request_add_header(request, "ETag", "\"%s\"", etag);
    request_add_header(request, "Cache-Control", "no-cache");
    request_add_header(request, "Content-Security-Policy", SECURITY_POLICY);
    request_add_header(request, "Cross-Origin-Opener-Policy", "same-origin");
    request_add_header(request, "Referrer-Policy", "same-origin");
    const char *cached = request_header(request, "If-None-Match");
    if (cached && strstr(cached, etag)) {
        request->status = 304;
        return 0;
    }
    struct static_file *rest = arena_take(&request->arena, 1, sizeof *rest);
    if (!rest)
        return problem_no_memory(&request->problem);
    *rest = *file;
    add_part(&request->answer, rest, &request->problem);
    request->produce = rest->begin < rest->end ? add_part : NULL;
    request->produce_context = rest;
    return 0;
}

int static_files_answer(struct request *request, struct static_file *files, size_t count)
{
    const char *name = request->argument ? request->argument : "index.html";
    struct static_file *file = ARRAY_FIND(files, count, name, name);
    if (file)
        return send_file(request, file);
    return problem_set(&request->problem, 404, "not_found",
                       "the web interface has no such file; its start page is /ui");
}
