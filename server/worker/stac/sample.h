/* sample.h - a measure over a place in one scene: its statistics or its picture, from the cache or from the files */
#ifndef SERVER_WORKER_STAC_SAMPLE_H
#define SERVER_WORKER_STAC_SAMPLE_H

#include "server/worker/stac/findings.h"
#include "server/worker/stac/item.h"
#include "server/worker/stac/source.h"

/* Its first members are set by whoever asks; the others are zero at first. */
struct sample {
    struct stac_source *source;
    const struct question *question;
    const struct measure *measure;
    const struct item *scene;
    const struct item *overpass; /* the scenes that it was chosen from */
    size_t overpass_count;

    struct reading reading;
    const char *offset_from[MEASURE_BANDS_MAX];
    bool is_done; /* it has its statistics, or its problem */
    struct statistics statistics;
    struct problem problem;
};

/* Comes first. It sends nothing. The sample is done if the scene lacks a file. */
void sample_prepare(struct sample *sample);

/* The sample is done if the cache has its statistics. */
void sample_recall(struct sample *sample);

/* These wait while other threads read as many scenes as the worker may at once. */
void sample_measure(struct sample *sample);
int sample_draw(struct sample *sample, int size, struct buffer *png);

/* ---- evidence.c: writes a sample as one of `values`: its numbers, what they rest on, and what speaks against
 * them ---- */

/* The sample is done. */
void evidence_add_value(struct buffer *answer, const struct sample *sample);

#endif
