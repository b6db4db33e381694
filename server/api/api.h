/* api.h - what the server answers: its routes, and what they have in common */
#ifndef SERVER_API_API_H
#define SERVER_API_API_H

#include "server/api/search_queue.h"
#include "server/embedding/embedder.h"
#include "server/log/log.h"
#include "server/notes/filter.h"
#include "server/relay/relay.h"
#include "server/search/search.h"

#define OPENAPI_MEDIA_TYPE "application/vnd.oai.openapi+json;version=3.0"

/* The context of all routes. No request changes it. */
struct api {
    const char *deployment, *node, *role; /* NULL where unknown */
    const char *data;                     /* the data directory, or NULL */
    int64_t started_ms;                   /* of the monotonic clock */
    bool may_approximate;                 /* for searches that don't say */
    bool import_keeps_both;               /* by default, a row with a numeric id replaces no other note */
    bool import_converts_numbers;         /* also without the parameter `numbers` */
    bool forget_needs_count;              /* the tool `forget` deletes only a few notes without max_count */
    bool refuses_empty_filters;           /* and does not only warn of them */
    const char *missing;                  /* NULL, or why this server keeps no notes: it has only health_routes then */
    bool awaits_notes;        /* a primary has none, and begins none by itself; the members below are NULL then */
    _Atomic bool is_replaced; /* somebody has ordered that replicas drop their notes for those of this server */
    struct store *store;
    struct search *search;
    struct search_queue *searches, *builds;
    struct log *log;
    struct relay *relay;       /* NULL without a worker */
    struct embedder *embedder; /* the same */
};

#define API_WITHOUT_NOTES                                                                                   \
    "the server's notes are missing, and it does not create an empty store automatically: put their files " \
    "back, restore a backup, or accept the loss of the notes with memories heal --allow-data-loss"

/* Each table ends with a route whose path is NULL. */
extern const struct route health_routes[];   /* health.c: /healthz, /readyz, /v1/info */
extern const struct route metrics_routes[];  /* metrics.c */
extern const struct route memories_routes[]; /* memories.c: /v1/memories, /v1/search */
extern const struct route spaces_routes[];   /* spaces.c: /v1/spaces */
extern const struct route changes_routes[];  /* changes.c: /v1/changes */
extern const struct route sources_routes[];  /* sources.c: /v1/sources */
extern const struct route features_routes[]; /* features.c: OGC API Features, below /ogc */
extern const struct route models_routes[];   /* models.c: the routes of OpenAI's API */
extern const struct route mcp_routes[];      /* server/mcp/mcp.c */
extern const struct route openapi_routes[];  /* openapi.c */
extern const struct route page_routes[];     /* server/page/page.c: /ui */

/* revision.c: comes before each read. It is log_catch_up with the parameter `revision`. */
int api_catch_up(struct request *request);

/* ---- warnings.c ---- */

/* Comes before the filter's first use: refuses empty values under that rule, and gives it its `unknowns`. */
int api_accept_filter(struct request *request, struct filter *filter);

#define WARNINGS_MAX 8

/* Of one answer. Only `count` has to be set at first. */
struct warnings {
    size_t count;
    char texts[WARNINGS_MAX][600]; /* each has room for a problem's message, and a sentence around it */
};

void api_warn(struct warnings *warnings, const char *format, ...) PRINTF_LIKE(2, 3);
/* After a read with the filter. `outcome` is what became of the unknown notes: "left out". */
void api_warn_of_filter(struct warnings *warnings, const struct filter *filter, const char *outcome);
/* Adds a comma and the member "warnings", if there are any. */
void api_add_warnings(struct buffer *answer, const struct warnings *warnings);
/* For an answer without such a member. */
void api_add_warning_header(struct request *request, const struct warnings *warnings);

/* ---- searching.c ---- */

struct searched {
    struct search_outcome outcome;
    const char *warning; /* why the search went by its text alone; or NULL */
    bool is_limit_cut;
    struct filter filter; /* for its warnings */
};

/* Catches up, and searches the request's space. A query with a text and no vector gets that of the model. */
int api_search(struct request *request, struct query query, hit_taker *take, void *context, struct searched *searched);
/* search_duplicate, when it is its turn among the searches. */
int api_find_duplicate(struct request *request, const struct note *note, struct note *first);
/* Adds the members "exact" and "warnings" where there is something to say, each with a comma before it. */
void api_add_caveats(struct buffer *answer, const struct searched *searched);

/* ---- editing.c: changes that depend on what the request's space holds ----
 *
 * Each reads the latest state of the log, and writes on condition that what it has read is unchanged. If another
 * client was quicker, on any replica, it reads again. */

struct edit {
    const char *id;
    const struct json_span *patches; /* for note_patch, in turn */
    size_t patch_count;
    int64_t expected; /* as of a change */
    bool may_create;  /* without such a note, the last patch is a new one */
};

struct receipt {
    const char *id;
    int64_t revision; /* of the note */
    bool existed;
    bool is_unchanged; /* the space had it already, so nothing was written */
};

int api_edit_note(struct request *request, const struct edit *edit, struct receipt *receipt);

/* Stores a note under a new id, unless the space has a duplicate: the receipt is that one's then. */
int api_add_note_once(struct request *request, const struct note *note, struct receipt *receipt);

struct deletion {
    struct filter filter;
    bool is_dry_run;
    int64_t max_count; /* 409 if more notes pass; INT64_MAX: any number */
    /* The results, beside the filter's unknowns, which stay */
    int64_t count, revision;
};

/* Deletes the notes that pass, in as many transactions as it takes. A problem tells how many are gone. */
int api_delete_notes(struct request *request, struct deletion *deletion);
/* Adds the members "unknown" and "warnings" where there is something to say, each with a comma before it. */
void api_add_deletion_caveats(struct buffer *answer, const struct deletion *deletion);

/* Adds the id and the beginning of the text of a note that is about to be lost, to the items of a JSON array. */
void api_add_example(struct buffer *examples, const struct note *note);

#endif
