/*
 * request.h - one HTTP request and its answer, as a route sees them
 *
 * Each connection has a thread, so a route may block. It runs when the whole body is there and the token is checked.
 */
#ifndef COMMON_SERVICE_HTTP_REQUEST_H
#define COMMON_SERVICE_HTTP_REQUEST_H

#include <stdint.h>

#include "common/base/arena.h"
#include "common/base/buffer.h"
#include "common/service/support/problem.h"

#define BODY_BYTES_MAX ((size_t)1 << 20)
#define BULK_BYTES_MAX ((int64_t)1 << 30)

/* For a route that needs only the right to read, and may still change something. A gateway sets the first in a request
 * to the token's rate of writes, if that is reached. An answer's second says how many writes to count. */
#define WRITE_RATE_HEADER "Memories-Write-Rate-Reached"
#define WROTE_HEADER "Memories-Wrote"
/* For a request that holds several calls. A gateway says how many the token's rates still allow, and the answer how
 * many there were besides the first. */
#define CALLS_LEFT_HEADER "Memories-Calls-Left"
#define WRITES_LEFT_HEADER "Memories-Writes-Left"
#define MORE_CALLS_HEADER "Memories-More-Calls"
#define COUNTED_CALLS_MAX 100

/* Each includes those before it. */
enum right {
    RIGHT_NONE, /* no token */
    RIGHT_READ,
    RIGHT_WRITE,
    RIGHT_REPLICATE, /* of the servers of one deployment among themselves */
};

struct parameter {
    const char *name, *value; /* decoded */
};

/* Adds the next part of an answer that is sent as it is made; nothing at its end. A status breaks the connection. */
typedef int answer_producer(struct buffer *part, void *context, struct problem *problem);

struct request {
    void *context;      /* of the table of routes */
    const char *method; /* GET for HEAD too */
    const char *path;
    const char *argument;               /* what stands for the route's "*", decoded */
    const struct parameter *parameters; /* of the query, in their order, without `space` */
    size_t parameter_count;
    const char *base_url; /* under which the client has reached the server: "https://203.0.113.7:8000" */
    enum right right;
    const char *space;       /* the token's; for a token of all spaces the parameter `space`, or DEFAULT_SPACE */
    bool has_all_spaces;     /* the token is not bound to one */
    bool is_for_all_spaces;  /* such a token has asked for space=*, which the route takes */
    bool is_space_parameter; /* links have to repeat it */
    const char *body;        /* with a NUL behind it; NULL if it lies in the file */
    int body_fd;             /* -1, or a file without a name, for a bulk route's body beyond BODY_BYTES_MAX */
    size_t body_bytes;
    struct arena arena; /* lasts until the answer is sent */

    /* The answer. If the route returns a status, `problem` is sent in its place, with the headers that were added. */
    struct problem problem;
    int status;               /* 200 at first */
    const char *content_type; /* "application/json" at first */
    struct buffer answer;
    answer_producer *produce; /* for what follows `answer`; or NULL */
    void *produce_context;
    void (*release)(void *produce_context); /* called when the request has ended, in whatever way; or NULL */

    struct exchange *exchange;
};

/* NULL if the request has none of this name. */
const char *request_header(const struct request *request, const char *name);
const char *request_parameter(const struct request *request, const char *name);

/* The client's connection, only to be polled: POLLRDHUP says that the client has gone. */
int request_socket(const struct request *request);

/* Adds a header to the answer. */
void request_add_header(struct request *request, const char *name, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

struct route {
    const char *method;
    const char *path; /* may end in "*", which stands for one or more further characters */
    enum right right;
    int (*answer)(struct request *request);
    bool is_bulk;          /* a body of a bulk format may have up to BULK_BYTES_MAX */
    bool takes_all_spaces; /* space=* */
    bool is_abortable;     /* it runs for long, so a gateway tells it when its client closes the connection */
};

/* ---- A problem as the body of an answer, in the shape of OpenAI's API ---- */

/* Adds {"error": {"type", "code", "message", "param"}}. */
void error_write(struct buffer *buffer, const struct problem *problem);

/* ---- The media types in which a body may be as large as BULK_BYTES_MAX ---- */

enum bulk_format {
    BULK_JSON_LINES, /* notes and arrays of them, with any white space between */
    BULK_GEOJSON,    /* Features and FeatureCollections, likewise; or as a sequence of RFC 8142 */
    BULK_CSV,        /* with any separator */
};

/* Whether a header that lists media types begins with that of a format. Takes NULL. */
bool bulk_find_format(const char *header, enum bulk_format *format);

/* Whether a Content-Type is that of a format, or that of JSON, which may turn out to be an array of notes. */
bool bulk_is_possible(const char *header);

#endif
