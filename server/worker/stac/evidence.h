/* evidence.h - writes a sample as one of `values`: its numbers, what they rest on, and what speaks against them */
#ifndef SERVER_WORKER_STAC_EVIDENCE_H
#define SERVER_WORKER_STAC_EVIDENCE_H

#include "server/worker/stac/sample.h"

/* The sample is done. */
void evidence_add_value(struct buffer *answer, const struct sample *sample);

#endif
