/* look_finding.h - what one source says to the tool `look`, cut to a size that fits a model's context */
#ifndef SERVER_MCP_LOOK_FINDING_H
#define SERVER_MCP_LOOK_FINDING_H

#include "server/api/worker_sources.h"
#include "server/notes/filter.h"

/* ---- look_arguments.c: the arguments of the tool `look`, as tools/look.json describes them ---- */

/* Texts that are not given are NULL. */
struct look_arguments {
    struct box box; /* with the radius. For a feature or a memory, look_arguments_set_box sets it */
    double radius_m;
    const char *feature; /* SOURCE/ID */
    const char *memory;
    const char *datetime, *source, *measure, *after;
    bool wants_picture;
    int limit;
};

/* The object is from arguments_normalize, so it has no empty members. The texts lie in the arena. */
int look_arguments_parse(struct json_span object, struct arena *arena, struct look_arguments *arguments,
                         struct problem *problem);

void look_arguments_set_box(struct look_arguments *arguments, struct box of_place);

/* The box that reaches so far beyond this one on each side. */
struct box look_widen(struct box box, double by_m);

/* ---- look_finding.c ---- */

/* What the findings of one call share. None changes it, so each may have a thread. */
struct look {
    const struct request *request;
    struct look_arguments arguments;
    struct buffer outline; /* of the feature or the memory, if values are over that and not over the box */
    int64_t deadline_ms;   /* of the monotonic clock */
    size_t share_bytes;    /* for all that one source says */
};

struct finding {
    const struct worker_source *source;
    const char *measure;         /* of the series; NULL if there is none */
    const char *picture_measure; /* NULL for a vector source */

    struct buffer members; /* each after a comma */
    struct problem problem;
    const char *clearest_item; /* of the series; or NULL */
    bool has_more, has_cut_feature;
    struct arena arena;
};

/* False if the source does not have the measure that is asked for. In either case it has to be cleared. */
bool finding_init(struct finding *finding, const struct look *look, const struct worker_source *source);
void finding_clear(struct finding *finding);

/* Asks the source. A failure stays in the finding. */
void finding_gather(struct finding *finding, const struct look *look);
/* Adds the picture to `png`, if the source has a scene there. A failure stays in the finding. */
void finding_draw(struct finding *finding, const struct look *look, struct buffer *png);

/* Adds it as a JSON object. */
void finding_write(struct buffer *result, const struct finding *finding, const struct look *look);

#endif
