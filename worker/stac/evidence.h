/* evidence.h - writes a sample as one of `values`: its numbers, what they rest on, and what speaks against them */
#ifndef WORKER_STAC_EVIDENCE_H
#define WORKER_STAC_EVIDENCE_H

#include "worker/stac/sample.h"

/* The sample is done. */
void evidence_add_value(struct buffer *answer, const struct sample *sample);

#endif
