/*
 * place.h - named objects below an address: in a bucket, in a directory, or on a host of ssh
 *
 * A directory is served here. Every other address goes to the slot `objects` of the provider that has its scheme.
 *
 * A name is relative to the address. It consists of parts of [A-Za-z0-9._-], none of which begins with a dot, with "/"
 * between them. No name is the folder of another one.
 */
#ifndef OPERATIONS_PLACE_PLACE_H
#define OPERATIONS_PLACE_PLACE_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

/* Larger objects go by way of files. */
#define PLACE_CONTENT_MAX ((size_t)8 << 20)

struct place;

/* Sends no request to the place. Only the context's thread may open and close a place; any thread may use it. */
struct place *place_open(memories_context *context, const char *address, memories_error **error);
void place_close(struct place *place);
/* In its normal form, for messages and for comparing. */
const char *place_address(const struct place *place);

enum place_verb {
    PLACE_CREATE,   /* `name` gets `content`, if it is absent */
    PLACE_GET,      /* the content of `name` */
    PLACE_LIST,     /* the objects at any depth below the folder `name` ("log/", or ""), in the order of strcmp */
    PLACE_DELETE,   /* DONE also if it was absent */
    PLACE_UPLOAD,   /* `name` gets the content of `file`, whole or not at all; it replaces an object of that name */
    PLACE_DOWNLOAD, /* `file`, which is created with mode 0600 or emptied, gets the content of `name` */
};

enum place_outcome {
    PLACE_UNKNOWN, /* only after an error: it may have been done, or may yet be */
    PLACE_DONE,    /* and durable */
    PLACE_EXISTS,  /* CREATE: with another content, which is in `found` */
    PLACE_ABSENT,  /* GET and DOWNLOAD. A bucket that does not exist is an error. */
};

struct place_object {
    char *name; /* relative to the address */
    int64_t bytes;
    int64_t modified_ms; /* by the clock of the place, which may count whole seconds */
};

struct place_request {
    enum place_verb verb;
    const char *name;
    const void *content;
    size_t content_bytes;
    const char *file;
    size_t limit;     /* LIST: only the first so many; 0: all */
    const char *only; /* LIST: only the object with this name, which is below the folder; NULL: all */
    /* CREATE: any refusal is PLACE_EXISTS, without `found`. That saves a round trip, but a lost answer looks the same.
     */
    bool skips_comparison;

    /* The answer, to be freed by place_requests_clear. */
    enum place_outcome outcome;
    unsigned char *found; /* with a NUL behind it */
    size_t found_bytes;
    struct place_object *objects;
    size_t object_count;
    int64_t now_ms; /* LIST: the clock of the place */
};

struct place_limits {
    const atomic_int *cancel; /* may be NULL */
    int64_t timeout_ms;       /* for all tries of up to 64 requests; for a file, without progress; 0: 30 s */
};

/* Sends the requests side by side, in any order, and repeats those whose failure may pass. A creation that finds its
 * own content is DONE, so a lost answer does no harm. MEMORIES_TRANSIENT: the place could not be reached in time. */
int place_send(struct place *place, struct place_request *requests, size_t count, struct place_limits limits,
               memories_error **error);
void place_requests_clear(struct place_request *requests, size_t count);

/* Objects for trying a place have names that begin so. A probe deletes those that are an hour old. */
#define PLACE_PROBE_FOLDER "probe/"
#define PLACE_PROBE_PREFIX PLACE_PROBE_FOLDER "memories-"

/* Tries the verbs that shared state depends on, and leaves nothing behind. MEMORIES_UNSUPPORTED: a creation has
 * replaced an object, or an object was not seen at once. */
int place_probe(struct place *place, struct place_limits limits, memories_error **error);

/* ---- address.c: the syntax of a place's address, and of the names below it ---- */

/* "/path" for a directory, otherwise "scheme://authority/path?query"; without repeated slashes, or one at the path's
 * end. New string. An address that seems to hold a secret is refused, and no error repeats what was given. */
char *place_normal_address(const char *address, memories_error **error);

/* By the rules of place.h. */
bool place_is_name(const char *name);
/* "", or a name with a slash behind it. */
bool place_is_folder(const char *folder);

#endif
