/* comparison.h - estimates the cosines of a view's notes with a query, from their 8-bit codes */
#ifndef SERVER_SEARCH_COMPARISON_H
#define SERVER_SEARCH_COMPARISON_H

#include "server/index/vectors/vectors.h"
#include "server/search/view.h"

#define BATCH_ROWS 512

/* A layer of the view that has vectors of the query's model and length. */
struct vector_layer {
    const struct view_layer *of_view;
    struct vector_set set;
};

/* All zero is an empty one. */
struct comparison {
    struct reader *reader;
    const struct view *view;
    struct vector_layer *layers;
    size_t layer_count;
    size_t dimensions;
    const float *vector;
    int8_t *codes;
    struct coding coding;
    bool may_approximate;
    bool is_approximate; /* notes were passed over that might have been among the best */
};

/* It borrows all, and has to be cleared also after a failure. */
int comparison_init(struct comparison *comparison, struct reader *reader, const struct view *view,
                    const struct query *query, struct problem *problem);
void comparison_clear(struct comparison *comparison);
#define AUTO_COMPARISON __attribute__((cleanup(comparison_clear)))

/* Borrows another vector in place of the query's. */
void comparison_set_vector(struct comparison *comparison, const float *vector);

/* True only if each note of the view has a vector to compare. It looks at no note, and so may fail to see that. */
bool comparison_covers_view(const struct comparison *comparison);

/* False if the note has no vector to compare. */
bool comparison_find(const struct comparison *comparison, struct spot spot, struct coded_vector *vector);

void comparison_estimate(const struct comparison *comparison, const struct coded_vector *vectors, size_t count,
                         struct estimate *estimates);

struct sample {
    struct spot spot;
    uint32_t position;
    struct estimate estimate;
};

/* Takes the notes whose cosine may be `floor` or more, and raises both whenever the best notes so far get better. */
struct collector {
    double floor;
    double aim; /* not below the floor: few notes with less will be among the best */
    /* Whether this note is of interest with such a cosine, before its codes are read. NULL: the floor tells all. */
    bool (*wants)(const struct collector *collector, struct spot spot, float cosine);
    /* At most BATCH_ROWS, in no order. */
    void (*take)(struct collector *collector, const struct sample *samples, size_t count);
};

/* Offers at most BATCH_ROWS notes of the view, with their vectors. */
void comparison_offer(const struct comparison *comparison, const struct coded_vector *vectors, const struct spot *spots,
                      size_t count, struct collector *collector);
/* Offers all whose notes pass. */
void comparison_scan(const struct comparison *comparison, const struct vector_layer *layer,
                     struct collector *collector);

#endif
